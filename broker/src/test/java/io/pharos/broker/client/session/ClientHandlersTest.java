package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QuerySubscriptionByConsumer;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests client requests through a dispatcher. Work that would block on disk I/O waits until the test runs it. */
class ClientHandlersTest {
    private final Set<String> existing = new TreeSet<>(Set.of("g"));
    private final List<Runnable> admin = new ArrayList<>();
    private ClientWorld world = new ClientWorld();
    private StuckQueues stuck = stuck();
    private RequestDispatcher dispatcher = dispatcher();

    private StuckQueues stuck() {
        StuckQueues.Rules rules = new StuckQueues.Rules(topic -> 1, (group, topic) -> null);
        return new StuckQueues(
                world.clients, 1_000, Duration.ofSeconds(60), rules, world.clock, MemoryAccount.unlimited());
    }

    private RequestDispatcher dispatcher() {
        RequestTable.Builder table = RequestTable.builder();
        new ClientHandlers(world.clients, world.locks, new Groups(), stuck, connection -> false)
                .enter(table, admin::add, new SqlFilters(admin::add, world.clock), world.clock);
        return new RequestDispatcher(
                table.build(), new LogLimiter(world.clock, "requests", Duration.ofSeconds(10), 20));
    }

    /** Restarts with settings that reject some clients. */
    private void refuse(boolean duplicates, boolean differences) {
        ClientSettings usual = ClientSettings.DEFAULT;
        world = new ClientWorld(new ClientSettings(
                usual.probeAfter(),
                usual.lostAfter(),
                usual.expiry(),
                usual.lossWithin(),
                usual.window(),
                usual.manySilent(),
                duplicates,
                differences,
                usual.mostBytes()));
        stuck = stuck();
        dispatcher = dispatcher();
    }

    /** Group names that start with {@code x} are invalid; those that start with {@code -} may not be created. */
    private final class Groups implements HeartbeatGroups {
        @Override
        public CompletionStage<?> create(Collection<Membership> consumers, String peer) {
            List<String> missing = consumers.stream()
                    .map(Membership::group)
                    .filter(group -> !existing.contains(group))
                    .toList();
            return missing.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.runAsync(() -> existing.addAll(missing), admin::add);
        }

        @Override
        public boolean isAllowed(String group) {
            if (group.startsWith("x")) {
                throw new RequestFailed(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "no name: " + group);
            }
            return !group.startsWith("-");
        }
    }

    private CompletableFuture<Reply> dispatch(FakeConnection from, Request request) {
        from.markRead();
        return dispatcher
                .dispatch(from, Command.request(request.spec().code(), 1, request.toExt(), request.body()))
                .toCompletableFuture();
    }

    private Reply call(FakeConnection from, Request request) {
        CompletableFuture<Reply> response = dispatch(from, request);
        runAdmin();
        return completed(response);
    }

    private void runAdmin() {
        List<Runnable> waiting = List.copyOf(admin);
        admin.clear();
        waiting.forEach(Runnable::run);
    }

    private static Reply completed(CompletableFuture<Reply> response) {
        assertThat(response).isCompleted();
        return response.join();
    }

    private static HeartBeat beat(String clientId, int fingerprint, boolean isShort, String... groups) {
        SortedMap<String, Membership> memberships = new TreeMap<>();
        for (String group : groups) {
            memberships.put(
                    group,
                    isShort ? ClientWorld.member(group) : ClientWorld.member(group, Subscription.toTags("t", "a", 1)));
        }
        return HeartBeat.of(new HeartBeatBody(clientId, new TreeSet<>(Set.of("p")), memberships, fingerprint, isShort));
    }

    private static String change(Reply response) {
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        assertThat(response.ext().get("IS_SUPPORT_HEART_BEAT_V2")).isEqualTo("true");
        return String.valueOf(response.ext().get("IS_SUB_CHANGE"));
    }

    @Test
    void bothHeartbeatVersionsGetTheResponsesThatClientsExpect() {
        FakeConnection connection = world.connect();
        assertThat(change(call(connection, beat("a", 0, false, "g")))).isEqualTo("true");
        assertThat(change(call(connection, beat("a", 7, true, "g")))).isEqualTo("true");
        assertThat(change(call(connection, beat("a", 7, false, "g")))).isEqualTo("false");
        assertThat(change(call(connection, beat("a", 7, true, "g")))).isEqualTo("false");
    }

    @Test
    void shortHeartbeatOnANewConnectionGetsThePreviousSubscriptions() {
        FakeConnection old = world.connect();
        FakeConnection newer = world.connect();
        call(old, beat("a", 7, false, "g"));
        world.close(old);

        for (int i = 0; i < 2; i++) {
            assertThat(change(call(newer, beat("a", 7, true, "g"))))
                    .as("they may have a newer version, until the client sends them")
                    .isEqualTo("true");
            assertThat(world.memberOn(newer, "g").complete()).isTrue();
            assertThat(world.memberOn(newer, "g").subscribed("t").known()).isTrue();
        }
        assertThat(change(call(newer, beat("a", 7, false, "g")))).isEqualTo("false");
        assertThat(change(call(newer, beat("a", 7, true, "g")))).isEqualTo("false");
        assertThat(change(call(newer, beat("a", 8, true, "g"))))
                .as("they have changed")
                .isEqualTo("true");
    }

    @Test
    void knownClientDoesNotGetTheSubscriptionsOfAnotherWithItsId() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        call(second, beat("a", 0, false));
        call(first, beat("a", 7, false, "g"));

        assertThat(change(call(second, beat("a", 7, true, "g")))).isEqualTo("true");

        assertThat(world.memberOn(second, "g").complete()).isFalse();
    }

    @Test
    void clientIsRegisteredBeforeItsNewGroupIsPersistedButRespondedToAfter() {
        FakeConnection connection = world.connect();

        CompletableFuture<Reply> response = dispatch(connection, beat("a", 0, false, "new"));
        assertThat(world.ids("new")).containsExactly("a");
        assertThat(response).isNotDone();
        assertThat(call(connection, new UnregisterClient("a", null, "new")).code())
                .isZero();

        assertThat(response).isCompleted();
        assertThat(existing).contains("new");
        assertThat(world.ids("new")).as("its last request wins").isEmpty();
    }

    @Test
    void forbiddenGroupsAreSkippedAndIllegalNamesReported() {
        FakeConnection connection = world.connect();
        assertThat(call(connection, beat("a", 0, false, "g", "-closed")).code()).isZero();
        assertThat(world.clients.groups()).containsOnlyKeys("g");

        Reply partial = call(connection, beat("a", 0, false, "g", "x/.."));
        assertThat(partial.code()).isZero();
        assertThat(partial.remark()).contains("x/..");
        assertThat(world.clients.groups()).containsOnlyKeys("g");
    }

    @Test
    void differingSubscriptionIsRejectedIfIdenticalOnesAreRequired() {
        refuse(false, true);
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        Membership other = ClientWorld.member("g", Subscription.toTags("t", "b", 1));
        TreeMap<String, Membership> groups = new TreeMap<>(Map.of(other.group(), other));
        assertThat(call(first, beat("a", 0, false, "g")).code()).isZero();

        Reply refused = call(second, HeartBeat.of(new HeartBeatBody("b", new TreeSet<>(), groups, 0, false)));

        assertThat(refused.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(refused.remark())
                .contains("group[g]", "topic[t] as [b] against [a]", "all members of a group must subscribe alike");
        assertThat(world.ids("g")).containsExactly("a");
        FakeConnection producing = world.connect();
        call(producing, beat("c", 0, false));
        for (int i = 0; i < 5; i++) {
            call(first, beat("a", 0, false, "g"));
            call(producing, HeartBeat.of(new HeartBeatBody("c", new TreeSet<>(Set.of("p")), groups, 0, false)));
            world.advance(Duration.ofSeconds(30));
        }
        assertThat(producing.isOpen()).as("it produces still").isTrue();
        groups.put("k", ClientWorld.member("k", Subscription.toTags("t", "b", 1)));
        assertThat(call(producing, HeartBeat.of(new HeartBeatBody("c", new TreeSet<>(), groups, 0, false)))
                        .remark())
                .contains("group[g]");
        assertThat(world.ids("k")).as("its other group").containsExactly("c");
        groups.remove("k");
        assertThat(call(first, HeartBeat.of(new HeartBeatBody("a", new TreeSet<>(), groups, 0, false)))
                        .code())
                .as("a sole member may change its subscription")
                .isZero();
    }

    @Test
    void duplicateIdIsRejectedWhileTheFirstClientIsAlive() {
        refuse(true, false);
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        call(first, beat("a", 0, false, "g"));
        assertThat(call(first, beat("a", 0, false, "g")).code()).isZero();

        CompletableFuture<Reply> response = dispatch(second, beat("a", 0, false, "g"));
        assertThat(response).isNotDone();
        first.calls.get(0).complete(Command.response(1, Reply.failed(1, "not in this consumer")));
        assertThat(completed(response).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(completed(response).remark()).contains("client id [a] is in use by " + first.peer(), "instanceName");
        assertThat(world.clients.member("g", second.id())).isNull();
        MessageQueue queue = new MessageQueue("t", "b", 0);
        assertThat(lock(first, "a")).containsExactly(queue);
        for (boolean unlock : new boolean[] {false, true}) {
            Reply refused = call(second, new LockQueues(unlock, "g", "a", new TreeSet<>(Set.of(queue)), false));
            assertThat(refused.remark()).contains("client id [a] is in use by " + first.peer());
        }
        world.close(second);
        assertThat(lock(world.connect(), "b")).as("the first one's locks stay").isEmpty();

        second = world.connect();
        CompletableFuture<Reply> again = dispatch(second, beat("a", 0, false, "g"));
        first.calls.get(1).completeExceptionally(new TimeoutException());
        assertThat(completed(again).code()).isZero();
        assertThat(world.clients.member("g", second.id())).isNotNull();
        assertThat(lock(second, "a")).as("it was admitted").hasSize(1);
    }

    @Test
    void broadcastMembersMayShareAnIdEvenIfDuplicatesAreRefused() {
        refuse(true, false);
        for (int i = 0; i < 2; i++) {
            TreeMap<String, Membership> groups = new TreeMap<>(Map.of("g", ClientWorld.broadcast("g")));
            HeartBeatBody heartbeat = new HeartBeatBody("a", new TreeSet<>(), groups, 0, false);
            assertThat(call(world.connect(), HeartBeat.of(heartbeat)).code()).isZero();
        }
        assertThat(world.groupOf("g").members()).hasSize(2);
    }

    @Test
    void producerWithADuplicateIdIsRejectedOnlyAsAConsumer() {
        refuse(true, false);
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        call(first, beat("a", 0, false, "g"));
        assertThat(call(second, beat("a", 0, false)).code()).as("it produces").isZero();

        for (int i = 0; i < 5; i++) {
            CompletableFuture<Reply> response = dispatch(second, beat("a", 0, false, "g"));
            first.respond(Command.response(1, Reply.failed(1, "not in this consumer")));
            assertThat(completed(response).remark()).contains("client id [a] is in use by " + first.peer());
            call(first, beat("a", 0, false, "g"));
            world.advance(Duration.ofSeconds(30));
        }

        assertThat(world.clients.member("g", second.id())).isNull();
        assertThat(call(second, new LockQueues(true, "g", "a", new TreeSet<>(), false))
                        .remark())
                .contains("client id [a] is in use by " + first.peer());
        assertThat(second.isOpen()).as("it produces still").isTrue();
        assertThat(world.clients.producers().of("p")).hasSize(2);
        world.close(first);
        assertThat(call(second, beat("a", 0, false, "g")).code()).isZero();
        assertThat(lock(second, "a")).as("it was admitted").hasSize(1);
    }

    @Test
    void evictedClientIsNotRestoredIfAnotherHasItsId() {
        refuse(true, false);
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        call(first, beat("a", 0, false, "g"));
        world.advance(Duration.ofSeconds(1));
        world.respond(first);
        world.advance(Duration.ofSeconds(11));
        assertThat(call(second, beat("a", 0, false, "g")).code()).isZero();

        first.markRead();
        world.advance(Duration.ofSeconds(1));

        assertThat(world.clients.member("g", first.id())).isNull();
        CompletableFuture<Reply> response = dispatch(first, beat("a", 0, false, "g"));
        second.respond(Command.response(1, Reply.failed(1, "not in this consumer")));
        assertThat(completed(response).remark()).contains("client id [a] is in use by " + second.peer());
    }

    @Test
    void oneOfTwoAdmittedDuplicatesIsEvictedOnceBothAreSeenAlive() {
        refuse(true, false);
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        call(first, beat("a", 0, false, "g"));
        CompletableFuture<Reply> slow = dispatch(second, beat("a", 0, false, "g"));
        first.fail(new TimeoutException());
        assertThat(completed(slow).code()).isZero();

        for (int i = 0; i < 2; i++) {
            world.advance(Duration.ofSeconds(1));
            first.markRead();
        }
        world.advance(Duration.ofSeconds(1));

        assertThat(world.events).contains("duplicate a 1 2");
        assertThat(world.clients.member("g", first.id())).isNull();
        assertThat(world.clients.member("g", second.id())).isNotNull();
        CompletableFuture<Reply> response = dispatch(first, beat("a", 0, false, "g"));
        second.respond(Command.response(1, Reply.failed(1, "not in this consumer")));
        assertThat(completed(response).remark()).contains("client id [a] is in use by " + second.peer());
    }

    @Test
    void memberListHasEachIdOnceAndAnEmptyGroupIsAnError() {
        FakeConnection connection = world.connect();
        call(connection, beat("b", 0, false, "g"));
        call(world.connect(), beat("a", 0, false, "g"));
        call(world.connect(), beat("a", 0, false, "g"));

        Reply members = call(connection, new GetConsumerListByGroup("g"));
        assertThat(GetConsumerListByGroup.Answer.decode(members.body()).clientIds())
                .containsExactly("a", "b");
        assertThat(members.body().remaining()).as("it can be read again").isPositive();
        Reply noMembers = call(connection, new GetConsumerListByGroup("h"));
        assertThat(noMembers.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(noMembers.remark()).isEqualTo("no consumer for this group, h");
    }

    @Test
    void adminQueriesShowConnectionsAndFindings() {
        FakeConnection connection = world.connect();
        FakeConnection other = world.connect();
        call(connection, beat("a", 0, false, "g"));
        HeartBeatBody different = new HeartBeatBody(
                "b",
                new TreeSet<>(),
                new TreeMap<>(Map.of("g", ClientWorld.member("g", Subscription.toTags("t", "b", 2)))),
                0,
                false);
        call(other, HeartBeat.of(different));
        for (int i = 0; i < 5; i++) {
            stuck.look();
            world.clock.advance(stuck.period());
        }
        stuck.look();

        ConsumerConnections seen = ConsumerConnections.decode(
                call(connection, new GetConsumerConnectionList("g")).body());
        assertThat(seen.connections()).extracting("clientId").containsExactly("a", "b");
        assertThat(seen.subscriptions().get("t")).isEqualTo(Subscription.toTags("t", "b", 2));
        assertThat(seen.findings()).hasSize(2);
        assertThat(seen.findings().get(1)).startsWith("queue[0] of topic[t] was not pulled for 75 s");
        assertThat(call(connection, new GetConsumerConnectionList("h")).code())
                .isEqualTo(ResponseCode.CONSUMER_NOT_ONLINE);

        assertThat(text(call(connection, new GetProducerConnectionList("p")))).contains("\"clientId\":\"a\"");
        assertThat(call(connection, new GetProducerConnectionList("q")).remark())
                .isEqualTo("the producer group[q] not exist");
        assertThat(text(call(connection, new GetAllProducerInfo()))).contains(connection.peer());
        assertThat(text(call(connection, new QuerySubscriptionByConsumer("g", "t"))))
                .contains("\"subString\":\"b\"");
    }

    private static String text(Reply response) {
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        return StandardCharsets.UTF_8.decode(response.body().duplicate()).toString();
    }

    @Test
    void lockResponseListsTheGrantedQueues() {
        FakeConnection first = world.connect();
        FakeConnection second = world.connect();
        MessageQueue queue = new MessageQueue("t", "b", 0);
        MessageQueue free = new MessageQueue("t", "b", 1);
        call(first, new LockQueues(false, "g", "a", new TreeSet<>(Set.of(queue)), false));

        LockQueues request = new LockQueues(false, "g", "b", new TreeSet<>(Set.of(queue, free)), false);
        assertThat(LockQueues.Answer.decode(call(second, request).body()).locked())
                .containsExactly(free);
        LockQueues unlock = new LockQueues(true, "g", "a", new TreeSet<>(Set.of(queue)), false);
        assertThat(call(first, unlock).code()).isZero();
        assertThat(LockQueues.Answer.decode(call(second, request).body()).locked())
                .containsExactly(queue, free);
    }

    @Test
    void unregisteredClientCannotLock() {
        FakeConnection leaving = world.connect();
        FakeConnection staying = world.connect();
        call(leaving, beat("a", 0, false, "g", "other"));
        call(staying, beat("b", 0, false, "g"));
        assertThat(lock(leaving, "a")).hasSize(1);
        call(leaving, new UnregisterClient("a", null, "g"));

        assertThat(lock(leaving, "a"))
                .as("sent before the unregistration, or by a thread that still runs")
                .isEmpty();
        assertThat(lock(staying, "b")).hasSize(1);
        call(staying, new UnregisterClient("b", null, "g"));

        call(leaving, beat("a", 0, false, "g", "other"));
        assertThat(lock(leaving, "a")).as("it is back").hasSize(1);
    }

    private Set<MessageQueue> lock(FakeConnection connection, String clientId) {
        LockQueues request =
                new LockQueues(false, "g", clientId, new TreeSet<>(Set.of(new MessageQueue("t", "b", 0))), false);
        return LockQueues.Answer.decode(call(connection, request).body()).locked();
    }

    @Test
    void disabledSqlFiltersAreRefused() {
        Subscription tags = Subscription.toTags("t", "a", 1);
        Subscription sql = new Subscription("t", "a > 1", new TreeSet<>(), List.of(), 1, "SQL92", false);
        assertThat(call(world.connect(), new CheckClientConfig("a", "g", null, tags))
                        .code())
                .isZero();
        Reply refused = call(world.connect(), new CheckClientConfig("a", "g", null, sql));
        assertThat(refused.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(refused.remark())
                .isEqualTo(
                        "The broker does not support consumer to filter message by SQL92; set enablePropertyFilter=true");
    }
}
