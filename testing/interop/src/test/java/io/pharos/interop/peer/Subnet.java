package io.pharos.interop.peer;

import io.pharos.suite.internal.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Hosts in network namespaces on one bridge, which this host is connected to as well. Hosts count from 0. */
public final class Subnet implements AutoCloseable {
    private static final String NOBODY = "02:00:00:00:00:01";

    private final int number;
    private final int hosts;
    private final List<String> namespaces = new ArrayList<>();

    private Subnet(int number, int hosts) {
        this.number = number;
        this.hosts = hosts;
    }

    /** Empty, and reported as not tested, if this machine allows no network namespaces. */
    public static Optional<Subnet> create(int hosts) {
        Subnet subnet;
        do {
            subnet = new Subnet(ThreadLocalRandom.current().nextInt(256), hosts);
        } while (Files.exists(Path.of("/run/netns", subnet.name("hub"))));
        try {
            subnet.connect();
            return Optional.of(subnet);
        } catch (RuntimeException refused) {
            subnet.close();
            Prerequisites.reportMissing(
                    "network partitions", "no network namespace is allowed: " + refused.getMessage());
            return Optional.empty();
        }
    }

    private void connect() {
        String hub = addNamespace("hub");
        ip("-n " + hub + " link add bridge0 up type bridge");
        String own = "phr-s" + number;
        ip("link add " + own + " type veth peer name outside netns " + hub);
        ip("-n " + hub + " link set outside master bridge0 up");
        ip("addr add " + network() + "1/24 dev " + own);
        ip("link set " + own + " up");
        for (int host = 0; host < hosts; host++) {
            String inside = addNamespace(host);
            ip("-n " + hub + " link add port" + host + " type veth peer name eth0 netns " + inside);
            ip("-n " + hub + " link set port" + host + " master bridge0 up");
            ip("-n " + inside + " addr add " + address(host) + "/24 dev eth0");
            ip("-n " + inside + " link set eth0 up");
            ip("-n " + inside + " link set lo up");
        }
    }

    private String addNamespace(Object suffix) {
        ip("netns add " + name(suffix));
        namespaces.add(name(suffix));
        return name(suffix);
    }

    private String name(Object suffix) {
        return "pharos-subnet-" + number + "-" + suffix;
    }

    private String network() {
        return "10.214." + number + ".";
    }

    /** All addresses, as a CIDR range. */
    public String range() {
        return network() + "0/24";
    }

    /** The address at which the hosts reach the test. */
    public String ownAddress() {
        return network() + 1;
    }

    public String address(int host) {
        return network() + (10 + host);
    }

    /** Makes a command run on a host. */
    public List<String> prefix(int host) {
        return List.of("ip", "netns", "exec", name(host));
    }

    /** Moves a host to another address range, and gives a second host an address in both. Returns that address. */
    public String moveToSecondNetwork(int host, int second) {
        String range = "10.215." + number + ".";
        ip("-n " + name(host) + " addr flush dev eth0");
        ip("-n " + name(host) + " addr add " + range + "2/24 dev eth0");
        ip("-n " + name(second) + " addr add " + range + "1/24 dev eth0");
        return range + 1;
    }

    /** Silently drops all packets from and to a host. */
    public void isolate(int host) {
        ip("-n " + name("hub") + " link set port" + host + " nomaster");
    }

    /** Silently drops the packets that a host sends to the other hosts. It still talks to the test. */
    public void cutFromPeers(int host) {
        for (int peer = 0; peer < hosts; peer++) {
            if (peer != host) {
                ip("-n " + name(host) + " neigh replace " + address(peer) + " lladdr " + NOBODY
                        + " dev eth0 nud permanent");
            }
        }
    }

    /** Ends both kinds of partition. */
    public void heal(int host) {
        ip("-n " + name("hub") + " link set port" + host + " master bridge0");
        ip("-n " + name(host) + " neigh flush dev eth0 nud all");
    }

    private static void ip(String arguments) {
        ChildJvm.run(("ip " + arguments).split(" ", -1));
    }

    @Override
    public void close() {
        namespaces.forEach(name -> ip("netns del " + name));
    }
}
