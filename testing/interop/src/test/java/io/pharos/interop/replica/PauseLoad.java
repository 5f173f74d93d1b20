package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.admin.Fixtures;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pause.GroupPause;
import java.time.Duration;
import java.util.Map;

/** Sends messages for a paused group, which no replica may deliver. */
final class PauseLoad extends SteppedLoad {
    private static final String NAME = "resting";

    private final Cluster cluster;
    private volatile boolean isGroupPaused;

    PauseLoad(Clients clients) {
        super(Duration.ofSeconds(1));
        cluster = clients.cluster;
        cluster.inspector.createTopic(NAME, Map.of());
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        if (!isGroupPaused) {
            master.putGroup(GroupConfig.of(NAME).withAttributes(GroupPause.with(Map.of(), true)));
            isGroupPaused = true;
        }
        Fixtures.send(master, NAME, "withheld-" + number, Map.of());
    }

    @Override
    public void assertStored(Machine replica) {
        PullMessage pull =
                new PullMessage(false, NAME, NAME, 0, 0, 1, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null);
        assertThat(cluster.inspector
                        .broker(replica.address())
                        .call(pull, ResponseCode.PULL_NOT_FOUND)
                        .remark())
                .as("a pull on %s", replica)
                .isEqualTo("GROUP_PAUSED");
    }
}
