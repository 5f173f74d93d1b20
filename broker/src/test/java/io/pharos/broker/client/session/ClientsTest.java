package io.pharos.broker.client.session;

import static io.pharos.broker.client.session.ClientWorld.member;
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

/** Tests joins, leaves and rebalance notifications. */
class ClientsTest {
    private static final Duration WINDOW = ClientSettings.DEFAULT.window();

    private final ClientWorld world = new ClientWorld();

    private static Membership subscribing(String group, String topic, String expression, long version) {
        return member(group, Subscription.toTags(topic, expression, version));
    }

    @Test
    void memberLeavesOnceDespiteRepeatedEvents() {
        FakeConnection connection = world.connect();
        world.beat(connection, "a", "g");

        world.clients.unregister("a", null, "g", connection);
        world.clients.unregister("a", null, "g", connection);
        world.close(connection);
        world.clients.closed(connection);

        assertThat(world.events).containsExactly("joined g a", "left g a UNREGISTERED");
        assertThat(world.clients.group("g")).isNull();
        assertThat(world.clients.size()).isZero();
    }

    @Test
    void everyKindOfLeaveNotifiesTheOthersAtOnce() {
        FakeConnection witness = world.connect();
        world.beat(witness, "witness", "g");
        FakeConnection unregistering = world.connect();
        FakeConnection closing = world.connect();
        FakeConnection dropping = world.connect();
        world.beat(unregistering, "u", "g");
        world.beat(closing, "c", "g");
        world.beat(dropping, "d", "g");
        List<Runnable> leaves = List.of(
                () -> world.clients.unregister("u", null, "g", unregistering),
                () -> world.close(closing),
                () -> world.beat(dropping, "d", "other"));

        for (Runnable leave : leaves) {
            world.advance(WINDOW.multipliedBy(2));
            int before = world.timesNotified(witness);
            leave.run();
            assertThat(world.timesNotified(witness)).isEqualTo(before + 1);
        }
        assertThat(world.events).contains("left g u UNREGISTERED", "left g c DISCONNECTED", "left g d DROPPED");
        assertThat(world.ids("g")).containsExactly("witness");
    }

    @Test
    void expiredHeartbeatNotifiesTheOthersAtOnceDespiteALiveConnection() {
        FakeConnection witness = world.connect();
        FakeConnection mute = world.connect();
        world.beat(witness, "witness", "g");
        world.beat(mute, "mute", "g");
        Duration beforeExpiry = ClientSettings.DEFAULT.expiry().minusSeconds(1);
        for (int second = 0; second < beforeExpiry.toSeconds(); second++) {
            world.advance(Duration.ofSeconds(1));
            world.beat(witness, "witness", "g");
            mute.markRead();
        }
        int before = world.timesNotified(witness);
        assertThat(world.ids("g")).containsExactly("mute", "witness");

        world.advance(Duration.ofSeconds(2));

        assertThat(world.events).endsWith("left g mute EXPIRED");
        assertThat(world.timesNotified(witness)).isEqualTo(before + 1);
    }

    @Test
    void producersLeaveByUnregisteringOrDisconnecting() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        for (FakeConnection connection : List.of(first, second)) {
            TreeSet<String> groups = new TreeSet<>(List.of("p", "q"));
            HeartBeatBody heartbeat = new HeartBeatBody("c" + connection.id(), groups, new TreeMap<>(), 0, false);
            world.clients.heartbeat(heartbeat, connection, ClientWorld.HEARTBEAT);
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
    void forcedRebalanceNotifiesTheMembers() {
        FakeConnection member = world.connect();
        FakeConnection quiet = world.connect();
        world.beat(member, "a", "g");
        world.beat(quiet, "b", "quiet");
        world.advance(WINDOW.multipliedBy(2));
        int before = world.timesNotified(member);
        world.clients.rouse("g");
        world.clients.rouse("quiet");
        world.clients.rouse("none");
        world.advance(WINDOW.multipliedBy(2));
        assertThat(world.timesNotified(member)).isEqualTo(before + 1);
        assertThat(world.timesNotified(quiet)).isZero();
    }

    @Test
    void lateEventsOnAnOldConnectionDoNotAffectTheNewOne() {
        FakeConnection old = world.connect();
        FakeConnection newer = world.connect();
        world.beat(old, "a", "g");
        world.beat(newer, "a", "g");
        assertThat(world.lock(newer, "a", "g", 1, 2)).isEqualTo(2);

        world.clients.unregister("a", null, "g", old);
        world.close(old);
        world.beat(old, "a", "g");

        assertThat(world.ids("g")).containsExactly("a");
        assertThat(world.clients.member("g", newer.id())).isNotNull();
        assertThat(world.clients.member("g", old.id())).isNull();
        assertThat(world.lock(world.connect(), "b", "g", 1, 2)).isZero();
        assertThat(world.clients.size()).isOne();
    }

    @Test
    void reconnectNotifiesOnlyTheClientItself() {
        FakeConnection witness = world.connect();
        FakeConnection old = world.connect();
        world.beat(witness, "witness", "g");
        world.beat(old, "a", "g");
        world.advance(WINDOW.multipliedBy(2));
        int before = world.timesNotified(witness);

        FakeConnection newer = world.connect();
        world.beat(newer, "a", "g");
        world.close(old);
        world.advance(WINDOW.multipliedBy(2));

        assertThat(world.timesNotified(witness)).isEqualTo(before);
        assertThat(world.timesNotified(newer))
                .as("notifications on the old connection may be lost")
                .isOne();
        assertThat(world.ids("g")).containsExactly("a", "witness");
    }

    /** Further members make it a large group, whose changes are notified together. */
    private void fill(String group) {
        for (int i = 0; i < RebalanceNotifier.SMALL_GROUP; i++) {
            world.beat(world.connect(), group + "-" + i, group);
        }
        world.advance(WINDOW.multipliedBy(2));
    }

    @Test
    void burstOfJoinsCausesOneNotificationSoonAfterTheLast() {
        fill("g");
        List<FakeConnection> connections = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            world.advance(Duration.ofMillis(15));
            connections.add(world.connect());
            world.beat(connections.get(i), "c" + i, "g");
        }
        long last = world.clock.monotonicNanos() / 1_000_000;
        world.advance(Duration.ofSeconds(1));

        for (FakeConnection connection : connections) {
            assertThat(world.notified.get(connection.id())).containsExactly(last + 20);
        }
    }

    @Test
    void continuousJoinsCauseOneNotificationPerWindowAndAFinalOne() {
        for (int gapMillis : List.of(5, 50, 130)) {
            FakeConnection witness = world.connect();
            String group = "g" + gapMillis;
            fill(group);
            world.beat(witness, "witness", group);
            long start = world.clock.monotonicNanos() / 1_000_000;
            for (int i = 0; i < 200; i++) {
                world.beat(world.connect(), "c" + i, group);
                world.advance(Duration.ofMillis(gapMillis));
            }
            long last = world.clock.monotonicNanos() / 1_000_000 - gapMillis;
            world.advance(Duration.ofSeconds(1));

            List<Long> times = world.notified.getOrDefault(witness.id(), List.of());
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
    void burstOfLeavesIsNotifiedAtOnceAndAfterTheLast() {
        fill("g");
        FakeConnection witness = world.connect();
        world.beat(witness, "witness", "g");
        List<FakeConnection> ending = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            ending.add(world.connect());
            world.beat(ending.get(i), "c" + i, "g");
        }
        world.advance(Duration.ofSeconds(1));
        world.notified.clear();

        long first = world.clock.monotonicNanos() / 1_000_000;
        for (FakeConnection connection : ending) {
            world.close(connection);
            world.advance(Duration.ofMillis(1));
        }
        world.advance(Duration.ofSeconds(1));

        assertThat(world.notified.get(witness.id())).containsExactly(first, first + 9 + 20);
    }

    @Test
    void broadcastMembersAndGroupsWithoutNotificationsAreNotNotified() {
        Membership broadcast = new Membership("all", "CONSUME_PASSIVELY", "BROADCASTING", null, false, new TreeMap<>());
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, broadcast, member("quiet"));
        world.beat(second, "b", 0, false, broadcast, member("quiet"));
        world.close(second);
        world.advance(WINDOW);

        assertThat(world.notified).isEmpty();
    }

    @Test
    void shortHeartbeatKeepsTheKnownSubscriptions() {
        FakeConnection connection = world.connect();
        assertThat(world.beat(connection, "a", 77, false, subscribing("g", "t", "x", 1)))
                .isFalse();
        assertThat(world.beat(connection, "a", 77, true, member("g"))).isFalse();

        assertThat(world.events).containsExactly("joined g a");
        assertThat(world.groupOf("g").subscriptions()).containsOnlyKeys("t");
    }

    @Test
    void shortHeartbeatOfANewMemberRegistersItAndRequestsAFullOne() {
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
    void membersKeepTheirOwnSubscriptionsAndDifferencesAreReportedOnce() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, subscribing("g", "t", "x", 1));
        for (int version = 1; version < 4; version++) {
            world.beat(second, "b", 0, false, subscribing("g", "t", "y", version));
            world.beat(first, "a", 0, false, subscribing("g", "t", "x", version));
        }

        assertThat(world.events).containsExactly("joined g a", "joined g b", "differs g b a");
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
    void changedTopicsNotifyTheOthersButChangedTagsDoNot() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, subscribing("g", "t", "x", 1));
        world.beat(second, "b", 0, false, subscribing("g", "t", "x", 1));
        world.advance(WINDOW.multipliedBy(2));
        int before = world.timesNotified(first);

        world.beat(second, "b", 0, false, subscribing("g", "t", "y", 2));
        world.advance(WINDOW);
        assertThat(world.timesNotified(first)).isEqualTo(before);
        world.beat(second, "b", 0, false, subscribing("g", "u", "x", 3));
        world.advance(WINDOW);
        assertThat(world.timesNotified(first)).isEqualTo(before + 1);
    }

    @Test
    void heartbeatDataOfOneHostIsLimited() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "there", "g");
        int accepted = 0;
        RequestFailed refused = null;
        while (refused == null) {
            try {
                world.clients.heartbeat(
                        largeHeartbeat("c" + accepted), accepted % 2 == 0 ? first : second, ClientWorld.HEARTBEAT);
                accepted++;
            } catch (RequestFailed failure) {
                refused = failure;
            }
        }

        assertThat(accepted).isBetween(10, 20);
        assertThat(refused)
                .hasMessageStartingWith(
                        "heartbeat of client[c" + accepted + "] refused: its 2000 producer and 0 consumer groups")
                .hasMessageContaining("clients on 10.0.0.9 have ")
                .hasMessageEndingWith("name fewer groups and topics, or give the broker more PHAROS_HEAP");
        assertThat(world.clients.size()).isEqualTo(accepted + 1);
        assertThat(world.beat(first, "there", "h"))
                .as("a little more is no matter")
                .isFalse();
        assertThat(world.clients.heartbeat(largeHeartbeat("c0"), first, ClientWorld.HEARTBEAT))
                .isFalse();

        world.close(second);
        world.clients.heartbeat(largeHeartbeat("again"), first, ClientWorld.HEARTBEAT);
        assertThat(world.clients.producers().of("again0")).hasSize(1);
    }

    /** A heartbeat with the maximum of 2,000 producer groups, with long names. */
    private static HeartBeatBody largeHeartbeat(String clientId) {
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
    void reconnectedClientKeepsTheLocksOfItsOldConnection() {
        FakeConnection old = world.connect();
        FakeConnection newer = world.connect();
        FakeConnection other = world.connect();
        world.beat(old, "a", "g");
        world.beat(other, "b", "g");
        assertThat(world.lock(old, "a", "g", 0, 1)).isEqualTo(2);
        world.beat(newer, "a", "g");

        world.close(old);
        assertThat(world.lock(other, "b", "g", 0, 1)).isZero();

        world.close(newer);
        world.advance(Duration.ofSeconds(35));
        assertThat(world.lock(other, "b", "g", 0, 1)).isEqualTo(2);
        assertThat(world.locks.size()).isEqualTo(2);
    }

    @Test
    void duplicateIdIsDetectedButAReconnectIsNot() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", "g");
        world.respond(first);
        world.advance(Duration.ofSeconds(1));
        world.beat(second, "a", "g");
        world.advance(Duration.ofSeconds(2));
        assertThat(world.events)
                .as("nothing was received on the first one")
                .containsExactly("joined g a", "joined g a");

        world.respond(first);
        world.advance(Duration.ofSeconds(2));

        assertThat(world.events).containsOnlyOnce("duplicate a 1 2");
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
    void duplicateProducerIdIsDetectedExceptForInnerProducers() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        for (String group : List.of("CLIENT_INNER_PRODUCER", "p")) {
            assertThat(world.clients.duplicates()).isZero();
            HeartBeatBody heartbeat = new HeartBeatBody("a", new TreeSet<>(List.of(group)), new TreeMap<>(), 0, false);
            world.clients.heartbeat(heartbeat, first, ClientWorld.HEARTBEAT);
            world.clients.heartbeat(heartbeat, second, ClientWorld.HEARTBEAT);
            world.advance(Duration.ofSeconds(1));
            first.markRead();
            world.advance(Duration.ofSeconds(1));
        }

        assertThat(world.events).containsExactly("duplicate a 1 2");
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
    void broadcastMembersMayShareAnId() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        world.beat(first, "a", 0, false, ClientWorld.broadcast("all"));
        world.beat(second, "a", 0, false, ClientWorld.broadcast("all"));
        world.advance(Duration.ofSeconds(1));
        first.markRead();
        world.advance(Duration.ofSeconds(1));
        assertThat(world.clients.duplicates()).isZero();

        world.beat(first, "a", "g");
        world.beat(second, "a", "g");
        world.advance(Duration.ofSeconds(1));
        assertThat(world.clients.duplicates())
                .as("these are given queues by it")
                .isOne();
    }

    @Test
    void duplicateIsDetectedAfterAThirdClientBetweenThemHasLeft() {
        List<FakeConnection> three = List.of(world.connect(), world.connect(), world.connect());
        three.forEach(connection -> world.beat(connection, "a", "g"));
        world.close(three.get(1));

        world.advance(Duration.ofSeconds(1));
        world.respond(three.get(0));
        world.advance(Duration.ofSeconds(1));

        assertThat(world.clients.duplicates()).isOne();
    }

    @Test
    void clientsPerConnectionAreLimited() {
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
