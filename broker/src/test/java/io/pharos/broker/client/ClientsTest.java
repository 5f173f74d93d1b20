package io.pharos.broker.client;

import static io.pharos.broker.client.ClientWorld.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.RequestFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Coming and going, and who is told of it. */
class ClientsTest {
    private static final Duration WINDOW = ClientSettings.DEFAULT.window();

    private final ClientWorld world = new ClientWorld();

    private static Membership subscribing(String group, String topic, String expression, long version) {
        return member(group, Subscription.toTags(topic, expression, version));
    }

    @Test
    void aMemberLeavesOnceHoweverOftenItIsSaid() {
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");

        world.clients.unregister("a", null, "g", connection);
        world.clients.unregister("a", null, "g", connection);
        world.close(connection);
        world.clients.closed(connection);

        assertThat(world.happened).containsExactly("joined g a", "left g a UNREGISTERED");
        assertThat(world.clients.group("g")).isNull();
        assertThat(world.clients.size()).isZero();
    }

    @Test
    void everyWayOutIsHeardOfByTheOthersAtOnce() {
        FakeConnection witness = world.connect();
        world.beat(witness, "witness", "g");
        FakeConnection unregistering = world.connect();
        FakeConnection closing = world.connect();
        FakeConnection dropping = world.connect();
        world.beat(unregistering, "u", "g");
        world.beat(closing, "c", "g");
        world.beat(dropping, "d", "g");
        List<Runnable> waysOut = List.of(
                () -> world.clients.unregister("u", null, "g", unregistering),
                () -> world.close(closing),
                () -> world.beat(dropping, "d", "other"));

        for (Runnable wayOut : waysOut) {
            world.pass(WINDOW.multipliedBy(2));
            int before = world.timesTold(witness);
            wayOut.run();
            assertThat(world.timesTold(witness)).isEqualTo(before + 1);
        }
        assertThat(world.happened).contains("left g u UNREGISTERED", "left g c DISCONNECTED", "left g d DROPPED");
        assertThat(world.ids("g")).containsExactly("witness");
    }

    @Test
    void thatAMembersHeartbeatsStopIsHeardOfByTheOthersAtOnceThoughItsConnectionLives() {
        FakeConnection witness = world.connect();
        FakeConnection mute = world.connect();
        world.beat(witness, "witness", "g");
        world.beat(mute, "mute", "g");
        Duration beforeExpiry = ClientSettings.DEFAULT.expiry().minusSeconds(1);
        for (int second = 0; second < beforeExpiry.toSeconds(); second++) {
            world.pass(Duration.ofSeconds(1));
            world.beat(witness, "witness", "g");
            mute.hear();
        }
        int before = world.timesTold(witness);
        assertThat(world.ids("g")).containsExactly("mute", "witness");

        world.pass(Duration.ofSeconds(2));

        assertThat(world.happened).endsWith("left g mute EXPIRED");
        assertThat(world.timesTold(witness)).isEqualTo(before + 1);
    }

    @Test
    void producersLeaveByTheirFarewellAndWithTheirConnection() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        for (FakeConnection connection : List.of(first, second)) {
            TreeSet<String> groups = new TreeSet<>(List.of("p", "q"));
            HeartBeatBody beat = new HeartBeatBody("c" + connection.id(), groups, new TreeMap<>(), 0, false);
            world.clients.heartbeat(beat, connection, ClientWorld.HEARTBEAT);
        }
        assertThat(world.clients.producers().of("p")).hasSize(2);

        world.clients.unregister("c1", "p", null, first);
        assertThat(world.clients.producers().of("p")).extracting("clientId").containsExactly("c2");
        assertThat(world.clients.producers().of("q"))
                .as("it was from the other one")
                .hasSize(2);
        world.close(second);
        assertThat(world.clients.producers().of("p")).isEmpty();
        world.close(first);
        assertThat(world.clients.producers().all()).isEmpty();
    }

    @Test
    void membersThatAreRousedLookAnewAtTheirQueues() {
        FakeConnection member = world.connect();
        FakeConnection quiet = world.connect();
        world.beat(member, "a", "g");
        world.beat(quiet, "b", "quiet");
        world.pass(WINDOW.multipliedBy(2));
        int before = world.timesTold(member);
        world.clients.rouse("g");
        world.clients.rouse("quiet");
        world.clients.rouse("none");
        world.pass(WINDOW.multipliedBy(2));
        assertThat(world.timesTold(member)).isEqualTo(before + 1);
        assertThat(world.timesTold(quiet)).isZero();
    }

    @Test
    void whatIsLateOverAnOldConnectionChangesNothingForTheNewOne() {
        FakeConnection old = world.connect();
        FakeConnection young = world.connect();
        world.beat(old, "a", "g");
        world.beat(young, "a", "g");
        assertThat(world.lock(young, "a", "g", 1, 2)).isEqualTo(2);

        world.clients.unregister("a", null, "g", old);
        world.close(old);
        world.beat(old, "a", "g");

        assertThat(world.ids("g")).containsExactly("a");
        assertThat(world.clients.member("g", young.id())).isNotNull();
        assertThat(world.clients.member("g", old.id())).isNull();
        assertThat(world.lock(world.connect(), "b", "g", 1, 2)).isZero();
        assertThat(world.clients.size()).isOne();
    }

    @Test
    void aClientThatComesOverANewConnectionIsNewsForNobodyButItself() {
        FakeConnection witness = world.connect();
        FakeConnection old = world.connect();
        world.beat(witness, "witness", "g");
        world.beat(old, "a", "g");
        world.pass(WINDOW.multipliedBy(2));
        int before = world.timesTold(witness);

        FakeConnection young = world.connect();
        world.beat(young, "a", "g");
        world.close(old);
        world.pass(WINDOW.multipliedBy(2));

        assertThat(world.timesTold(witness)).isEqualTo(before);
        assertThat(world.timesTold(young))
                .as("what it was told over the old one may be lost")
                .isOne();
        assertThat(world.ids("g")).containsExactly("a", "witness");
    }

    @Test
    void whoComeTogetherAreToldOnceAndSoonAfterTheLast() {
        List<FakeConnection> connections = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            world.pass(Duration.ofMillis(15));
            connections.add(world.connect());
            world.beat(connections.get(i), "c" + i, "g");
        }
        long last = world.clock.monotonicNanos() / 1_000_000;
        world.pass(Duration.ofSeconds(1));

        for (FakeConnection connection : connections) {
            assertThat(world.told.get(connection.id())).containsExactly(last + 20);
        }
    }

    @Test
    void whoKeepComingCauseANoticeInEachWindowAndOneAfterTheLast() {
        for (int gapMillis : List.of(5, 50, 130)) {
            FakeConnection witness = world.connect();
            String group = "g" + gapMillis;
            world.beat(witness, "witness", group);
            long start = world.clock.monotonicNanos() / 1_000_000;
            for (int i = 0; i < 200; i++) {
                world.beat(world.connect(), "c" + i, group);
                world.pass(Duration.ofMillis(gapMillis));
            }
            long last = world.clock.monotonicNanos() / 1_000_000 - gapMillis;
            world.pass(Duration.ofSeconds(1));

            List<Long> times = world.told.getOrDefault(witness.id(), List.of());
            long end = times.get(times.size() - 1);
            assertThat(end).isBetween(last, last + WINDOW.toMillis());
            int windows = (int) ((end - start) / WINDOW.toMillis());
            assertThat(times).as("every %d ms", gapMillis).hasSizeBetween(windows - 1, windows + 2);
            for (int i = 1; i < times.size(); i++) {
                assertThat(times.get(i) - times.get(i - 1)).isGreaterThanOrEqualTo(WINDOW.toMillis());
            }
        }
    }

    @Test
    void whoEndTogetherAreMissedAtOnceAndAgainSoonAfterTheLast() {
        FakeConnection witness = world.connect();
        world.beat(witness, "witness", "g");
        List<FakeConnection> ending = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            ending.add(world.connect());
            world.beat(ending.get(i), "c" + i, "g");
        }
        world.pass(Duration.ofSeconds(1));
        world.told.clear();

        long first = world.clock.monotonicNanos() / 1_000_000;
        for (FakeConnection connection : ending) {
            world.close(connection);
            world.pass(Duration.ofMillis(1));
        }
        world.pass(Duration.ofSeconds(1));

        assertThat(world.told.get(witness.id())).containsExactly(first, first + 9 + 20);
    }

    @Test
    void membersOfABroadcastAndOfQuietGroupsAreNotTold() {
        Membership broadcast = new Membership("all", "CONSUME_PASSIVELY", "BROADCASTING", null, false, new TreeMap<>());
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, broadcast, member("quiet"));
        world.beat(second, "b", 0, false, broadcast, member("quiet"));
        world.close(second);
        world.pass(WINDOW);

        assertThat(world.told).isEmpty();
    }

    @Test
    void aShortHeartbeatKeepsWhatIsKnown() {
        FakeConnection connection = world.connect();
        assertThat(world.beat(connection, "a", 77, false, subscribing("g", "t", "x", 1)))
                .isFalse();
        assertThat(world.beat(connection, "a", 77, true, member("g"))).isFalse();

        assertThat(world.happened).containsExactly("joined g a");
        assertThat(world.groupOf("g").subscriptions()).containsOnlyKeys("t");
    }

    @Test
    void aShortHeartbeatOfNewsMakesAMemberAndAsksForTheFullOne() {
        FakeConnection connection = world.connect();
        assertThat(world.beat(connection, "a", 77, true, member("g"))).isTrue();
        assertThat(world.ids("g")).containsExactly("a");
        assertThat(world.beat(connection, "a", 77, true, member("g"))).isTrue();
        assertThat(world.beat(connection, "a", 77, false, subscribing("g", "t", "x", 1)))
                .isFalse();
        assertThat(world.beat(connection, "a", 78, true, member("g")))
                .as("its fingerprint is another one")
                .isTrue();
        assertThat(world.beat(connection, "a", 77, true, member("g"))).isFalse();
        assertThat(world.groupOf("g").subscriptions()).containsOnlyKeys("t");
    }

    @Test
    void membersSubscribeForThemselvesAndDifferencesAreSaidOnce() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, subscribing("g", "t", "x", 1));
        for (int version = 1; version < 4; version++) {
            world.beat(second, "b", 0, false, subscribing("g", "t", "y", version));
            world.beat(first, "a", 0, false, subscribing("g", "t", "x", version));
        }

        assertThat(world.happened).containsExactly("joined g a", "joined g b", "differs g b a");
        assertThat(world.memberOn(first, "g").subscribed("t").tags().matches("x".hashCode()))
                .isTrue();
        assertThat(world.memberOn(second, "g").subscribed("t").tags().matches("x".hashCode()))
                .isFalse();
        assertThat(world.clients.findings(world.groupOf("g")))
                .containsExactly("client[b] subscribes differently from client[a]: topic[t] as [y] against [x]");
    }

    @Test
    void aGroupIsMixedAsLongAsOneOfItsMembersDiffers() {
        FakeConnection odd = world.connect();
        world.beat(world.connect(), "a", 0, false, subscribing("g", "t", "x", 1));
        world.beat(world.connect(), "b", 0, false, subscribing("g", "t", "x", 1));
        assertThat(world.clients.mixedGroups()).isZero();

        world.beat(odd, "odd", 0, false, subscribing("g", "t", "y", 1));
        world.beat(world.connect(), "c", 0, false, subscribing("g", "t", "x", 1));
        assertThat(world.clients.mixedGroups()).isOne();
        world.beat(odd, "odd", 0, false, subscribing("g", "t", "x", 2));
        assertThat(world.clients.mixedGroups()).as("it has come round").isZero();

        world.beat(odd, "odd", 0, false, subscribing("g", "t", "y", 3));
        assertThat(world.clients.mixedGroups()).isOne();
        world.close(odd);
        assertThat(world.clients.mixedGroups()).as("it has left").isZero();
    }

    @Test
    void theOthersAreToldWhenAMembersTopicsChangeButNotForItsTags() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, subscribing("g", "t", "x", 1));
        world.beat(second, "b", 0, false, subscribing("g", "t", "x", 1));
        world.pass(WINDOW.multipliedBy(2));
        int before = world.timesTold(first);

        world.beat(second, "b", 0, false, subscribing("g", "t", "y", 2));
        world.pass(WINDOW);
        assertThat(world.timesTold(first)).isEqualTo(before);
        world.beat(second, "b", 0, false, subscribing("g", "u", "x", 3));
        world.pass(WINDOW);
        assertThat(world.timesTold(first)).isEqualTo(before + 1);
    }

    @Test
    void whatTheClientsOfOneHostSayIsBoundedInAll() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "there", "g");
        int came = 0;
        RequestFailed refused = null;
        while (refused == null) {
            try {
                world.clients.heartbeat(wordy("c" + came), came % 2 == 0 ? first : second, ClientWorld.HEARTBEAT);
                came++;
            } catch (RequestFailed failure) {
                refused = failure;
            }
        }

        assertThat(came).isBetween(10, 20);
        assertThat(refused)
                .hasMessageStartingWith(
                        "heartbeat of client[c" + came + "] refused: its 2000 producer and 0 consumer groups")
                .hasMessageContaining("clients on 10.0.0.9 have ")
                .hasMessageEndingWith("name fewer groups and topics, or give the broker more PHAROS_HEAP");
        assertThat(world.clients.size()).isEqualTo(came + 1);
        assertThat(world.beat(first, "there", "h"))
                .as("a little more is no matter")
                .isFalse();
        assertThat(world.clients.heartbeat(wordy("c0"), first, ClientWorld.HEARTBEAT))
                .isFalse();

        world.close(second);
        world.clients.heartbeat(wordy("again"), first, ClientWorld.HEARTBEAT);
        assertThat(world.clients.producers().of("again0")).hasSize(1);
    }

    /** It names 2,000 producer groups, as many as it may, with long names. */
    private static HeartBeatBody wordy(String clientId) {
        SortedSet<String> groups = new TreeSet<>();
        for (int i = 0; i < HeartBeatBody.MOST_GROUPS; i++) {
            groups.add(i == 0 ? clientId + i : clientId + "x".repeat(500) + i);
        }
        return new HeartBeatBody(clientId, groups, new TreeMap<>(), 0, false);
    }

    @Test
    void locksAreReleasedOnDisconnectWhereThatIsConfigured() {
        ClientWorld world = new ClientWorld(ClientSettings.DEFAULT, true);
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", "g");
        world.beat(second, "b", "g");
        assertThat(world.lock(first, "a", "g", 0, 1, 2)).isEqualTo(3);
        assertThat(world.lock(second, "b", "g", 0, 1, 2, 3)).isOne();

        world.close(first);

        assertThat(world.lock(second, "b", "g", 0, 1, 2, 3)).isEqualTo(4);
        world.clients.unregister("b", null, "g", second);
        assertThat(world.locks.size()).isZero();
    }

    @Test
    void whoIsThereOverANewConnectionKeepsWhatHeLockedOverTheOldOne() {
        FakeConnection old = world.connect();
        FakeConnection young = world.connect();
        FakeConnection other = world.connect();
        world.beat(old, "a", "g");
        world.beat(other, "b", "g");
        assertThat(world.lock(old, "a", "g", 0, 1)).isEqualTo(2);
        world.beat(young, "a", "g");

        world.close(old);
        assertThat(world.lock(other, "b", "g", 0, 1)).isZero();

        world.close(young);
        world.pass(Duration.ofSeconds(35));
        assertThat(world.lock(other, "b", "g", 0, 1)).isEqualTo(2);
        assertThat(world.locks.size()).isEqualTo(2);
    }

    @Test
    void anIdOnTwoLivingConnectionsIsFoundAndAReconnectionIsNot() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", "g");
        world.answer(first);
        world.pass(Duration.ofSeconds(1));
        world.beat(second, "a", "g");
        world.pass(Duration.ofSeconds(2));
        assertThat(world.happened)
                .as("nothing was heard over the first one")
                .containsExactly("joined g a", "joined g a");

        world.answer(first);
        world.pass(Duration.ofSeconds(2));

        assertThat(world.happened).containsOnlyOnce("duplicate a 1 2");
        assertThat(world.clients.duplicates()).isOne();
        assertThat(world.clients.findings(world.groupOf("g")))
                .singleElement()
                .asString()
                .contains("client id[a] is used by", "instanceName");
        assertThat(world.ids("g")).as("it is given queues once").containsExactly("a");
        world.close(first);
        assertThat(world.clients.duplicates()).isZero();
    }

    @Test
    void anIdThatTwoProducersUseIsFoundAndThatOfConsumersThatOnlySendBackIsNot() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        for (String group : List.of("CLIENT_INNER_PRODUCER", "p")) {
            assertThat(world.clients.duplicates()).isZero();
            HeartBeatBody beat = new HeartBeatBody("a", new TreeSet<>(List.of(group)), new TreeMap<>(), 0, false);
            world.clients.heartbeat(beat, first, ClientWorld.HEARTBEAT);
            world.clients.heartbeat(beat, second, ClientWorld.HEARTBEAT);
            world.pass(Duration.ofSeconds(1));
            first.hear();
            world.pass(Duration.ofSeconds(1));
        }

        assertThat(world.happened).containsExactly("duplicate a 1 2");
        assertThat(world.clients.duplicates()).isOne();
        assertThat(world.clients.producerFindings("p"))
                .singleElement()
                .asString()
                .contains("client id[a] is used by", "replies", "instanceName");
        assertThat(world.clients.producerFindings("q")).isEmpty();
        world.close(second);
        assertThat(world.clients.duplicates()).isZero();
    }

    @Test
    void membersOfBroadcastsMayShareAnIdAsThoseOfOneHostDoByDefault() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, ClientWorld.broadcast("all"));
        world.beat(second, "a", 0, false, ClientWorld.broadcast("all"));
        world.pass(Duration.ofSeconds(1));
        first.hear();
        world.pass(Duration.ofSeconds(1));
        assertThat(world.clients.duplicates()).isZero();

        world.beat(first, "a", "g");
        world.beat(second, "a", "g");
        world.pass(Duration.ofSeconds(1));
        assertThat(world.clients.duplicates())
                .as("these are given queues by it")
                .isOne();
    }

    @Test
    void twoThatUseOneIdAreFoundAlsoWhenAThirdBetweenThemHasLeft() {
        List<FakeConnection> three = List.of(world.connect(), world.connect(), world.connect());
        three.forEach(connection -> world.beat(connection, "a", "g"));
        world.close(three.get(1));

        world.pass(Duration.ofSeconds(1));
        world.answer(three.get(0));
        world.pass(Duration.ofSeconds(1));

        assertThat(world.clients.duplicates()).isOne();
    }

    @Test
    void aConnectionSpeaksForABoundedNumberOfClients() {
        FakeConnection connection = world.connect();
        for (int i = 0; i < 1_000; i++) {
            world.beat(connection, "c" + i, "g");
        }
        assertThatThrownBy(() -> world.beat(connection, "one too many", "g"))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("1000 clients");
        world.close(connection);
        assertThat(world.clients.size()).isZero();
        assertThat(world.clients.groups()).isEmpty();
    }
}
