package io.pharos.broker.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Finds this machine's name and address. Source of the rules: Apache RocketMQ's {@code NetworkUtil}. */
final class LocalHost {
    private static final String DEFAULT_NAME = "DEFAULT_BROKER";
    private static final Path INTERFACES = Path.of("/sys/class/net");

    private LocalHost() {}

    /**
     * Returns the host name, or a default.
     *
     * @param remarks receives a warning if the name is unknown
     */
    static String name(Consumer<String> remarks) {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unresolved) {
            remarks.accept("this host's name is not known (" + unresolved.getMessage() + "), so the broker is called "
                    + DEFAULT_NAME + "; set brokerName, which no other broker may have");
            return DEFAULT_NAME;
        }
    }

    /**
     * Returns the address that clients can most likely reach, or the loopback address if there is no other.
     *
     * @param remarks receives a warning if the addresses cannot be listed
     */
    static InetAddress address(Consumer<String> remarks) {
        try {
            return best(NetworkInterface.networkInterfaces()
                    .filter(LocalHost::isExternal)
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList());
        } catch (SocketException unknown) {
            remarks.accept("this host's addresses are not known (" + unknown.getMessage()
                    + "), so clients are sent to the loopback; set brokerIP1");
            return InetAddress.getLoopbackAddress();
        }
    }

    /** Picks the first public address, or else the last private one. IPv6 is used only if there is nothing else. */
    static InetAddress best(List<InetAddress> addresses) {
        return addresses.stream()
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .reduce((one, next) ->
                        rank(next) > rank(one) || (rank(next) == rank(one) && isPrivate(next)) ? next : one)
                .orElseGet(InetAddress::getLoopbackAddress);
    }

    private static int rank(InetAddress address) {
        return (address instanceof Inet4Address ? 2 : 0) + (isPrivate(address) ? 0 : 1);
    }

    private static boolean isPrivate(InetAddress address) {
        return address.isSiteLocalAddress();
    }

    private static boolean isExternal(NetworkInterface network) {
        try {
            return network.isUp()
                    && !network.isVirtual()
                    && !network.isPointToPoint()
                    && !Files.exists(INTERFACES.resolve(network.getName()).resolve("bridge"));
        } catch (SocketException gone) {
            return false;
        }
    }
}
