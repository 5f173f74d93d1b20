package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import java.util.List;

/** A controller, and one broker group of two replicas. */
final class ElectedGroup extends Cluster {
    private final String controller;

    ElectedGroup(Servers servers) {
        super(servers);
        controller = servers.startController();
        for (int replica = 0; replica < 2; replica++) {
            Node node = servers.addNode("brokerName=a enableControllerMode=true controllerAddr=" + controller);
            node.start();
            Patience.until(
                    "the replica has an id",
                    () -> !info(node, "pharosReplicaId").equals("0"));
        }
        awaitServing("a");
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

    @Override
    public void moveMaster() {
        Node slave = servers.nodes().stream()
                .filter(node -> !node.isMaster())
                .findFirst()
                .orElseThrow();
        Node master = master("a");
        long replica = Long.parseLong(info(slave, "pharosReplicaId"));
        // Even a single controller steps down after a pause, and then refuses.
        Patience.until(
                "the controller elects the slave",
                () -> slave.isMaster()
                        || new ControllerAdmin(admin()).elect(List.of(controller), "a", replica, false) != null);
        Patience.until("the roles have changed", () -> slave.isMaster() && !master.isMaster());
        awaitServing("a");
    }
}
