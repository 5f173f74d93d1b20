package io.pharos.protocol.internal.network;

import io.pharos.protocol.frame.Quoted;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the hosts that a configuration gives to clients. They are not resolved, because only the clients' network may know them. */
public final class AdvertisedHosts {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.-]*");
    private static final Pattern NUMERIC = Pattern.compile("[0-9.]+");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|[01]?[0-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);
    private static final Pattern WILDCARD = Pattern.compile("\\[?[0.:]+]?");

    private AdvertisedHosts() {}

    /** Throws {@link IllegalArgumentException} unless a client could connect to {@code HOST:PORT}. */
    public static void requireAddress(String address) {
        Networks.requireAddress(address);
        String problem = problem(address.substring(0, address.lastIndexOf(':')));
        if (problem != null) {
            throw new IllegalArgumentException("address [" + Quoted.bounded(address) + "] " + problem);
        }
    }

    /** The rest of a sentence about a host to which no client can connect; null for any other. */
    public static @Nullable String problem(String host) {
        if (host.contains("://")) {
            return "has a scheme; remove it";
        } else if (host.contains("$") || host.contains("{")) {
            return "has a variable, which the server does not expand; write its value";
        } else if (WILDCARD.matcher(host).matches()) {
            return "is the wildcard address, to which clients on other hosts cannot connect; use an address that they can reach";
        } else if (host.contains(":")) {
            return isIpv6(host) ? null : "has a port too many; keep only the port to which clients connect";
        }
        return (NUMERIC.matcher(host).matches() ? IPV4 : NAME).matcher(host).matches()
                ? null
                : "has no valid host name or IP address";
    }

    private static boolean isIpv6(String host) {
        try {
            return new URI(null, host, null, null).getHost() != null;
        } catch (URISyntaxException invalid) {
            return false;
        }
    }
}
