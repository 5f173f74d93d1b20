package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import java.util.List;

/** A controller, and one broker group of two running replicas. */
final class ElectedGroup extends Cluster {
    private final String controller;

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
        return servers.nodes().stream().map(Node::address).toList();
    }

    private Node slave() {
        return servers.nodes().stream()
                .filter(node -> !node.isMaster())
                .findFirst()
                .orElseThrow();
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
