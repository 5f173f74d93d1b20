package io.pharos.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.SimulatedCluster;
import io.pharos.client.SimulatedCluster.Call;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.BufferFullException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.quota.UrgentSend;
import io.pharos.protocol.message.BatchBody;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerSimulationTest {
    private static final Duration CALLBACK = Duration.ofMinutes(1);
    private static final Reply STORED = Reply.ok(new SendMessage.Answer("id", 0, 0, null, null, false).toExt());
    private static final Message PLAIN = Message.of("T", "x");

    private final SimulatedCluster cluster = new SimulatedCluster();
    private final Producer producer = new ProducerBuilder(cluster.context()).start();

    private static List<String> bodies(Call call) {
        SendMessage send = (SendMessage) call.request();
        Stream<ByteBuffer> bodies = send.batch()
                ? BatchBody.parts(send.body()).stream().map(BatchBody.Part::body)
                : Stream.of(send.body().duplicate());
        return bodies.map(body -> UTF_8.decode(body).toString()).toList();
    }

    private CompletableFuture<SendReceipt> send(Message message) {
        CompletableFuture<SendReceipt> sent = producer.sendAsync(message);
        cluster.advanceMillis(0);
        return sent;
    }

    private String brokerOf(CompletableFuture<SendReceipt> sent) {
        assertThat(sent).succeedsWithin(CALLBACK);
        return sent.join().queue().brokerName();
    }

    @Test
    void networkThreadBuildsRequestsInOrderAndWakesWaitingSenders() throws Exception {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        cluster.route(Map.of("a", 6));
        cluster.network = tasks::add;
        var unused = send(Message.of("T", "first"));
        FutureTask<SendReceipt> waiting = new FutureTask<>(() -> producer.send(Message.of("T", "second")));
        new Thread(waiting).start();
        List<Runnable> requests = List.of(tasks.take(), tasks.take());
        assertThat(cluster.calls).isEmpty();

        requests.forEach(Runnable::run);
        assertThat(cluster.calls).flatExtracting(ProducerSimulationTest::bodies).containsExactly("first", "second");
        cluster.calls.get(1).respond(STORED);
        assertThat(waiting).isNotDone();
        tasks.remove().run();

        assertThat(waiting).succeedsWithin(CALLBACK);

        // What the woken threads send shares one request.
        producer.sendOneWay(Message.of("T", "third"));
        producer.sendOneWay(Message.of("T", "fourth"));
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        assertThat(bodies(cluster.calls.get(2))).containsExactly("third", "fourth");
    }

    @Test
    void sendsAtOnceWhenIdleAndBatchesWhenBusy() {
        cluster.route(Map.of("a", 6));
        for (int i = 0; i < 100; i++) {
            producer.sendOneWay(PLAIN);
            cluster.advanceMillis(0);
        }
        cluster.calls.get(0).respond(STORED);

        assertThat(cluster.calls).extracting(call -> bodies(call).size()).containsExactly(1, 1, 98);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "ordered", "idempotent"})
    void lingerKeepsRequestsApartButSendsAtOnceAfterAPause(String kind) {
        cluster.route(Map.of("a", 6));
        cluster.brokers = call -> call.respond(STORED);
        Producer lingering = new ProducerBuilder(cluster.context())
                .linger(Duration.ofMillis(10))
                .start();
        for (int millis = 0; millis < 20; millis++) {
            Message message = Message.of("T", Integer.toString(millis));
            lingering.sendOneWay(
                    switch (kind) {
                        case "ordered" -> message.withOrderingKey("key");
                        case "idempotent" -> message.withIdempotencyKey("id" + millis);
                        default -> message;
                    });
            cluster.advanceMillis(0);
            cluster.advanceMillis(1);
        }
        cluster.advanceMillis(10);
        lingering.sendOneWay(PLAIN);
        cluster.advanceMillis(0);

        assertThat(cluster.calls).extracting(call -> bodies(call).size()).containsExactly(1, 9, 10, 1);
        assertThat(cluster.calls.subList(0, 3))
                .flatExtracting(ProducerSimulationTest::bodies)
                .isEqualTo(IntStream.range(0, 20).mapToObj(Integer::toString).toList());
    }

    @Test
    void fullBatchAndSynchronousSendDoNotLinger() {
        cluster.route(Map.of("a", 6));
        cluster.brokers = call -> call.respond(STORED);
        Producer lingering = new ProducerBuilder(cluster.context())
                .linger(Duration.ofMillis(100))
                .maxBatchBytes(1_000)
                .start();
        lingering.sendOneWay(PLAIN);
        cluster.advanceMillis(0);
        lingering.sendOneWay(Message.of("T", new byte[1_000]));
        cluster.advanceMillis(0);
        lingering.sendOneWay(PLAIN);
        cluster.advanceMillis(0);
        assertThat(cluster.calls).hasSize(2);

        CompletableFuture<SendReceipt> waiting = CompletableFuture.supplyAsync(() -> lingering.send(PLAIN));
        await().until(() -> {
            cluster.advanceMillis(0);
            return waiting.isDone();
        });

        assertThat(cluster.calls).extracting(call -> bodies(call).size()).containsExactly(1, 1, 2);
    }

    @Test
    void timeToLiveThatABrokerIgnoresFailsOnlyItsMessage() {
        cluster.route(Map.of("a", 6));
        Message expiring = PLAIN.withTimeToLive(Duration.ofNanos(1));
        assertThat(expiring.timeToLive()).contains(Duration.ofMillis(1));
        var confirmed = send(expiring);
        var unused = send(PLAIN);
        var ignored = send(expiring);
        var neighbor = send(PLAIN);
        ExtFields.Builder fields = ExtFields.builder().put(TimeToLive.APPLIED_FIELD, true);
        STORED.ext().forEach(fields::put);

        cluster.calls.get(0).respond(Reply.ok(fields.build()));
        cluster.calls.get(2).respond(STORED);

        assertThat(confirmed).succeedsWithin(CALLBACK);
        assertThat(neighbor).succeedsWithin(CALLBACK);
        assertThat(ignored).failsWithin(CALLBACK).withThrowableThat().withMessageContaining("will not let it expire");
        assertThat(cluster.calls).extracting(call -> bodies(call).size()).containsExactly(1, 1, 2);
    }

    @Test
    void retryCloseToItsDeadlineLimitsTheDelayOfAQuota() {
        cluster.route(Map.of("a", 6));
        var unused = send(PLAIN);
        assertThat(cluster.lastRequest).isInstanceOf(SendMessage.class);

        cluster.advanceMillis(8_000);
        cluster.calls.get(0).respond(Reply.failed(2, "quota exceeded"));
        cluster.advanceMillis(200);

        assertThat(UrgentSend.maxDelayMillis(cluster.lastRequest.toExt())).isBetween(1_500L, 1_600L);
    }

    @Test
    void producerThatIsBusyWithManyTopicsWaitsForLargerBatches() {
        for (int topic = 0; topic < 16; topic++) {
            cluster.route("other" + topic, Map.of("a", 6));
            var unused = send(Message.of("other" + topic, "x"));
        }
        cluster.route(Map.of("a", 6));
        for (int i = 0; i < 100; i++) {
            var unused = send(PLAIN);
        }
        cluster.calls.get(16).respond(STORED);

        assertThat(cluster.calls.subList(16, cluster.calls.size()))
                .extracting(call -> bodies(call).size())
                .containsExactly(1, 99);
    }

    @Test
    void routeOfAnUnusedTopicIsReleasedAndFetchedAgain() {
        cluster.route(Map.of("a", 6));
        cluster.brokers = call -> call.respond(STORED);
        for (int minute = 0; minute < 10; minute += 4) {
            assertThat(brokerOf(send(PLAIN))).isEqualTo("a");
            cluster.advanceMillis(240_000);
            assertThat(cluster.isWatched("T")).isTrue();
        }

        cluster.advanceMillis(120_000);
        assertThat(cluster.isWatched("T")).isFalse();
        cluster.route(Map.of("b", 6));

        assertThat(brokerOf(send(PLAIN))).isEqualTo("b");
    }

    @Test
    void transactionalProducerKeepsItsRoutesForChecks() {
        cluster.route(Map.of("a", 6));
        new ProducerBuilder(cluster.context())
                .group("g")
                .transactionChecker(message -> TransactionChecker.Outcome.UNKNOWN, "T")
                .start();

        cluster.advanceMillis(600_000);

        assertThat(cluster.isWatched("T")).isTrue();
    }

    @Test
    void rotatesOverWritableQueuesOnly() {
        cluster.route(Map.of("a", 6, "b", 4, "c", 6));
        cluster.brokers = call -> call.respond(STORED);
        assertThat(IntStream.range(0, 4).mapToObj(i -> brokerOf(send(PLAIN))))
                .containsExactlyInAnyOrder("a", "a", "c", "c");
    }

    @Test
    void sendLeavesAFrozenMasterSoonAfterAFailover() {
        cluster.route(Map.of("a", 6));
        CompletableFuture<SendReceipt> sent = send(PLAIN);
        cluster.brokers = call -> call.respond(STORED);
        cluster.failOver("successor");
        cluster.advanceMillis(300);

        assertThat(cluster.calls(SendMessage.class)).extracting(Call::broker).containsExactly("a", "successor");
        assertThat(brokerOf(sent)).isEqualTo("a");
    }

    @Test
    void sendThatTheFormerMasterAcknowledgesIsNotRepeated() {
        cluster.route(Map.of("a", 6));
        CompletableFuture<SendReceipt> sent = send(PLAIN);
        cluster.failOver("successor");
        cluster.advanceMillis(200);
        cluster.calls.get(0).respond(STORED);
        cluster.advanceMillis(1_000);

        assertThat(cluster.calls(SendMessage.class)).hasSize(1);
        assertThat(brokerOf(sent)).isEqualTo("a");
    }

    @Test
    void frozenBrokerCostsOneRequestTimeout() {
        cluster.route(Map.of("a", 6, "b", 6));
        cluster.brokers = call -> {
            if (call.broker().equals("b")) {
                call.respond(STORED);
            }
        };
        List<CompletableFuture<SendReceipt>> sent =
                IntStream.range(0, 20).mapToObj(i -> send(PLAIN)).toList();
        cluster.advanceMillis(3000);

        assertThat(sent).extracting(this::brokerOf).containsOnly("b");
        assertThat(cluster.calls(SendMessage.class))
                .filteredOn(call -> call.broker().equals("a"))
                .hasSize(2);
    }

    @Test
    void deadlineCoversAllAttemptsAndFreesTheBuffer() {
        cluster.route(Map.of("a", 6, "b", 6));
        CompletableFuture<SendReceipt> sent = send(PLAIN);
        cluster.advanceMillis(9900);
        assertThat(sent).isNotDone();
        cluster.advanceMillis(100);

        assertThat(sent).failsWithin(CALLBACK).withThrowableThat().withCauseInstanceOf(UnavailableException.class);
        cluster.calls(SendMessage.class).forEach(call -> call.respond(STORED));
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void batchWithAnExpiredMessageGivesTheOthersTheirOwnReceipts() {
        cluster.route(Map.of("a", 6));
        // These two fill the window, so the next message waits.
        List<CompletableFuture<SendReceipt>> first = List.of(send(PLAIN), send(PLAIN));
        CompletableFuture<SendReceipt> expired = send(PLAIN);
        cluster.advanceMillis(5_000);
        List<CompletableFuture<SendReceipt>> later =
                IntStream.range(0, 200).mapToObj(i -> send(PLAIN)).toList();
        cluster.calls(SendMessage.class).forEach(call -> call.respond(STORED));
        cluster.advanceMillis(5_000);
        Call batch = cluster.calls(SendMessage.class).get(2);
        batch.respond(STORED);
        producer.flush();

        assertThat(first).extracting(this::brokerOf).containsOnly("a");
        assertThat(expired).isCompletedExceptionally();
        List<BatchBody.Part> parts = BatchBody.parts(batch.request().body());
        assertThat(parts).hasSize(201);
        for (int i = 1; i < parts.size(); i++) {
            SendReceipt receipt = later.get(i - 1).join();
            assertThat(receipt.queueOffset()).isEqualTo(i);
            assertThat(parts.get(i).properties()).isEqualTo("UNIQ_KEY\u0001" + receipt.messageId() + "\u0002");
        }
        assertThat(producer.bufferedBytes()).isZero();
        // Only a sender that counts no pending message releases its route.
        cluster.advanceMillis(400_000);
        assertThat(cluster.isWatched("T")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 11, 12, 13, 16})
    void rejectionsAndUnconfirmedStoresFailQuickly(int code) {
        cluster.route(Map.of("a", 6));
        cluster.brokers = call -> call.respond(Reply.failed(code, "no"));
        CompletableFuture<SendReceipt> sent = send(PLAIN);
        cluster.advanceMillis(1500);

        assertThat(sent).failsWithin(CALLBACK).withThrowableThat().withCauseInstanceOf(BrokerException.class);
        assertThat(cluster.calls(SendMessage.class)).hasSize(code == 16 ? 11 : 1);
    }

    @Test
    void fullBufferRejectsAtTheDeadline() {
        Producer small = new ProducerBuilder(cluster.context())
                .bufferBytes(2000)
                .sendTimeout(Duration.ofMillis(1))
                .start();
        Message message = Message.of("T", new byte[1000]);
        small.sendOneWay(message);
        assertThatThrownBy(() -> small.sendOneWay(message)).isInstanceOf(BufferFullException.class);
    }

    @Test
    void keyStaysOnARestartingBrokerButLeavesAReadOnlyOrRetiredOne() {
        Message keyed = PLAIN.withOrderingKey("0");
        cluster.brokers = call -> call.respond(STORED);
        cluster.route(Map.of("a", 6, "b", 6, "c", 6));
        assertThat(brokerOf(send(keyed))).isEqualTo("a");

        cluster.route(Map.of("b", 6, "c", 6));
        CompletableFuture<SendReceipt> waiting = send(keyed);
        cluster.advanceMillis(5000);
        cluster.route(Map.of("a", 6, "b", 6, "c", 6));
        cluster.advanceMillis(0);
        assertThat(brokerOf(waiting)).isEqualTo("a");

        cluster.route(Map.of("a", 4, "b", 6, "c", 6));
        assertThat(brokerOf(send(keyed))).isEqualTo("b");

        cluster.route(Map.of("c", 6));
        cluster.advanceMillis(120_000);
        waiting = send(keyed);
        cluster.advanceMillis(100);
        assertThat(brokerOf(waiting)).isEqualTo("c");
    }

    @Test
    void producerThatStartsDuringAnOutageMovesNoKeyUntilTheGroupIsRemoved() {
        Message keyed = PLAIN.withOrderingKey("0");
        cluster.brokers = call -> call.respond(STORED);
        cluster.route(Map.of("b", 6), Map.of("a", 1));
        assertThat(brokerOf(send(PLAIN))).isEqualTo("b");
        assertThat(brokerOf(send(PLAIN.withOrderingKey("1")))).isEqualTo("b");
        for (int attempt = 0; attempt < 2; attempt++) {
            CompletableFuture<SendReceipt> refused = send(keyed);
            cluster.advanceMillis(130_000);
            assertThatThrownBy(() -> brokerOf(refused)).hasMessageContaining("pharos broker remove a");
        }

        CompletableFuture<SendReceipt> waiting = send(keyed);
        cluster.route(Map.of("b", 6), Map.of("a", 0));
        cluster.advanceMillis(0);

        assertThat(brokerOf(waiting)).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void orderSurvivesRandomFailuresAndRouteChanges(long seed) {
        Random random = new Random(seed);
        List<Integer> stored = new ArrayList<>();
        cluster.brokers = call -> cluster.scheduler.schedule(Duration.ofMillis(random.nextInt(30)), () -> {
            if (call.request() instanceof SendMessage && random.nextInt(4) > 0) {
                bodies(call).forEach(body -> stored.add(Integer.valueOf(body)));
                call.respond(STORED);
            } else {
                call.respond(Reply.failed(ResponseCode.SERVICE_NOT_AVAILABLE, "busy"));
            }
        });
        for (int i = 0; i < 1000; i++) {
            if (i % 50 == 0) {
                cluster.route(Map.of("a", 6, "b", random.nextBoolean() ? 6 : 4, "c", random.nextBoolean() ? 6 : 4));
            }
            producer.sendOneWay(Message.of("T", Integer.toString(i)).withOrderingKey("k" + i % 7));
            cluster.advanceMillis(random.nextInt(5));
        }
        cluster.advanceMillis(9000);

        assertThat(stored).hasSize(1000).doesNotHaveDuplicates();
        stored.stream()
                .collect(Collectors.groupingBy(number -> number % 7))
                .values()
                .forEach(ofKey -> assertThat(ofKey).isSorted());
    }

    @Test
    void newTopicKeepsTheTemplatesBrokersUntilEachHasCreatedIt() {
        Message keyed = PLAIN.withOrderingKey("1");
        cluster.brokers = call -> call.respond(STORED);
        cluster.route("TBW102", Map.of("a", 7, "b", 7));
        assertThat(brokerOf(send(PLAIN.withOrderingKey("0")))).isEqualTo("a");
        cluster.route(Map.of("a", 6));
        assertThat(brokerOf(send(keyed))).isEqualTo("b");
        cluster.route(Map.of("a", 6, "b", 4));
        assertThat(brokerOf(send(keyed))).isEqualTo("a");
    }

    @Test
    void idsStayUniqueWhenTheClockStandsOrStepsBack() {
        MessageIds ids = new MessageIds(ZoneId.of("UTC"));
        long now = Instant.parse("2026-03-01T00:00:01Z").toEpochMilli();
        LongFunction<String> next = millis -> {
            MessageIds.Id id = ids.next(millis);
            return MessageIds.text(id.prefix(), id.counter());
        };
        assertThat(next.apply(now)).hasSize(32).endsWith("000003E80000");
        assertThat(IntStream.range(0, 140_000)
                        .mapToObj(i -> next.apply(now - i % 2))
                        .distinct()
                        .count())
                .isEqualTo(140_000);
    }
}
