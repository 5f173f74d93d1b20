package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.internal.mirror.RemoveStandby;
import java.io.IOException;

/** A second region copies the group under load, serves it for a while, and hands it back. Then that region is retired. */
record RegionRoundTrip() implements Fault {
    @Override
    public void run(Scene scene) throws IOException {
        Cluster cluster = scene.cluster();
        AdminClient admin = cluster.inspector.client;
        SmallRegion west = cluster.startStandbys();

        assertThat(SmallRegion.switchTo(admin, "west"))
                .isIn(west.brokers.stream().map(broker -> broker.address).toList());
        scene.traffic().awaitService();
        scene.traffic().awaitEveryLoad();
        assertThat(cluster.at(SmallRegion.switchTo(admin, "east"))).isNotNull();

        west.servers().forEach(server -> server.process().terminate());
        for (Server standby : west.brokers) {
            Inspector.eventually("the removal of a standby").until(() -> {
                if (SmallRegion.mirror(admin).standbys().stream()
                        .noneMatch(known -> known.address().equals(standby.address))) {
                    return true;
                }
                admin.call(cluster.awaitRepaired().address(), new RemoveStandby(standby.address));
                return false;
            });
        }
    }

    @Override
    public String toString() {
        return "REGION_ROUND_TRIP";
    }
}
