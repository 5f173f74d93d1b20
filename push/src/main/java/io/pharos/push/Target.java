package io.pharos.push;

import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Where the messages of one consumer group go. Two equal targets behave alike.
 *
 * @param source what to receive
 * @param url from {@link #parseUrl}
 * @param secrets each signs every request; empty for unsigned requests
 * @param headers added to each request. They may be secret.
 * @param contentType of the messages that have none
 * @param authorities trusted for HTTPS; empty for those of the JDK
 * @param limits of one instance
 */
public record Target(
        Source source,
        URI url,
        List<SigningSecret> secrets,
        Map<String, String> headers,
        String contentType,
        List<Certificate> authorities,
        Limits limits) {
    public static final String DEFAULT_CONTENT_TYPE = "application/octet-stream";

    private static final int MAX_PORT = 65_535;

    /**
     * A consumer group and its subscription.
     *
     * @param tags as in {@code paid || shipped}, or {@code *}
     * @param startsAtEnd whether a new group skips the messages that are already stored
     */
    public record Source(String group, List<String> topics, String tags, boolean startsAtEnd) {}

    /**
     * The limits of a target.
     *
     * @param concurrency open requests
     * @param rate requests per second; 0 for no limit
     * @param timeout of a request, from its start to the end of its response
     */
    public record Limits(int concurrency, int rate, Duration timeout) {
        public static final int MAX_CONCURRENCY = 1_000;
        public static final Limits DEFAULT = new Limits(16, 0, Duration.ofSeconds(30));
    }

    /**
     * Checks a URL.
     *
     * @throws IllegalArgumentException that does not quote it, because it may contain a token
     */
    public static URI parseUrl(String text) {
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException malformed) {
            throw new IllegalArgumentException(
                    "the URL is malformed at character " + (malformed.getIndex() + 1) + "; percent-encode it");
        }
        String authority = url.getRawAuthority();
        if (!String.valueOf(url.getScheme()).matches("(?i)https?") || authority == null) {
            throw new IllegalArgumentException("the URL must start with http:// or https:// and a host");
        }
        if (authority.contains("@")) {
            throw new IllegalArgumentException(
                    "the URL must not contain a user; give the target an Authorization header in a file instead");
        }
        // The JDK finds no host in a name with an underscore, which Docker Compose's services may have.
        URI plain = URI.create("http://" + authority.replace('_', 'x'));
        if (plain.getHost() == null || plain.getPort() == 0 || plain.getPort() > MAX_PORT) {
            throw new IllegalArgumentException(
                    "the URL must have a host name in ASCII, and a port from 1 to " + MAX_PORT);
        }
        return URI.create(url.toASCIIString());
    }

    /**
     * Checks an entry of {@link #headers}.
     *
     * @throws IllegalArgumentException that does not quote the value
     */
    public static void checkHeader(String name, String value) {
        if (!name.matches("[A-Za-z0-9_-]+")) {
            throw new IllegalArgumentException("a header's name may have only letters, digits, - and _");
        }
        if (RequestHeaders.isReserved(name)) {
            throw new IllegalArgumentException("pharos push sets the header " + name + " itself; remove it");
        }
        checkHeaderValue(value);
    }

    /** The same for {@link #contentType}. */
    public static void checkHeaderValue(String value) {
        if (!RequestHeaders.isPrintable(value)) {
            throw new IllegalArgumentException("a header's value must be one line of ASCII");
        }
    }

    public String group() {
        return source.group();
    }

    /** The URL without its path and query, which may contain a token. */
    public String origin() {
        return url.getScheme().toLowerCase(Locale.ROOT) + "://" + url.getRawAuthority();
    }

    @Override
    public String toString() {
        return group() + " -> " + origin();
    }
}
