package io.pharos.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.pharos.client.SimulatedCluster;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.UnavailableException;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AckBatcherTest {
    private static final Reply STALE = new Reply(PopCodes.NO_MESSAGE, "stale", ExtFields.EMPTY, Command.NO_BODY);

    private final SimulatedCluster cluster = new SimulatedCluster();
    private final AckBatcher acks = new AckBatcher(cluster.context(), cluster, "g", "a");

    private CompletableFuture<Void> ack(long popTime, int queueId, long offset) {
        return acks.add("T", new PopReceipt(offset, popTime, 1_000, 0, 0, "a", queueId, offset));
    }

    @BeforeEach
    void firstAcknowledgmentsAreSentAtOnce() {
        assertThat(List.of(ack(1, 9, 0), ack(1, 9, 1))).noneMatch(CompletableFuture::isDone);
        assertThat(cluster.calls(AckMessage.class)).hasSize(2);
    }

    @Test
    void waitingAcknowledgmentsShareTheNextRequest() {
        List<CompletableFuture<Void>> results =
                List.of(ack(1, 0, 7), ack(1, 0, 5), ack(1, 0, 5_000_000_000L), ack(2, 0, 6), ack(2, 1, 6));
        assertThat(cluster.calls).hasSize(2);

        cluster.calls.get(0).respond(Reply.OK);

        assertThat(((BatchAck) cluster.lastRequest).entries())
                .extracting(
                        entry -> entry.receipt().popTime(),
                        entry -> entry.receipt().queueId(),
                        entry -> entry.receipt().startOffset(),
                        BatchAck.Entry::offsets)
                .containsExactly(
                        tuple(1L, 0, 5L, List.of(7L, 5L)),
                        tuple(1L, 0, 5_000_000_000L, List.of(5_000_000_000L)),
                        tuple(2L, 0, 6L, List.of(6L)),
                        tuple(2L, 1, 6L, List.of(6L)));
        assertThat(results).noneMatch(CompletableFuture::isDone);
        cluster.calls.get(2).respond(Reply.OK);
        assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
    }

    @Test
    void staleReceiptFailsAlone() {
        cluster.brokers = call ->
                call.respond(call.request() instanceof AckMessage single && single.offset() != 1 ? Reply.OK : STALE);
        List<CompletableFuture<Void>> results = List.of(ack(1, 0, 0), ack(1, 0, 1), ack(1, 0, 2));

        assertThat(acks.drain()).isNotDone();

        assertThat(results.get(0)).isCompleted();
        assertThatThrownBy(() -> results.get(1).getNow(null)).hasCauseInstanceOf(BrokerException.class);
        assertThat(results.get(2)).isCompleted();
    }

    @Test
    void unresponsiveBrokerDelaysNoRequestForLongAndFailsAll() {
        List<CompletableFuture<Void>> results = List.of(ack(1, 0, 0), ack(1, 0, 1));

        cluster.advanceMillis(5);
        assertThat(cluster.calls(BatchAck.class)).hasSize(1);
        CompletableFuture<Void> drained = acks.drain();
        cluster.advanceMillis(3_000);

        assertThat(results)
                .allSatisfy(result ->
                        assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(UnavailableException.class));
        assertThat(drained).isCompleted();
    }

    @Test
    void fullBatchDoesNotWait() {
        assertThat(LongStream.range(0, 1_000).mapToObj(offset -> ack(1, 0, offset)))
                .noneMatch(CompletableFuture::isDone);

        assertThat(cluster.calls(BatchAck.class)).hasSize(1);
    }
}
