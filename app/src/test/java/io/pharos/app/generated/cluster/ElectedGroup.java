package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A controller, and broker group a with two running replicas. Groups of one broker can join it. */
final class ElectedGroup extends Cluster {
    private final String controller;
    private final SortedMap<String, Node> joined = new TreeMap<>();

    ElectedGroup(Servers servers) {
        super(servers);
        servers.start(layout -> layout.elected("a", outage() == Outage.SLAVE ? 3 : 2, "minInSyncReplicas=1"));
        controller = servers.controller();
        for (Node node : servers.nodes()) {
            node.start();
            Patience.until(
                    "the replica has an id",
                    () -> !info(node, "pharosReplicaId").equals("0"));
        }
        awaitServing("a");
        if (outage() == Outage.SLAVE) {
            loseSlave(slave());
        }
    }

    @Override
    void awaitServing(String broker) {
        awaitReplicated();
        super.awaitServing(broker);
    }

    @Override
    public List<String> readableReplicas(String broker) {
        return nodesOf(broker).stream().map(Node::address).toList();
    }

    @Override
    public List<Integer> httpPorts(String broker) {
        return nodesOf(broker).stream().map(Node::httpPort).toList();
    }

    @Override
    public List<String> brokers() {
        return Stream.concat(Stream.of("a"), joined.keySet().stream()).toList();
    }

    @Override
    public void start(String broker) {
        joined.computeIfAbsent(broker, name -> servers.addNode("brokerName=" + name))
                .start();
        awaitServing(broker);
    }

    @Override
    Node master(String broker) {
        return nodesOf(broker).stream().filter(Node::isMaster).findFirst().orElse(null);
    }

    @Override
    List<Node> replicas() {
        return servers.nodes().stream()
                .filter(node -> !joined.containsValue(node))
                .toList();
    }

    private List<Node> nodesOf(String broker) {
        return broker.equals("a")
                ? replicas()
                : Stream.ofNullable(joined.get(broker)).toList();
    }

    private Node slave() {
        return replicas().stream().filter(node -> !node.isMaster()).findFirst().orElseThrow();
    }

    /** Even a single controller steps down after a pause, and then refuses. */
    private void elect(Node node, boolean force) {
        Patience.until(
                "the controller elects the slave",
                () -> node.isMaster()
                        || new ControllerAdmin(admin())
                                        .elect(
                                                List.of(controller),
                                                "a",
                                                Long.parseLong(info(node, "pharosReplicaId")),
                                                force)
                                != null);
        Patience.until("the slave is the master", node::isMaster);
    }

    @Override
    public void moveMaster() {
        Node master = master("a");
        elect(slave(), false);
        Patience.until("the old master is a slave", () -> !master.isMaster());
        awaitServing("a");
    }

    /** The slave stops, the master fails, the operator forces the election of the slave, and the old master returns. */
    @Override
    public void losing(String broker, Runnable action) {
        Node master = master(broker);
        Node slave = slave();
        awaitReplicated();
        slave.stop();
        action.run();
        master.stop();
        slave.start();
        elect(slave, true);
        master.start();
        awaitServing(broker);
    }
}
