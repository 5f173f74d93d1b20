package io.pharos.controller;

import static io.pharos.controller.Groups.group;
import static io.pharos.controller.Groups.outside;
import static io.pharos.controller.Groups.sure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.RemoveReplicas;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.testkit.ManualClock;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ElectorTest {
    @Test
    void newLeaderRemovesAReplicaThatRefusesConnectionsWithoutWaitingForItsTimeout() {
        OneGroup store = new OneGroup(group(1, sure(1), sure(2), outside(3), outside(4)));
        Elector elector = new Elector(
                store,
                group -> CompletableFuture.completedFuture(false),
                Runnable::run,
                new ManualClock(),
                address -> CompletableFuture.completedFuture(address.equals("host:3")));
        elector.lead(true);

        assertThat(elector.remove(new RemoveReplicas("g", List.of(3L)))).isCompleted();

        assertThat(store.group.members()).containsExactly(sure(1), sure(2), outside(4));
        assertThatThrownBy(() -> elector.remove(new RemoveReplicas("g", List.of(4L))))
                .hasMessageContaining("is running");
    }

    @Test
    void heldHeartbeatDoesNotRegisterARemovedReplicaAgain() {
        OneGroup store = new OneGroup(group(1, sure(1), sure(2), outside(3)));
        Elector elector = new Elector(
                store,
                group -> CompletableFuture.completedFuture(false),
                Runnable::run,
                new ManualClock(),
                address -> CompletableFuture.completedFuture(address.equals("host:3")));
        elector.lead(true);
        var held = elector.heartbeat(
                new ReplicaHeartbeat(
                        Groups.identity(3, 30, 0),
                        1,
                        Long.MAX_VALUE,
                        new ReplicaHeartbeat.Position(0, 0, 0),
                        ReplicaHeartbeat.Health.OK,
                        null),
                3);
        elector.connectionClosed(3);
        assertThat(held).isNotDone();

        assertThat(elector.remove(new RemoveReplicas("g", List.of(3L)))).isCompleted();

        assertThat(store.group.members()).containsExactly(sure(1), sure(2));
    }

    private static final class OneGroup implements GroupStore {
        BrokerGroupState group;

        OneGroup(BrokerGroupState group) {
            this.group = group;
        }

        @Override
        public BrokerGroupState find(String name) {
            return group;
        }

        @Override
        public Collection<BrokerGroupState> all() {
            return List.of(group);
        }

        @Override
        public CompletableFuture<Void> propose(BrokerGroupState next) {
            group = next;
            return CompletableFuture.completedFuture(null);
        }
    }
}
