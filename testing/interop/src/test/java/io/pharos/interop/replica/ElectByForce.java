package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.ForcedElection;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import java.util.List;
import java.util.function.Supplier;

/** All brokers crash, one member of the sync state set returns, and an operator elects it. */
record ElectByForce() implements Fault {
    @Override
    public void run(Scene scene) {
        Cluster cluster = scene.cluster();
        ControllerAdmin admin = new ControllerAdmin(cluster.inspector.client);
        Supplier<ForcedElection> preview = () -> admin.preview(cluster.controllers, Inspector.GROUP, null);
        // Frozen first, so that no replica sees the others end and takes over.
        cluster.brokers().forEach(broker -> broker.process().freeze());
        cluster.brokers().forEach(broker -> broker.process().kill());
        List<GetSyncStateData.Replica> members = Inspector.eventually("the sync state set")
                .until(
                        () -> cluster.inspector.syncStateSet(cluster.controllers),
                        set -> set.stream().noneMatch(GetSyncStateData.Replica::alive));
        GetSyncStateData.Replica survivor = members.get((int) (scene.random().nextDouble() * members.size()));
        Machine machine = cluster.at(survivor.address());
        machine.broker().restart();

        Inspector.eventually("the preview").until(() -> preview.get().replica() == survivor.id());
        Inspector.eventually("the forced election")
                .untilAsserted(() -> assertThat(admin.elect(cluster.controllers, Inspector.GROUP, survivor.id(), true)
                                .address())
                        .isEqualTo(machine.address()));
        cluster.without(machine).forEach(other -> other.broker().restart());
    }

    @Override
    public String toString() {
        return "ELECT_BY_FORCE";
    }
}
