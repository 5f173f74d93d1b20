package io.pharos.console.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpResponseException;
import io.pharos.admin.internal.json.ResultJson;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.UnsupportedServerException;
import io.pharos.console.auth.Logins;
import io.pharos.console.auth.Logins.User;
import io.pharos.console.auth.SignIn;
import io.pharos.console.auth.UserRole;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Quoted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves each request from the {@link ApiRoutes} of its user. A read requires a viewer. A change requires an operator and is audited. */
public final class Router {
    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    /** The server buffers this much of a body before it calls a handler. */
    public static final int BUFFERED_BODY_BYTES = 32 * 1024;

    /** A larger body keeps a thread waiting until it has arrived. */
    private final Semaphore largeBodies = new Semaphore(4);

    private final RoutesConfig config;
    private final Logins sessions;
    private final SignIn signIn;

    public Router(RoutesConfig config, Logins sessions, SignIn signIn) {
        this.signIn = signIn;
        this.config = config;
        this.sessions = sessions;
        config.exception(HttpResponseException.class, Router::fail);
        config.exception(Exception.class, Router::fail);
    }

    /** {@code shared} uses the console's own credential. The routes of a user of the cluster have the same paths. */
    public void serve(ApiRoutes shared, Function<Credential, ApiRoutes> ofClusterUser) {
        Function<User, ApiRoutes> tables =
                user -> user.credential() == null ? shared : ofClusterUser.apply(user.credential());
        shared.reads.keySet().forEach(route -> read(route, tables));
        shared.changes.keySet().forEach(route -> change(route, tables));
    }

    private void read(ApiRoutes.Route route, Function<User, ApiRoutes> tables) {
        config.addHttpHandler(route.method(), route.path(), context -> {
            ApiRoutes routes = tables.apply(user(context));
            Input input = route.method().equals(HandlerType.GET) ? Input.ofQuery(context) : body(context);
            respond(
                    context,
                    withMissing(
                            routes,
                            Objects.requireNonNull(routes.reads.get(route)).apply(input)));
        });
    }

    private void change(ApiRoutes.Route route, Function<User, ApiRoutes> tables) {
        config.addHttpHandler(route.method(), route.path(), context -> {
            User user = user(context);
            ApiRoutes routes = tables.apply(user);
            Input input = null;
            try {
                input = body(context);
                if (user.role() != UserRole.OPERATOR) {
                    throw new ApiException(403, null, "a viewer cannot make changes; log in as an operator");
                }
                List<String> warnings = new ArrayList<>();
                List<Outcome> outcomes = change(Objects.requireNonNull(routes.changes.get(route)), input, warnings);
                Audit.log(context, user.name(), input, 200, targets(outcomes));
                respond(context, Map.of("outcomes", outcomes, "missing", routes.missing.get(), "warnings", warnings));
            } catch (RuntimeException failure) {
                ApiException error = translate(failure, context);
                Audit.log(context, user.name(), input, error.status(), "failed");
                throw error;
            } finally {
                routes.afterChange.run();
            }
        });
    }

    private static List<Outcome> change(Function<Input, List<Outcome>> handler, Input input, List<String> warnings) {
        return ApiException.requireSuccess(AdminClient.collectingWarnings(warnings, () -> handler.apply(input)), null);
    }

    private static Object withMissing(ApiRoutes routes, Object body) {
        if (body instanceof Map<?, ?> fields && fields.get("failures") instanceof List<?> failures) {
            Map<Object, Object> all = new LinkedHashMap<>(fields);
            all.put(
                    "failures",
                    Stream.<Object>concat(routes.missing.get().stream(), failures.stream())
                            .distinct()
                            .toList());
            return all;
        }
        return body;
    }

    /** A handler that needs no session. */
    void open(HandlerType method, String path, Function<Input, Object> handler) {
        config.addHttpHandler(
                method,
                path,
                context -> respond(
                        context,
                        handler.apply(
                                method.equals(HandlerType.GET) ? Input.ofQuery(context) : Input.ofSmallBody(context))));
    }

    private Input body(Context context) {
        if (context.header("Transfer-Encoding") == null
                && context.req().getContentLengthLong() < BUFFERED_BODY_BYTES / 2) {
            return Input.ofBody(context);
        }
        if (!largeBodies.tryAcquire()) {
            throw new ApiException(429, null, "too many large requests are in progress; try again");
        }
        try {
            return Input.ofBody(context);
        } finally {
            largeBodies.release();
        }
    }

    /** The name that a listed proxy has given; null if there is none. From other hosts, the header means nothing. */
    @Nullable
    String proxiedName(Context context) {
        List<String> names = signIn.isProxy(context.req().getRemoteAddr())
                ? Collections.list(context.req().getHeaders(signIn.header()))
                : List.of();
        if (names.size() > 1) {
            throw new ApiException(
                    400, null, "the proxy must replace the header " + signIn.header() + ", not add to it");
        }
        return names.isEmpty() || names.get(0).isBlank() ? null : SignIn.nameIn(names.get(0));
    }

    User user(Context context) {
        String name = proxiedName(context);
        if (name != null) {
            return sessions.named(name)
                    .orElseThrow(() -> new ApiException(
                            403,
                            null,
                            "user '" + Quoted.bounded(name)
                                    + "' does not exist or is disabled; ask an administrator for access"));
        }
        return sessions.user(context.cookie(SessionApi.cookieName(context)))
                .orElseThrow(() -> new ApiException(401, null, "not logged in; log in with POST /api/session"));
    }

    /** Details are left out, because those of a configuration change contain the values. */
    private static String targets(List<Outcome> outcomes) {
        return outcomes.stream().map(Outcome::target).collect(Collectors.joining(", ", "done on ", ""));
    }

    private static void fail(Exception failure, Context context) {
        ApiException error = translate(failure, context);
        respond(context.status(error.status()), error.body());
    }

    private static ApiException translate(Exception failure, Context context) {
        if (failure instanceof ApiException api) {
            return api;
        }
        if (failure instanceof AdminException admin) {
            return ApiException.of(admin, null);
        }
        if (failure instanceof UnsupportedServerException refusal) {
            return new ApiException(409, null, refusal.getMessage());
        }
        if (failure instanceof HttpResponseException http) {
            return new ApiException(
                    http.getStatus(),
                    null,
                    http.getStatus() == 413 ? "the request exceeds 1 MiB" : String.valueOf(http.getMessage()));
        }
        LOG.error("console request failed path=[{}]", Quoted.bounded(context.path()), failure);
        return new ApiException(500, null, "unexpected failure; see the console's log");
    }

    private static void respond(Context context, Object body) {
        context.contentType("application/json").result(ResultJson.encode(body));
    }
}
