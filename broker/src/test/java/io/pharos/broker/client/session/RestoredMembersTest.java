package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.store.QueueName;
import io.pharos.testkit.LogLines;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a restarted broker whose consumers reconnect one after the other. */
class RestoredMembersTest {
    private static final Subscription ALL = Subscription.toTags("t", "*", 1);

    private final ClientWorld world = new ClientWorld();

    private static Away away(String id, int queue) {
        return new Away(id, ClientWorld.member("g", ALL), Set.of(new QueueName("t", queue)));
    }

    private List<String> listed() {
        ByteBuffer body = Objects.requireNonNull(world.clients.idList("g", null), "no members");
        return GetConsumerListByGroup.Answer.decode(body).clientIds();
    }

    @Test
    void restoredMemberIsListedUntilItRegistersOrTimesOut() {
        world.clients.expect(List.of(away("a", 0), away("b", 1), away("dead", 2)));
        FakeConnection a = world.connect();
        world.beat(a, "a", "g");
        assertThat(listed()).containsExactly("a", "b", "dead");
        world.advance(Duration.ofSeconds(1));
        assertThat(world.notified)
                .as("a restored member's return causes no notification")
                .isEmpty();
        assertThat(world.clients.members(Map.of()))
                .as("a second end, soon after the first, must not lose them")
                .extracting(Away::clientId)
                .containsExactlyInAnyOrder("a", "b", "dead");
        world.clients.asked("g", "t", 1, world.connect().id());
        world.advance(Duration.ofSeconds(7));
        assertThat(listed()).as("the queue of one was not pulled").containsExactly("a", "b");
        assertThat(world.notified).as("the others take it over").containsKey(a.id());
        world.advance(Duration.ofSeconds(30));
        assertThat(listed()).as("one has never sent a heartbeat").containsExactly("a");
    }

    @Test
    void memberOfTheOtherRegionHasTimeToRefreshItsRouteAndSendAHeartbeat() {
        world.clients.masterService().start();
        world.clients
                .movingMembers()
                .expect(MemberLines.encode(away("a", 0)) + "\n" + MemberLines.encode(away("b", 1)));
        FakeConnection a = world.connect();

        for (int seconds = 0; seconds < 60; seconds += 4) {
            world.beat(a, "a", "g");
            world.advance(Duration.ofSeconds(4));
        }
        assertThat(listed()).containsExactly("a", "b");

        world.beat(a, "a", "g");
        world.advance(Duration.ofSeconds(7));
        assertThat(listed()).containsExactly("a");
    }

    @Test
    void pullsOfARegisteredClientDoNotKeepARestoredMember() {
        Set<QueueName> all = IntStream.range(0, 8)
                .mapToObj(queue -> new QueueName("t", queue))
                .collect(Collectors.toSet());
        world.clients.expect(List.of(new Away("before", ClientWorld.member("g", ALL), all)));
        FakeConnection again = world.connect();
        world.clients.asked("g", "t", 3, again.id());
        world.beat(again, "again", "g");
        for (int queue = 4; queue < 8; queue++) {
            world.clients.asked("g", "t", queue, again.id());
        }
        assertThat(listed()).containsExactly("again", "before");

        world.advance(Duration.ofSeconds(7));

        assertThat(listed()).as("half of the queues would not be consumed").containsExactly("again");
    }

    /** A slave knows no queues of its members, and misses those that unregister while it restarts. */
    @Test
    void newMasterRemovesAMemberThatLeftWhileItRestartedAsASlave() {
        Membership membership = ClientWorld.member("g", ALL);
        world.clients.expect(List.of(new Away("a", membership, Set.of()), new Away("gone", membership, Set.of())));
        world.advance(Duration.ofSeconds(10));
        assertThat(listed()).as("nobody pulls from a slave").containsExactly("a", "gone");

        world.clients.masterService().start();
        world.advance(Duration.ofSeconds(5));
        FakeConnection a = world.connect();
        world.clients.asked("g", "t", 2, a.id());
        world.advance(Duration.ofSeconds(3));
        assertThat(listed()).as("either of them may have pulled").containsExactly("a", "gone");

        world.beat(a, "a", "g");
        world.advance(Duration.ofSeconds(2));
        assertThat(listed()).containsExactly("a");
        assertThat(world.notified).containsKey(a.id());
    }

    @Test
    void memberThatUnregistersLeavesTheFileAtOnceAlsoDuringAStop(@TempDir Path folder) {
        Supplier<MembersFile> open = () -> new MembersFile(folder.resolve("members"), FileOps.system(), world.clock);
        open.get().noteLast(List.of(away("restored", 0), away("b", 1), away("c", 2)));
        MembersFile file = open.get();
        world.clients.expect(file.load());
        world.clients.onUnregistered((group, id) -> file.remove(group, id, world.scheduler));
        FakeConnection b = world.connect();
        world.beat(b, "b", "g");

        world.clients.unregister("restored", null, "g", world.connect());
        world.advance(Duration.ofMillis(100));
        assertThat(open.get().load()).extracting(Away::clientId).containsExactly("b", "c");

        file.noteLast(world.clients.members(Map.of()));
        world.clients.unregister("b", null, "g", b);
        file.flush();
        assertThat(open.get().load()).extracting(Away::clientId).containsExactly("c");
    }

    @Test
    void onlyAccessToTheRestoredMembersQueuesIsRecorded() {
        RestoredMembers restored = new RestoredMembers(world.clock);
        restored.expect(List.of(away("a", 0), away("b", 1)));
        for (int queue = 0; queue < 1_024; queue++) {
            restored.recordAccess("g", "t", queue, 1);
            restored.recordAccess("g", "other", queue, 1);
            restored.recordAccess("other", "t", queue, 1);
        }
        assertThat(restored.recordedAccesses()).isEqualTo(2);
    }

    @Test
    void restoredMemberThatPulledAndDisconnectedIsRemoved() {
        world.clients.expect(List.of(away("killed", 0), away("alive", 1)));
        FakeConnection killed = world.connect();
        world.clients.asked("g", "t", 0, killed.id());
        world.clients.asked("g", "t", 1, world.connect().id());
        world.close(killed);

        world.advance(Duration.ofSeconds(7));

        assertThat(listed()).containsExactly("alive");
    }

    @Test
    void memberThatRegistersOrUnregistersIsNoLongerExpected() {
        world.clients.expect(List.of(away("a", 0), away("b", 1)));
        FakeConnection a = world.connect();
        world.beat(a, "a", "g");
        world.clients.unregister("b", null, "g", world.connect());
        assertThat(listed()).containsExactly("a");
        world.close(a);
        assertThat(world.clients.idList("g", null)).isNull();
    }

    @Test
    void groupsWithoutNotificationsAreNotNotifiedOfATimeout() {
        Membership quiet = ClientWorld.member("quiet", ALL);
        world.clients.expect(List.of(new Away("b", quiet, Set.of()), new Away("c", quiet, Set.of())));
        world.beat(world.connect(), "a", "quiet");
        world.clients.unregister("b", null, "quiet", world.connect());
        world.advance(Duration.ofSeconds(36));
        assertThat(world.clients.members(Map.of())).extracting(Away::clientId).containsExactly("a");
        assertThat(world.notified).isEmpty();
    }

    @Test
    void pullsOfRestoredMembersUseTheirCommonSubscription() {
        Membership newer = ClientWorld.member("g", Subscription.toTags("t", "*", 3));
        Membership other = ClientWorld.member("mixed", ALL);
        Membership picky = ClientWorld.member("mixed", Subscription.toTags("t", "x", 2));
        world.clients.expect(List.of(
                away("a", 0),
                new Away("b", newer, Set.of()),
                new Away("c", other, Set.of()),
                new Away("d", picky, Set.of())));
        assertThat(Objects.requireNonNull(world.clients.expected("g", "t")).version())
                .isEqualTo(3);
        assertThat(world.clients.expected("g", "else")).isNull();
        assertThat(world.clients.expected("mixed", "t"))
                .as("they want different things")
                .isNull();
        world.advance(Duration.ofSeconds(36));
        assertThat(world.clients.expected("g", "t")).isNull();
    }

    @Test
    void membersAreRestoredUnlessTheDowntimeWasLong(@TempDir Path folder) {
        FakeConnection a = world.connect();
        world.beat(a, "a", "g");
        Set<QueueName> queues = Set.of(new QueueName("t", 0), new QueueName("t", 3));
        List<Away> members = world.clients.members(Map.of("g", Map.of(a.id(), queues)));
        assertThat(members).containsExactly(new Away("a", ClientWorld.member("g", ALL), queues));

        MembersFile file = new MembersFile(folder.resolve("members"), FileOps.system(), world.clock);
        assertThat(file.load()).isEmpty();
        file.noteLast(members);
        assertThat(file.load()).isEqualTo(members);
        world.advance(Duration.ofMinutes(6));
        assertThat(file.load()).isEmpty();
    }

    @Test
    void fileStaysFreshAndIsFinalAtShutdown(@TempDir Path folder) {
        MembersFile file = new MembersFile(folder.resolve("members"), FileOps.system(), world.clock);
        List<Away> one = List.of(away("a", 0));
        List<Away> both = List.of(away("a", 0), away("b", 1));
        file.note(() -> one);
        file.note(() -> both);
        assertThat(file.load()).isEqualTo(both);
        for (int minute = 0; minute < 6; minute++) {
            world.advance(Duration.ofMinutes(1));
            file.note(() -> both);
        }
        assertThat(file.load()).as("nothing has changed for a long time").isEqualTo(both);
        file.noteLast(both);
        file.note(List::of);
        assertThat(file.load()).as("they leave because the broker stops").isEqualTo(both);
    }

    /** A member with long strings, which are six times as large in JSON. */
    private static Away largeMember(String id, int topics) {
        String text = "\u0001".repeat(16_000);
        Subscription[] subscriptions = IntStream.range(0, topics)
                .mapToObj(i -> new Subscription("t" + i, text, new TreeSet<>(), List.of(), 1, "TAG", false))
                .toArray(Subscription[]::new);
        return new Away(id, ClientWorld.member("g", subscriptions), Set.of());
    }

    @Test
    void membersThatAreTooLargeAreNotPersisted(@TempDir Path folder) {
        MembersFile file = new MembersFile(folder.resolve("members"), FileOps.system(), world.clock);
        try (LogLines lines = new LogLines(MembersFile.class.getName())) {
            file.note(() -> List.of(away("a", 0), largeMember("b", 10), away("c", 1)));
            assertThat(file.load()).containsExactly(away("a", 0), away("c", 1));

            List<Away> many = IntStream.range(0, 200)
                    .mapToObj(i -> largeMember("c" + i, 1))
                    .toList();
            file.noteLast(many);
            assertThat(file.load()).as("8 MiB of 96,000 bytes each").isEqualTo(many.subList(0, 88));
            assertThat(lines.of("consumers not persisted for the next startup"))
                    .singleElement()
                    .asString()
                    .endsWith("members=[1]");
        }
    }
}
