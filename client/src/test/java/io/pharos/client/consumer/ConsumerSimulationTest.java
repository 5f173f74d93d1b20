package io.pharos.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.SimulatedCluster;
import io.pharos.client.SimulatedCluster.Call;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.ContinuedPull;
import io.pharos.protocol.message.RecordFormat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConsumerSimulationTest {
    private final SimulatedCluster cluster = new SimulatedCluster();
    private final Set<Class<?>> failing = new HashSet<>();
    private final GroupMember member = new GroupMember(
            cluster.context(),
            new ConsumerBuilder(cluster.context(), "g")
                    .subscribe("T")
                    .prefetchBytes(20_000)
                    .startFrom(StartPosition.LATEST)
                    .settings(ConsumerSettings.Mode.ORDERED));
    private final Retries retries = new Retries(
            member.context,
            member.assignment,
            new RetryRules(0, 0, 0, Duration.ofSeconds(1), null, false, new Outages(failure -> false)));
    private final List<String> members = new ArrayList<>(List.of(member.context.clientId));
    private long storedOffset = 5;
    private long resetTo = -1;

    @BeforeEach
    void start() {
        cluster.brokers = call -> call.respond(
                failing.contains(typeOf(call.request())) ? Reply.failed(1, "broken") : respond(call.request()));
        cluster.route(Map.of("a", 6));
        member.start();
    }

    /** A send-back has further header fields. */
    private static Class<?> typeOf(Request request) {
        return request.spec().equals(SendBack.SPEC) ? SendBack.class : request.getClass();
    }

    /** A broker with an endless queue. */
    private Reply respond(Request request) {
        if (request instanceof GetConsumerListByGroup) {
            return Reply.ok(new GetConsumerListByGroup.Answer(members).encode());
        }
        if (request instanceof LockQueues lock) {
            return Reply.ok(new LockQueues.Answer(lock.queues()).encode());
        }
        if (request instanceof ContinuedPull wrapped && wrapped.request() instanceof UpdateConsumerOffset commit) {
            storedOffset = commit.commitOffset();
        }
        if (request instanceof QueryConsumerOffset && storedOffset < 0) {
            return Reply.failed(ResponseCode.QUERY_NOT_FOUND, "none");
        }
        if (request instanceof PullMessage pull) {
            if (resetTo >= 0) {
                ExtFields moved = new PullMessage.Answer(0, resetTo, 0, Long.MAX_VALUE).toExt();
                resetTo = -1;
                return new Reply(ResponseCode.PULL_OFFSET_MOVED, null, moved, Command.NO_BODY);
            }
            ByteBuffer record = ByteBuffer.allocate(1000)
                    .putInt(1000)
                    .putInt(RecordFormat.V1)
                    .putLong(RecordFormat.QUEUE_OFFSET_AT, pull.queueOffset())
                    .putInt(84, 1000 - RecordFormat.SMALLEST);
            return Reply.ok(
                    new PullMessage.Answer(0, pull.queueOffset() + 1, 0, Long.MAX_VALUE).toExt(), record.array());
        }
        return Reply.ok(new QueryConsumerOffset.Answer(storedOffset).toExt());
    }

    private Optional<ListenerCall> takeAfter(long millis) {
        cluster.advanceMillis(millis);
        return member.context.guard.get(
                () -> Optional.ofNullable(member.inbox.take(0)).map(AssignedQueue::deliver));
    }

    private Optional<Long> offsetAfter(long millis) {
        return takeAfter(millis).map(delivery -> delivery.message().queueOffset());
    }

    @Test
    void pullLeavesAFrozenMasterAtOnceAfterAFailover() {
        cluster.brokers = call -> {
            if (!(call.request() instanceof PullMessage) || call.broker().equals("successor")) {
                call.respond(respond(call.request()));
            }
        };
        assertThat(takeAfter(1_000)).isEmpty();
        cluster.failOver("successor");

        assertThat(takeAfter(0)).isPresent();
    }

    @Test
    void prefetchStopsWithinItsBudgetAndStillNoticesAReset() {
        cluster.advanceMillis(1000);
        assertThat(cluster.calls(PullMessage.class)).hasSizeBetween(5, 20);
        resetTo = 700;
        assertThat(offsetAfter(5000)).contains(700L);
    }

    @Test
    void failedOffsetLookupIsNotTakenForAMissingOffset() {
        failing.add(QueryConsumerOffset.class);
        assertThat(offsetAfter(5000)).isEmpty();
        failing.clear();
        assertThat(offsetAfter(500)).contains(5L);
    }

    @Test
    void latestIsLookedUpByTimeWhenTheBrokerWasUnreachableAtStartup() {
        storedOffset = -1;
        failing.add(QueryConsumerOffset.class);
        cluster.advanceMillis(5000);
        failing.clear();
        cluster.advanceMillis(500);
        assertThat(cluster.calls(GetMaxOffset.class)).isEmpty();
        assertThat(cluster.calls(SearchOffsetByTimestamp.class)).hasSize(1);
    }

    @Test
    void latestIsLookedUpByTimeWhenAQueueReturnsWithoutAnOffset() {
        cluster.advanceMillis(1000);
        cluster.route(Map.of("b", 6));
        cluster.advanceMillis(1000);
        storedOffset = -1;

        cluster.route(Map.of("a", 6, "b", 6));
        cluster.advanceMillis(1000);

        assertThat(cluster.calls(GetMaxOffset.class)).isEmpty();
        assertThat(cluster.calls(SearchOffsetByTimestamp.class))
                .extracting(SimulatedCluster.Call::broker)
                .containsExactly("a");
    }

    @Test
    void expiredLockStopsDeliveryAndCommitsUntilTheOffsetIsReadAgain() {
        cluster.advanceMillis(0);
        failing.add(LockQueues.class);
        assertThat(offsetAfter(20_000)).isEmpty();
        storedOffset = 90;
        cluster.advanceMillis(10_000);
        failing.clear();
        assertThat(offsetAfter(500)).contains(90L);
    }

    @Test
    void revokedQueueIsCommittedAndUnlockedOnlyAfterItsListenerReturns() {
        ListenerCall running = takeAfter(0).orElseThrow();
        members.add("a-sorts-first");
        assertThat(takeAfter(60_000)).isEmpty();
        assertThat(cluster.calls).noneMatch(call -> call.request() instanceof LockQueues lock && lock.unlock());
        cluster.calls.clear();
        member.context.guard.run(() -> retries.acknowledge(running));
        cluster.advanceMillis(0);

        assertThat(cluster.calls)
                .extracting(Call::request)
                .extracting(request -> request.spec().name())
                .containsExactly("UPDATE_CONSUMER_OFFSET", "UNLOCK_BATCH_MQ");
        assertThat(storedOffset).isEqualTo(6);
    }

    @Test
    void rejectedSendBackKeepsTheMessage() {
        failing.add(SendBack.class);
        ListenerCall failed = takeAfter(0).orElseThrow();
        member.context.guard.run(() -> retries.apply(List.of(failed), Failure.retry(new IllegalStateException())));
        assertThat(offsetAfter(5000)).contains(5L);
        assertThat(storedOffset).isEqualTo(5);
    }

    @Test
    void firstMembersGetTheRemainderInContiguousBlocks() {
        List<MessageQueue> queues = IntStream.range(0, 8)
                .mapToObj(id -> new MessageQueue("T", "a", id))
                .toList();
        List<String> ids = List.of("9", "10", "11");
        assertThat(ids)
                .map(id -> Rebalancer.allocate(queues, ids, id))
                .isEqualTo(List.of(queues.subList(6, 8), queues.subList(0, 3), queues.subList(3, 6)));
        assertThat(Rebalancer.allocate(queues.subList(0, 1), ids, "9")).isEmpty();
    }
}
