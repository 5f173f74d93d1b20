package io.pharos.console.http;

import static java.util.Objects.requireNonNullElse;

import io.javalin.http.Context;
import io.javalin.http.Cookie;
import io.javalin.http.HandlerType;
import io.javalin.http.SameSite;
import io.pharos.console.auth.Logins;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Login and logout. */
public final class SessionApi {
    private static final String PATH = "/api/session";

    private final Logins sessions;
    private final String cookiePath;

    public SessionApi(Logins sessions, PathPrefix prefix) {
        cookiePath = prefix.path() + "/api";
        this.sessions = sessions;
    }

    /** Browsers share cookies between the ports of a host. The port is the one that the browser calls, such as that of a tunnel. */
    static String cookieName(Context context) {
        return "pharos_session_" + context.req().getServerPort();
    }

    public void register(Router router) {
        router.open(
                HandlerType.GET,
                PATH,
                input -> describe(router.user(input.context()), router.proxiedName(input.context()) != null));
        router.open(HandlerType.POST, PATH, this::login);
        router.open(HandlerType.DELETE, PATH, this::logout);
    }

    private static Object describe(Logins.User user, boolean isProxied) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", user.name());
        fields.put("role", user.role());
        if (user.credential() != null) {
            fields.put("clusterUser", true);
        }
        if (isProxied) {
            fields.put("proxied", true);
        }
        return fields;
    }

    private Object login(Input input) {
        input.allow("name", "password");
        Context context = input.context();
        Optional<String> token;
        try {
            token = sessions.login(input.required("name"), input.required("password"), context.ip());
        } catch (Logins.ThrottledException throttled) {
            throw new ApiException(429, null, "too many login attempts; try again in a minute");
        }
        Optional<Logins.User> user = token.flatMap(sessions::user);
        if (user.isEmpty()) {
            Audit.log(context, null, input, 401, "login failed");
            throw new ApiException(401, "password", "wrong user name or password");
        }
        Audit.log(context, user.get().name(), input, 200, "logged in");
        setCookie(context, token.orElseThrow(), (int) Logins.LIFETIME.toSeconds());
        return describe(user.get(), false);
    }

    private Object logout(Input input) {
        sessions.logout(requireNonNullElse(input.context().cookie(cookieName(input.context())), ""));
        setCookie(input.context(), "", 0);
        return Map.of();
    }

    private void setCookie(Context context, String token, int maxAgeSeconds) {
        boolean behindTls = context.req().isSecure()
                || requireNonNullElse(context.header("Origin"), "").startsWith("https:");
        context.cookie(new Cookie(
                cookieName(context), token, cookiePath, maxAgeSeconds, behindTls, true, null, SameSite.STRICT));
    }
}
