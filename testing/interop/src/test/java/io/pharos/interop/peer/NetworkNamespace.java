package io.pharos.interop.peer;

import io.pharos.suite.internal.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A simulated remote host: a Linux network namespace, connected to this host by a veth pair. When the link is down,
 * packets are dropped and neither side is notified.
 */
public final class NetworkNamespace implements AutoCloseable {
    /** The number of /30 networks in 10.213.0.0/16. */
    private static final int NETWORKS = 16_384;

    private static final Path NAMES = Path.of("/run/netns");

    private final String name;
    private final String ourEnd;
    private final String itsEnd;
    private final String ourAddress;
    private final String itsAddress;

    private NetworkNamespace(int number) {
        name = "pharos-" + number;
        ourEnd = "phr-a" + number;
        itsEnd = "phr-b" + number;
        String prefix = "10.213." + (number >> 6) + ".";
        int first = (number & 63) << 2;
        ourAddress = prefix + (first + 1);
        itsAddress = prefix + (first + 2);
    }

    /** Creates a namespace. Returns empty, and logs that, if this machine does not allow it. */
    public static Optional<NetworkNamespace> create() {
        NetworkNamespace namespace =
                new NetworkNamespace(ThreadLocalRandom.current().nextInt(NETWORKS));
        while (Files.exists(NAMES.resolve(namespace.name))) {
            // Another process uses this name, or was killed before it could release it.
            namespace = new NetworkNamespace(ThreadLocalRandom.current().nextInt(NETWORKS));
        }
        try {
            ChildJvm.run("ip", "netns", "add", namespace.name);
            ChildJvm.run(
                    "ip",
                    "link",
                    "add",
                    namespace.ourEnd,
                    "type",
                    "veth",
                    "peer",
                    "name",
                    namespace.itsEnd,
                    "netns",
                    namespace.name);
            ChildJvm.run("ip", "addr", "add", namespace.ourAddress + "/30", "dev", namespace.ourEnd);
            ChildJvm.run("ip", "link", "set", namespace.ourEnd, "up");
            ChildJvm.run(
                    "ip", "-n", namespace.name, "addr", "add", namespace.itsAddress + "/30", "dev", namespace.itsEnd);
            ChildJvm.run("ip", "-n", namespace.name, "link", "set", "lo", "up");
            namespace.reconnect();
            return Optional.of(namespace);
        } catch (RuntimeException refused) {
            Prerequisites.reportMissing(
                    "a host that is cut off", "no network namespace is allowed: " + refused.getMessage());
            return Optional.empty();
        }
    }

    /** The address of this host as seen from the namespace. */
    public String ourAddress() {
        return ourAddress;
    }

    /** The address of the namespace as seen from this host. */
    public String itsAddress() {
        return itsAddress;
    }

    /** The prefix that runs a command in the namespace. */
    List<String> prefix() {
        return List.of("ip", "netns", "exec", name);
    }

    /** Takes the link down. */
    public void cut() {
        ChildJvm.run("ip", "-n", name, "link", "set", itsEnd, "down");
    }

    /** Brings the link up. */
    public void reconnect() {
        ChildJvm.run("ip", "-n", name, "link", "set", itsEnd, "up");
    }

    @Override
    public void close() {
        ChildJvm.run("ip", "link", "del", ourEnd);
        ChildJvm.run("ip", "netns", "del", name);
    }
}
