package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the members of a small group learn of each other, while no time passes. */
class SmallGroupNoticesTest {
    private final ClientWorld world = new ClientWorld();
    private final List<FakeConnection> members = new ArrayList<>();

    private void join() {
        FakeConnection connection = world.connect();
        world.beat(connection, "c" + members.size(), "g");
        members.add(connection);
    }

    private List<String> listed() {
        return GetConsumerListByGroup.Answer.decode(world.clients.idList("g", null))
                .clientIds();
    }

    @Test
    void everyJoinAndLeaveIsNotifiedAtOnce() {
        for (int size = 1; size <= RebalanceNotifier.SMALL_GROUP; size++) {
            join();
            assertThat(world.timesNotified(members.get(0))).isEqualTo(size);
        }
        for (int left = 1; left < RebalanceNotifier.SMALL_GROUP; left++) {
            world.close(members.get(left));
            assertThat(world.timesNotified(members.get(0))).isEqualTo(RebalanceNotifier.SMALL_GROUP + left);
        }
    }

    @Test
    void furtherJoinsShareOneNotificationWithinTheWindow() {
        while (members.size() < 200) {
            join();
        }
        assertThat(world.timesNotified(members.get(0))).isEqualTo(RebalanceNotifier.SMALL_GROUP);

        world.advance(ClientSettings.DEFAULT.window());
        assertThat(world.timesNotified(members.get(0))).isEqualTo(RebalanceNotifier.SMALL_GROUP + 1);

        world.advance(Duration.ofMillis(200));
        world.close(members.get(1));
        assertThat(world.timesNotified(members.get(0))).isEqualTo(RebalanceNotifier.SMALL_GROUP + 2);
    }

    @Test
    void grpcConsumerGetsNoShareOfThePulledQueues() {
        world.beat(
                world.connect(),
                "grpc",
                0,
                false,
                new Membership("g", "CONSUME_POP", "CLUSTERING", null, false, new TreeMap<>()));
        assertThat(listed()).containsExactly("grpc");

        join();
        assertThat(listed()).containsExactly("c0");
    }
}
