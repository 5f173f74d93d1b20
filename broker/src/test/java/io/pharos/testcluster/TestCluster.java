package io.pharos.testcluster;

import io.pharos.testcluster.BrokerGroup.Roles;
import io.pharos.testcluster.ClusterBuilder.Layout;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The name servers and brokers of a test, in its JVM. Settings are {@code key=value}.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.local(directory).master("a").elected("b", 3).start()) {
 *     cluster.group("b").awaitHealthy().stop();
 * }
 * }</pre>
 */
public final class TestCluster implements AutoCloseable {
    private final Backend backend;
    private final Layout layout;
    private final List<NameServerNode> nameServers = new CopyOnWriteArrayList<>();

    /** The name servers that brokers are configured with. */
    private final List<NameServerNode> founders;

    private final List<BrokerNode> brokers = new CopyOnWriteArrayList<>();
    private final List<BrokerGroup> groups = new CopyOnWriteArrayList<>();

    TestCluster(Backend backend, Layout layout) {
        this.backend = backend;
        this.layout = layout;
        for (String region : layout.regions()) {
            IntStream.range(0, layout.nameServersPerRegion()).forEach(unused -> newNameServer(region));
        }
        founders = List.copyOf(nameServers);
        founders.forEach(this::configure);
    }

    /** Describes a cluster on loopback, with its servers' directories in this one. */
    public static ClusterBuilder local(Path directory) {
        return on(new LocalBackend(directory));
    }

    public static ClusterBuilder on(Backend backend) {
        return new ClusterBuilder(backend);
    }

    /** A local broker outside any cluster, with this store. It does not run yet. */
    public static BrokerNode loneBroker(Path directory, String... settings) {
        BrokerNode node = local(directory).nameServers(0).build().addBroker("b", "storePathRootDir=" + directory);
        node.set(settings);
        return node;
    }

    /** A local name server outside any cluster, with this data directory. It does not run yet. */
    public static NameServerNode loneNameServer(Path directory, String... settings) {
        NameServerNode node = local(directory).build().nameServer(1);
        node.set("dataDir=" + directory);
        node.set(settings);
        return node;
    }

    /** A cluster without regions has one, whose name is empty. */
    public List<String> regions() {
        return layout.regions();
    }

    public List<NameServerNode> nameServers() {
        return List.copyOf(nameServers);
    }

    public List<NameServerNode> nameServers(String region) {
        return nameServers.stream().filter(node -> node.region().equals(region)).toList();
    }

    /** Name servers count from 1. */
    public NameServerNode nameServer(int number) {
        return nameServers.get(number - 1);
    }

    /** The addresses of the builder's name servers, running or not. */
    public List<String> nameServerAddresses() {
        return founders.stream().map(NameServerNode::address).toList();
    }

    /** The same, separated by semicolons. */
    public String namesrvAddr() {
        return String.join(";", nameServerAddresses());
    }

    /** The addresses of the builder's controllers in a region, separated by semicolons. */
    public String controllerAddr(String region) {
        return join(founders.stream().filter(node -> node.region().equals(region)), NameServerNode::controllerAddress);
    }

    /** Adds a name server that does not run yet. It is configured with all earlier ones, but no other server is with it. */
    public NameServerNode addNameServer(String region) {
        NameServerNode node = newNameServer(region);
        configure(node);
        return node;
    }

    private NameServerNode newNameServer(String region) {
        int number = nameServers(region).size() + 1;
        String name = "nameserver" + (region.isEmpty() ? "" : "-" + region + "-") + number;
        NameServerNode node =
                new NameServerNode(name, backend.host(name), region, layout.controllers() ? "n" + number : null);
        nameServers.add(node);
        return node;
    }

    private void configure(NameServerNode node) {
        if (layout.controllers()) {
            node.enableController(nameServers(node.region()));
        }
        if (layout.peers()) {
            node.set("peers=" + join(nameServers.stream().filter(peer -> peer != node), NameServerNode::address));
        }
        node.set(layout.nameServerSettings());
    }

    private static String join(Stream<NameServerNode> nodes, Function<NameServerNode, String> address) {
        return nodes.map(address).collect(Collectors.joining(";"));
    }

    boolean isStoppedNameServer(String address) {
        return nameServers.stream()
                .anyMatch(node -> !node.isRunning() && node.address().equals(address));
    }

    /** Starts those of the builder's name servers that do not run. */
    public void startNameServers() {
        start(founders);
    }

    /** Starts those of the servers that do not run, in any order. The settings apply to this run only. */
    public void start(List<? extends ServerNode<?>> nodes, String... settings) {
        backend.runAll(nodes.stream()
                .filter(node -> !node.isRunning())
                .map(node -> starting(node.name(), () -> node.start(settings)))
                .toList());
    }

    void startGroups() {
        backend.runAll(groups.stream()
                .map(group -> starting("group " + group.name(), () -> group.start()))
                .toList());
    }

    private static Runnable starting(String name, Callable<?> start) {
        return () -> {
            try {
                start.call();
            } catch (Exception failure) {
                throw new IllegalStateException(name + " did not start: " + failure.getMessage(), failure);
            }
        };
    }

    /** Stops those of the servers that run, in any order. */
    public void stop(List<? extends ServerNode<?>> nodes) {
        backend.runAll(nodes.stream()
                .filter(ServerNode::isRunning)
                .<Runnable>map(node -> node::stop)
                .toList());
    }

    /** All brokers, running or not, in the order of their addition. */
    public List<BrokerNode> brokers() {
        return List.copyOf(brokers);
    }

    /** Finds a broker by the name of its host. */
    public BrokerNode broker(String name) {
        return findBroker(name)
                .orElseThrow(() -> new IllegalArgumentException("no broker " + name + " among " + brokers));
    }

    /** Finds a broker by the name of its host, or adds it. */
    public BrokerNode brokerOrNew(String name) {
        return findBroker(name).orElseGet(() -> addBroker(name));
    }

    private Optional<BrokerNode> findBroker(String name) {
        return brokers.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    /** Adds a broker that does not run yet, and is in no {@link BrokerGroup}. By default it is the master of its host's name. */
    public BrokerNode addBroker(String name, String... settings) {
        return addBroker(name, regions().get(0), List.of(settings));
    }

    BrokerNode addBroker(String name, String region, List<String> settings) {
        if (findBroker(name).isPresent()) {
            throw new IllegalArgumentException("the cluster already has a broker " + name);
        }
        BrokerNode node = new BrokerNode(this, name, backend.host(name), region);
        node.set("brokerName=" + name, "brokerIP1=" + node.host().ip());
        if (!founders.isEmpty()) {
            node.set("namesrvAddr=" + namesrvAddr());
        }
        node.set(layout.brokerSettings());
        node.set(settings);
        if (layout.brokerClock() != null) {
            node.setClock(layout.brokerClock());
        }
        brokers.add(node);
        return node;
    }

    public List<BrokerGroup> groups() {
        return List.copyOf(groups);
    }

    public BrokerGroup group(String name) {
        return groups.stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the cluster has no group " + name));
    }

    /** Adds a group that does not run yet. An elected one has so many replicas in each region. */
    public BrokerGroup addGroup(String name, Roles roles, int replicas, String... settings) {
        BrokerGroup group = new BrokerGroup(this, name, roles, List.of(settings));
        for (String region : roles == Roles.ELECTED ? regions() : regions().subList(0, 1)) {
            IntStream.range(0, replicas).forEach(unused -> group.addReplica(region));
        }
        groups.add(group);
        return group;
    }

    /** Stops the controllers first, so that no master hands its role over, and slaves before masters, which would wait for them. */
    @Override
    public void close() {
        if (layout.controllers()) {
            stop(nameServers);
        }
        stop(brokers.stream().filter(node -> !node.isMaster()).toList());
        stop(brokers);
        stop(nameServers);
    }
}
