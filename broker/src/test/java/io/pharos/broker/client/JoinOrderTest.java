package io.pharos.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The owners of a group's queues learn of a newcomer before it can take them. */
class JoinOrderTest {
    private final ClientWorld world = new ClientWorld();

    private FakeConnection join(String clientId) {
        FakeConnection connection = world.connect();
        world.beat(connection, clientId, "g");
        return connection;
    }

    private boolean mayList(FakeConnection connection) {
        return world.clients.turnOf("g", connection.id()).toCompletableFuture().isDone();
    }

    @Test
    void firstMemberWaitsForNobody() {
        assertThat(mayList(join("first"))).isTrue();
    }

    @Test
    void newcomerGetsTheListAfterTheOwnersWereNotified() {
        FakeConnection owner = join("owner");
        world.advance(Duration.ofMillis(50));
        int notified = world.timesNotified(owner);

        FakeConnection newcomer = join("newcomer");
        while (world.timesNotified(owner) == notified) {
            world.advance(Duration.ofMillis(1));
        }

        assertThat(mayList(owner)).isTrue();
        assertThat(mayList(newcomer)).isFalse();
        world.advance(Duration.ofMillis(100));
        assertThat(mayList(newcomer)).isTrue();
    }
}
