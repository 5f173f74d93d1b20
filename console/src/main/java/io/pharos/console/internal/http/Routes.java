package io.pharos.console.internal.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpResponseException;
import io.pharos.admin.internal.json.ResultJson;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.internal.auth.Role;
import io.pharos.console.internal.auth.Sessions;
import io.pharos.console.internal.auth.Sessions.User;
import io.pharos.protocol.frame.Quoted;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers API handlers. A read requires a viewer. A change requires an operator and is audited. */
public final class Routes {
    private static final Logger LOG = LoggerFactory.getLogger(Routes.class);

    /** The server buffers this much of a body before it calls a handler. */
    public static final int BUFFERED_BODY_BYTES = 32 * 1024;

    /** A larger body keeps a thread waiting until it has arrived. */
    private final Semaphore largeBodies = new Semaphore(4);

    private final RoutesConfig config;
    private final Sessions sessions;
    private Runnable afterChange = () -> {};
    private Supplier<List<Outcome>> missing = List::of;

    public Routes(RoutesConfig config, Sessions sessions) {
        this.config = config;
        this.sessions = sessions;
        config.exception(HttpResponseException.class, Routes::fail);
        config.exception(Exception.class, Routes::fail);
    }

    /** The response has the value under {@code name}, and the servers that did not respond under {@code failures}. */
    public static Map<String, Object> report(String name, Partial<?> result) {
        return Map.of(name, result.value(), "failures", result.failures());
    }

    public void read(String path, Function<Input, Object> handler) {
        config.get(path, context -> {
            user(context);
            respond(context, withMissing(handler.apply(Input.ofQuery(context))));
        });
    }

    /** A read whose fields are too large for a URL. */
    public void readByPost(String path, Function<Input, Object> handler) {
        config.post(path, context -> {
            user(context);
            respond(context, withMissing(handler.apply(body(context))));
        });
    }

    /** The response has the handler's outcomes. Its status is 409 if any of them is a failure. */
    public void change(HandlerType method, String path, Function<Input, List<Outcome>> handler) {
        config.addHttpHandler(method, path, context -> {
            User user = user(context);
            Input input = null;
            try {
                input = body(context);
                if (user.role() != Role.OPERATOR) {
                    throw new ApiException(403, null, "a viewer cannot make changes; log in as an operator");
                }
                List<Outcome> outcomes = ApiException.requireSuccess(handler.apply(input), null);
                Audit.log(context, user.name(), input, 200, targets(outcomes));
                respond(context, Map.of("outcomes", outcomes, "missing", missing.get()));
            } catch (RuntimeException failure) {
                ApiException error = translate(failure, context);
                Audit.log(context, user.name(), input, error.status(), "failed");
                throw error;
            } finally {
                afterChange.run();
            }
        });
    }

    /** Runs after every change, also a failed one, which may have reached some servers. */
    public void afterChange(Runnable listener) {
        afterChange = listener;
    }

    /** Names the servers that no handler can find: in the {@code failures} of reads, and as {@code missing} after changes. */
    public void reportMissing(Supplier<List<Outcome>> servers) {
        missing = servers;
    }

    private Object withMissing(Object body) {
        if (body instanceof Map<?, ?> fields && fields.get("failures") instanceof List<?> failures) {
            Map<Object, Object> all = new LinkedHashMap<>(fields);
            all.put(
                    "failures",
                    Stream.<Object>concat(missing.get().stream(), failures.stream())
                            .distinct()
                            .toList());
            return all;
        }
        return body;
    }

    /** A handler that needs no session. */
    void open(HandlerType method, String path, Function<Input, Object> handler) {
        config.addHttpHandler(method, path, context -> respond(context, handler.apply(Input.ofSmallBody(context))));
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

    User user(Context context) {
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
