package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.HeartBeatBody;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

    private FakeConnection joinAsApacheJava5(String clientId) {
        FakeConnection connection = world.connect();
        HeartBeatBody body = new HeartBeatBody(
                clientId,
                new TreeSet<>(Set.of("CLIENT_INNER_PRODUCER")),
                new TreeMap<>(Map.of("g", ClientWorld.member("g"))),
                0,
                false);
        world.clients.heartbeat(body, connection, ClientWorld.HEARTBEAT);
        return connection;
    }

    @Test
    void newcomerWaitsOutThePauseOfApacheJava5() {
        joinAsApacheJava5("owner");
        FakeConnection newcomer = join("newcomer");

        world.advance(Duration.ofMillis(1_099));
        assertThat(mayList(newcomer)).isFalse();
        world.advance(Duration.ofMillis(1));
        assertThat(mayList(newcomer)).isTrue();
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
