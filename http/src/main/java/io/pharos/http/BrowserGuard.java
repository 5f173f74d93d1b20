package io.pharos.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import io.pharos.protocol.frame.Quoted;
import java.util.Locale;
import java.util.regex.Pattern;

/** Keeps web pages from calling the API through the browser of someone who can reach the broker. */
final class BrowserGuard {
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    private BrowserGuard() {}

    /** A browser names the origin in each POST, also after a page has rebound its host name to the broker's address. */
    static void checkOrigin(HttpHeaders headers) {
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        if (origin != null) {
            throw ProblemCode.ORIGIN_REFUSED.because(
                    "the request has the header Origin: " + Quoted.bounded(origin) + ", as those of web pages do");
        }
    }

    /**
     * For a port that only loopback protects. Old browsers name no origin for a rebound host name, so this refuses all
     * names that a stranger could register.
     */
    static void checkHost(String hostHeader) {
        String name = nameIn(hostHeader).toLowerCase(Locale.ROOT);
        if (name.contains(".")
                && !name.endsWith(".localhost")
                && !name.endsWith(".internal")
                && !NetUtil.isValidIpV4Address(name)
                && !NetUtil.isValidIpV6Address(name)) {
            throw ProblemCode.HOST_REFUSED.because(
                    "this port listens on loopback, and the request is for the host " + Quoted.bounded(name));
        }
    }

    /** The value of a Host header without its port. */
    static String nameIn(String hostHeader) {
        return PORT.matcher(hostHeader).replaceFirst("");
    }
}
