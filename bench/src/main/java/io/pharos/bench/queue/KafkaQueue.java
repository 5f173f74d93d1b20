package io.pharos.bench.queue;

import static java.util.Objects.requireNonNull;

import io.pharos.bench.subject.KafkaSystem;
import io.pharos.bench.subject.ProduceTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A Kafka share group with explicit acknowledgements. */
final class KafkaQueue implements WorkQueue {
    /** Otherwise the server reads a megabyte for each poll. */
    private static final int SMALL_FETCH_BYTES = 40_000;

    private static final Duration POLL = Duration.ofMillis(100);

    private final KafkaSystem kafka;
    private final Polls polls;
    private final boolean overlaps;

    /** How many records a poll returns. Only the first splits the producer's batches, which have 15. */
    enum Polls {
        AT_MOST_32,
        ABOUT_32,
        /** Kafka's default. */
        ABOUT_500
    }

    KafkaQueue(String classPath, int copies, Polls polls, boolean overlaps) throws IOException {
        this.polls = polls;
        this.overlaps = overlaps;
        kafka = new KafkaSystem(
                classPath,
                copies,
                List.of(
                        "share.coordinator.state.topic.replication.factor=" + copies,
                        "share.coordinator.state.topic.min.isr=" + Math.min(copies, 2),
                        // A new member would otherwise wait 5 s for its partitions.
                        "group.share.min.heartbeat.interval.ms=500",
                        "group.share.heartbeat.interval.ms=500"));
        kafka.createTopic(TOPIC);
        try (Admin admin = admin()) {
            ConfigEntry start = new ConfigEntry("share.auto.offset.reset", "earliest");
            join(admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, GROUP),
                            List.of(new AlterConfigOp(start, AlterConfigOp.OpType.SET))))
                    .all());
        }
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", kafka.address()));
    }

    private static <T> T join(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    @Override
    public ProduceTarget servers() {
        return kafka;
    }

    @Override
    public Workers startWorkers() {
        PollingWorkers workers = new PollingWorkers();
        for (int i = 0; i < WORKERS; i++) {
            KafkaShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(
                    consumerSettings(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
            consumer.subscribe(List.of(TOPIC));
            workers.add(consumer, overlaps ? new OverlappingWorker(consumer) : tally -> poll(consumer, tally));
        }
        return workers;
    }

    private Map<String, Object> consumerSettings() {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers", kafka.address(), "group.id", GROUP, "share.acknowledgement.mode", "explicit"));
        if (polls != Polls.ABOUT_500) {
            settings.put("max.poll.records", 32);
            settings.put("max.partition.fetch.bytes", SMALL_FETCH_BYTES);
            settings.put("share.acquire.mode", polls == Polls.AT_MOST_32 ? "record_limit" : "batch_optimized");
        }
        return settings;
    }

    /** It polls again without waiting for its commit. */
    private static final class OverlappingWorker implements PollingWorkers.Worker {
        private final KafkaShareConsumer<byte[], byte[]> consumer;
        private final Map<Long, Integer> unconfirmed = new HashMap<>();
        private Tally current = new Tally(0);

        OverlappingWorker(KafkaShareConsumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
            consumer.setAcknowledgementCommitCallback((offsets, failure) -> {
                if (failure != null) {
                    current.fail(failure);
                    return;
                }
                offsets.forEach((partition, confirmed) -> confirmed.forEach(offset ->
                        current.acknowledged(requireNonNull(unconfirmed.remove(idOf(partition.partition(), offset))))));
            });
        }

        private static long idOf(int partition, long offset) {
            return offset * ProduceTarget.QUEUES + partition;
        }

        @Override
        public void poll(Tally tally) {
            current = tally;
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                unconfirmed.put(
                        idOf(record.partition(), record.offset()), tally.received(ByteBuffer.wrap(record.value())));
                consumer.acknowledge(record, AcknowledgeType.ACCEPT);
            }
            consumer.commitAsync();
        }
    }

    private static void poll(KafkaShareConsumer<byte[], byte[]> consumer, Tally tally) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        if (records.isEmpty()) {
            return;
        }
        int[] numbers = new int[records.count()];
        int count = 0;
        for (ConsumerRecord<byte[], byte[]> record : records) {
            numbers[count++] = tally.received(ByteBuffer.wrap(record.value()));
            consumer.acknowledge(record, AcknowledgeType.ACCEPT);
        }
        consumer.commitSync().values().forEach(failure -> failure.ifPresent(tally::fail));
        for (int number : numbers) {
            tally.acknowledged(number);
        }
    }

    @Override
    public BlockingSender startSender() {
        KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka.address(), "linger.ms", 0),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        return new BlockingSender() {
            @Override
            public Consumer<byte[]> newLane() {
                return body -> {
                    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
                    var unused = producer.send(new ProducerRecord<>(TOPIC, body), (metadata, failure) -> {
                        if (failure == null) {
                            confirmed.complete(true);
                        } else {
                            confirmed.completeExceptionally(failure);
                        }
                    });
                    confirmed.join();
                };
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public long backlog() {
        try (Admin admin = admin()) {
            return join(admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo(GROUP))
                    .values()
                    .stream()
                    .mapToLong(
                            partition -> partition == null ? 0 : partition.lag().orElse(0L))
                    .sum();
        }
    }

    @Override
    public long restartCold() throws IOException {
        return kafka.restartCold();
    }
}
