package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.route.Names;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Compares {@code host:port} addresses, of which one may have a host name and the other its IP address. Lookups block. */
public final class Addresses {
    private Addresses() {}

    /** Throws if the address is not {@code host:port}. */
    public static void check(String address) {
        String problem = Names.addressProblem(address);
        if (problem != null) {
            throw AdminException.invalid(problem);
        }
    }

    /** The candidate that is written the same, or else one that resolves to the same. */
    public static Optional<String> find(Collection<String> candidates, String address) {
        return candidates.contains(address)
                ? Optional.of(address)
                : candidates.stream().filter(other -> same(other, address)).findFirst();
    }

    static boolean same(String one, String other) {
        return one.equalsIgnoreCase(other)
                || (port(one).equals(port(other)) && !Collections.disjoint(resolve(one), resolve(other)));
    }

    static String host(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    private static List<InetAddress> resolve(String address) {
        try {
            return List.of(InetAddress.getAllByName(host(address)));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }
}
