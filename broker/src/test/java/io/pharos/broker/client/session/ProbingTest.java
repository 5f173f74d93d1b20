package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detection of unresponsive clients over time. */
class ProbingTest {
    private final ClientWorld world = new ClientWorld();
    private final List<FakeConnection> joined = new ArrayList<>();

    private static Duration seconds(double seconds) {
        return Duration.ofMillis((long) (seconds * 1_000));
    }

    /** Adds a member that has responded to a probe. The earlier members send something at the same time. */
    private FakeConnection join(String clientId, String group) {
        FakeConnection connection = world.connect();
        joined.add(connection);
        world.beat(connection, clientId, group);
        world.advance(seconds(0.5));
        world.respond(connection);
        joined.forEach(FakeConnection::markRead);
        return connection;
    }

    @Test
    void idleMemberIsProbedAfterFiveSecondsAndEvictedAfterTen() {
        FakeConnection connection = join("a", "g");
        FakeConnection witness = join("b", "g");
        world.lock(connection, "a", "g", 1);
        world.advance(seconds(4.9));
        assertThat(world.probes).isEmpty();
        world.advance(seconds(0.7));
        assertThat(world.probes).containsOnlyKeys(connection.id(), witness.id());
        world.respond(witness);
        int before = world.timesNotified(witness);
        world.advance(seconds(4.2));
        assertThat(world.ids("g")).containsExactly("a", "b");

        world.advance(seconds(0.8));

        assertThat(world.ids("g")).containsExactly("b");
        assertThat(world.events).endsWith("left g a SILENT");
        assertThat(world.timesNotified(witness)).isEqualTo(before + 1);
        assertThat(world.lock(witness, "b", "g", 1))
                .as("the evicted member still trusts its lock")
                .isZero();
    }

    @Test
    void firstProbeIsDelayedAndSentOnce() {
        // Just before a scan.
        world.advance(seconds(0.49));
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");
        world.advance(seconds(0.4));
        assertThat(world.probes).isEmpty();

        world.advance(seconds(0.6));
        assertThat(world.probes).containsOnlyKeys(connection.id());
        world.respond(connection);
        world.advance(seconds(4));

        assertThat(world.probes).isEmpty();
    }

    @Test
    void lockTakenByAnEvictedClientIsReleasedWhenItLeaves() {
        FakeConnection connection = join("a", "g");
        for (Runnable leave : List.<Runnable>of(
                () -> world.clients.unregister("a", null, "g", connection),
                () -> world.beat(connection, "a", "other"))) {
            world.beat(connection, "a", "g");
            world.advance(seconds(11));
            assertThat(world.ids("g")).isEmpty();
            assertThat(world.lock(connection, "a", "g", 1)).isOne();
            leave.run();
            world.advance(seconds(36));
            assertThat(world.locks.size()).isZero();
        }
    }

    @Test
    void evictedClientIsRestoredByAnyTrafficAndKeepsItsLocks() {
        FakeConnection connection = join("a", "g");
        world.lock(connection, "a", "g", 1);
        world.advance(seconds(11));
        assertThat(world.ids("g")).isEmpty();

        connection.markRead();
        world.advance(seconds(0.5));

        assertThat(world.ids("g")).containsExactly("a");
        assertThat(world.memberOn(connection, "g").subscribed("t").known()).isTrue();
        assertThat(world.locks.size()).isOne();
    }

    @Test
    void probeResponseOrHeartbeatRestoresAClientAtOnce() {
        FakeConnection first = join("a", "g");
        FakeConnection second = join("b", "g");
        world.advance(seconds(11));
        assertThat(world.ids("g")).isEmpty();

        world.respond(first);
        assertThat(world.ids("g")).containsExactly("a");
        world.beat(second, "b", "g");
        assertThat(world.ids("g")).containsExactly("a", "b");
    }

    @Test
    void evictedClientIsRestoredOnlyToTheGroupsInItsHeartbeat() {
        FakeConnection connection = join("a", "g");
        world.advance(seconds(11));

        world.beat(connection, "a", "other");

        assertThat(world.ids("g")).isEmpty();
        assertThat(world.ids("other")).containsExactly("a");
    }

    @Test
    void clientThatNeverRespondsToProbesExpiresOnlyByHeartbeat() {
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");
        world.advance(seconds(119));
        assertThat(world.ids("g")).containsExactly("a");

        world.advance(seconds(2));

        assertThat(world.events).containsExactly("joined g a", "left g a EXPIRED");
        assertThat(connection.isOpen()).as("it has to register again").isFalse();
        assertThat(world.clients.size()).isZero();
    }

    @Test
    void probeSupportIsRememberedAcrossGroupChanges() {
        FakeConnection connection = join("a", "g");
        world.clients.unregister("a", null, "g", connection);
        world.advance(Duration.ofMinutes(3));
        assertThat(connection.isOpen())
                .as("a client without groups needs no heartbeat")
                .isTrue();

        world.beat(connection, "a", "other");
        world.advance(seconds(11));

        assertThat(world.events).endsWith("left other a SILENT");
    }

    @Test
    void brokerPauseEvictsNoClient() {
        FakeConnection connection = join("a", "g");
        world.advance(seconds(5.5));
        assertThat(world.probes).containsOnlyKeys(connection.id());

        world.clock.advance(Duration.ofMinutes(10));
        world.advance(seconds(0.1));
        assertThat(world.ids("g")).as("its response waits to be read").containsExactly("a");
        world.respond(connection);
        world.advance(seconds(4));

        assertThat(world.events).containsExactly("joined g a");
    }

    @Test
    void repeatedBrokerPausesDoNotHideAnUnresponsiveClient() {
        join("a", "g");
        for (int i = 0; i < 8; i++) {
            world.clock.advance(seconds(2));
            world.advance(seconds(1.5));
        }
        assertThat(world.ids("g")).isEmpty();
    }

    /** Adds clients one after the other, so that they are probed at different times. */
    private List<FakeConnection> joinApart(int number, String group) {
        List<FakeConnection> connections = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            FakeConnection connection = world.connect();
            world.beat(connection, group + i, group);
            connections.add(connection);
            advanceWith(connections, 0.5);
        }
        return connections;
    }

    /** Advances the time while some clients only respond to probes. */
    private void advanceWith(List<FakeConnection> responding, double seconds) {
        for (double passed = 0; passed < seconds; passed += 0.1) {
            world.advance(seconds(0.1));
            responding.forEach(world::respond);
        }
    }

    @Test
    void halfOfTheClientsFreezingTogetherAreEvictedWithoutDelay() {
        List<FakeConnection> living = joinApart(6, "g");
        List<FakeConnection> frozen = List.copyOf(living.subList(0, 3));
        living.removeAll(frozen);

        advanceWith(living, 11);

        assertThat(world.ids("g")).containsExactly("g3", "g4", "g5");
    }

    @Test
    void oneResponsiveClientOfFiveIsEnoughToEvictTheOthers() {
        List<FakeConnection> living = joinApart(5, "g");

        advanceWith(List.of(living.get(4)), 12);

        assertThat(world.ids("g")).containsExactly("g4");
    }

    @Test
    void evictionsAreSuspendedWhileAlmostNoClientResponds() {
        List<FakeConnection> all = joinApart(21, "g");
        FakeConnection here = all.get(20);
        advanceWith(all, 10);
        for (int i = 0; i < 68; i++) {
            here.markRead();
            advanceWith(List.of(here), 0.5);
            assertThat(world.ids("g")).as("after " + i + " half seconds").hasSize(21);
        }
        advanceWith(List.of(here), 7);
        assertThat(world.ids("g")).containsExactly("g20");
    }

    @Test
    void socketTimeoutIsSetToDetectTheLossOfAHost() {
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");
        assertThat(connection.lossWithin).isEqualTo(ClientSettings.DEFAULT.lossWithin());
    }

    @Test
    void socketTimeoutOfAProbedClientOutlastsTheIsolationPeriod() {
        FakeConnection responding = world.connect();
        FakeConnection mute = world.connect();
        world.beat(responding, "a", "g");
        world.beat(mute, "b", "g");
        world.advance(seconds(1));
        world.respond(responding);

        assertThat(responding.lossWithin).isEqualTo(seconds(40));
        assertThat(mute.lossWithin).isEqualTo(seconds(10));
    }

    /** Creates a registry with other probe timeouts and another heartbeat expiry. */
    private static ClientWorld worldOf(double probeAfter, double lostAfter, Duration expiry) {
        return new ClientWorld(new ClientSettings(
                seconds(probeAfter),
                seconds(lostAfter),
                expiry,
                Duration.ZERO,
                seconds(0.2),
                seconds(30),
                false,
                false,
                1L << 20));
    }

    @Test
    void evictionTimeoutCanMatchApacheRocketMq() {
        ClientWorld lenient = worldOf(5, 120, Duration.ofMinutes(10));
        FakeConnection connection = lenient.connect();
        lenient.beat(connection, "a", "g");
        lenient.advance(seconds(1));
        lenient.respond(connection);
        lenient.advance(seconds(119));
        assertThat(lenient.ids("g")).containsExactly("a");

        lenient.advance(seconds(2));

        assertThat(lenient.events).endsWith("left g a SILENT");
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "0, 10", "0, 0"})
    void noProbesAreSentIfEvictionIsDisabled(double probeAfter, double lostAfter) {
        ClientWorld withoutProbes = worldOf(probeAfter, lostAfter, Duration.ofMinutes(2));
        FakeConnection connection = withoutProbes.connect();
        withoutProbes.beat(connection, "a", "g");
        withoutProbes.advance(seconds(110));

        assertThat(withoutProbes.probes).isEmpty();
        assertThat(connection.lossWithin).isNull();
        assertThat(withoutProbes.ids("g")).containsExactly("a");
        withoutProbes.advance(seconds(11));
        assertThat(withoutProbes.ids("g")).isEmpty();
    }
}
