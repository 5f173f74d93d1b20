package io.pharos.interop.peer;

import io.pharos.suite.internal.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A host of its own, as far as the network is concerned: a network namespace of Linux, tied to this host by a cable that
 * can be cut. What is cut says no farewell: neither side hears of the other.
 */
public final class Island implements AutoCloseable {
    /** Of networks of four addresses each below 10.213.0.0. */
    private static final int NETWORKS = 16_384;

    private static final Path NAMES = Path.of("/run/netns");

    private final String name;
    private final String ourEnd;
    private final String itsEnd;
    private final String ourAddress;
    private final String itsAddress;

    private Island(int number) {
        name = "pharos-" + number;
        ourEnd = "phr-a" + number;
        itsEnd = "phr-b" + number;
        String prefix = "10.213." + (number >> 6) + ".";
        int first = (number & 63) << 2;
        ourAddress = prefix + (first + 1);
        itsAddress = prefix + (first + 2);
    }

    /** The island; empty, and said in the log, where this machine does not allow one. */
    public static Optional<Island> rise() {
        Island island = new Island(ThreadLocalRandom.current().nextInt(NETWORKS));
        while (Files.exists(NAMES.resolve(island.name))) {
            // Another process has it, or had it and was killed.
            island = new Island(ThreadLocalRandom.current().nextInt(NETWORKS));
        }
        try {
            ChildJvm.run("ip", "netns", "add", island.name);
            ChildJvm.run(
                    "ip",
                    "link",
                    "add",
                    island.ourEnd,
                    "type",
                    "veth",
                    "peer",
                    "name",
                    island.itsEnd,
                    "netns",
                    island.name);
            ChildJvm.run("ip", "addr", "add", island.ourAddress + "/30", "dev", island.ourEnd);
            ChildJvm.run("ip", "link", "set", island.ourEnd, "up");
            ChildJvm.run("ip", "-n", island.name, "addr", "add", island.itsAddress + "/30", "dev", island.itsEnd);
            ChildJvm.run("ip", "-n", island.name, "link", "set", "lo", "up");
            island.mend();
            return Optional.of(island);
        } catch (RuntimeException refused) {
            Prerequisites.reportMissing(
                    "a host that is cut off", "no network namespace is allowed: " + refused.getMessage());
            return Optional.empty();
        }
    }

    /** This host as it is seen from there. */
    public String ourAddress() {
        return ourAddress;
    }

    /** The island as it is seen from here. */
    public String itsAddress() {
        return itsAddress;
    }

    /** What makes a command run there. */
    List<String> prefix() {
        return List.of("ip", "netns", "exec", name);
    }

    /** Cuts the cable. */
    public void cut() {
        ChildJvm.run("ip", "-n", name, "link", "set", itsEnd, "down");
    }

    /** Mends the cable. */
    public void mend() {
        ChildJvm.run("ip", "-n", name, "link", "set", itsEnd, "up");
    }

    @Override
    public void close() {
        ChildJvm.run("ip", "link", "del", ourEnd);
        ChildJvm.run("ip", "netns", "del", name);
    }
}
