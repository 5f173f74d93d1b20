package io.pharos.console.http;

import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;

/**
 * The path under which browsers reach the console. Some proxies remove it and others do not, so the console serves each
 * path with and without it.
 *
 * @param path such as {@code /mq/pharos}; empty for none
 */
public record PathPrefix(String path) implements HttpConfiguration.Customizer {
    private static final Pattern VALID = Pattern.compile("(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*");

    public static final PathPrefix NONE = new PathPrefix("");

    /**
     * Accepts a path with or without its outer slashes.
     *
     * @throws IllegalArgumentException with the remedy
     */
    public static PathPrefix parse(String text) {
        String path = ("/" + text).replaceFirst("^//", "/").replaceFirst("/$", "");
        if (!VALID.matcher(path).matches()) {
            throw new IllegalArgumentException("it must be a path such as /pharos, of letters, digits and ._~-");
        }
        String first = (path + "/").split("/", -1)[1];
        if (first.equals("api") || first.equals("assets") || Assets.SECTIONS.contains(first)) {
            throw new IllegalArgumentException("the console itself uses /" + first + "; begin with another name");
        }
        return new PathPrefix(path);
    }

    /** Removes the prefix before any handler sees the request. */
    @Override
    public Request customize(Request request, HttpFields.Mutable responseHeaders) {
        HttpURI uri = request.getHttpURI();
        String requested = uri.getPath();
        if (path.isEmpty() || requested == null || !(requested + "/").startsWith(path + "/")) {
            return request;
        }
        HttpURI own = HttpURI.build(uri)
                .path(requested.equals(path) ? "/" : requested.substring(path.length()))
                .asImmutable();
        return new Request.Wrapper(request) {
            @Override
            public HttpURI getHttpURI() {
                return own;
            }
        };
    }
}
