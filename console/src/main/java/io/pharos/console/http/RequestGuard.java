package io.pharos.console.http;

import static java.util.Objects.requireNonNullElse;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.pharos.protocol.frame.Quoted;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs before every request. It keeps other web sites, which a user's browser would let reach the console, from using
 * it: through DNS rebinding, cross-site requests or frames.
 */
public final class RequestGuard implements Handler {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[[0:]*:1]");
    private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");

    private final boolean hasLogin;
    private final Set<String> hostNames;
    private final String contentSecurityPolicy;

    /** The import map is the only inline script. */
    public RequestGuard(boolean hasLogin, Set<String> hostNames, String importMapHash) {
        this.hasLogin = hasLogin;
        this.hostNames =
                hostNames.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
        contentSecurityPolicy = "default-src 'none'; script-src 'self' '" + importMapHash + "'; style-src 'self';"
                + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                + " require-trusted-types-for 'script'";
    }

    @Override
    public void handle(Context context) {
        context.header("Content-Security-Policy", contentSecurityPolicy)
                .header("X-Content-Type-Options", "nosniff")
                .header("Referrer-Policy", "same-origin")
                .header("Cross-Origin-Resource-Policy", "same-origin")
                .header("Cross-Origin-Opener-Policy", "same-origin")
                .header("Cache-Control", "no-store");
        String host = requireNonNullElse(context.header("Host"), "").toLowerCase(Locale.ROOT);
        checkHost(host.replaceFirst(":\\d+$", ""));
        if (!hasLogin
                && Stream.of("Forwarded", "X-Forwarded-For", "X-Real-IP")
                        .anyMatch(name -> context.header(name) != null)) {
            throw forbidden("a console behind a proxy requires a login; start it with --users");
        }
        String origin = context.header("Origin");
        if (origin != null && !origin.equals("http://" + host) && !origin.equals("https://" + host)) {
            throw forbidden("requests from " + Quoted.bounded(origin)
                    + " are not allowed; a proxy must pass the Host header on unchanged");
        }
        String site = requireNonNullElse(context.header("Sec-Fetch-Site"), "none");
        if (context.path().startsWith("/api") && !site.equals("same-origin") && !site.equals("none")) {
            throw forbidden("other sites cannot use the API");
        }
        // A browser sends a custom header to another origin only after a preflight, which the console never grants.
        if (!Set.of("GET", "HEAD").contains(context.method().name()) && context.header("X-Requested-With") == null) {
            throw forbidden("this request needs an X-Requested-With header with any value, against CSRF");
        }
    }

    private void checkHost(String name) {
        if (!LOOPBACK.matcher(name).matches()
                && !hostNames.contains(name)
                && !(hasLogin && IP_ADDRESS.matcher(name).matches())) {
            throw forbidden("the console does not serve the host name '" + Quoted.bounded(name)
                    + "'; use its IP address, or start it with --users and --host NAME");
        }
    }

    private static ApiException forbidden(String message) {
        return new ApiException(403, null, message);
    }
}
