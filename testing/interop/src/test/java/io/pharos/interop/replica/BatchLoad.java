package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.message.Message;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.interop.replica.Inspector.Position;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.message.MessageRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Bursts of ordered messages to a batch topic with a deduplication window. Every acknowledged message is delivered, and
 * is stored exactly once, in order, at the offset of its receipt.
 */
final class BatchLoad extends SteppedLoad {
    private static final String TOPIC = "batches";
    private static final int BURST = 12;

    private final Clients clients;
    private final Deliveries deliveries = new Deliveries();
    private final Map<String, Position> acknowledged = new ConcurrentHashMap<>();

    /** Whether a check has seen a record with several members. */
    private boolean sawBatch;

    BatchLoad(Clients clients) {
        super(Duration.ofMillis(200));
        this.clients = clients;
        // With a tier, a long window would keep the whole log on the local disks.
        String window = clients.cluster.bucket().isPresent() ? "80s" : "24h";
        var unused = clients.consumer(TOPIC, Map.of("queue.type", "BatchCQ", Deduplication.WINDOW_ATTRIBUTE, window))
                .listen(message -> deliveries.receive(message.text()));
    }

    /** The messages that wait for the response to the first one leave as a batch. */
    @Override
    void step(long number) {
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            String body = Long.toString(number * BURST + i);
            sends.add(clients.producer
                    .sendAsync(Message.of(TOPIC, body).withOrderingKey("key"))
                    .thenAccept(receipt -> {
                        acknowledged.put(body, new Position(receipt.queue().queueId(), receipt.queueOffset()));
                        deliveries.expect(body);
                    }));
        }
        CompletableFuture.allOf(sends.toArray(CompletableFuture<?>[]::new)).join();
    }

    @Override
    public void assertDelivered() {
        deliveries.check();
    }

    @Override
    public void assertStored(Machine replica) {
        List<MessageRecord> records = clients.cluster.inspector.records(replica.address(), TOPIC);
        Map<String, Position> stored = new HashMap<>();
        long last = -1;
        for (MessageRecord record : records) {
            String body = UTF_8.decode(record.body()).toString();
            assertThat(Long.parseLong(body)).as("stored once and in order").isGreaterThan(last);
            last = Long.parseLong(body);
            stored.put(body, new Position(record.queueId(), record.queueOffset()));
        }
        assertThat(acknowledged.entrySet().stream()
                        .filter(sent -> !sent.getValue().equals(stored.get(sent.getKey())))
                        .limit(20))
                .as("lost, or not at the offset of its receipt")
                .isEmpty();
        // A member's log offset is that of its record plus its index.
        sawBatch |= IntStream.range(1, records.size())
                .anyMatch(i ->
                        records.get(i).physicalOffset() == records.get(i - 1).physicalOffset() + 1);
        assertThat(sawBatch).as("a record with several members").isTrue();
    }

    @Override
    public void beforeRetention(Machine master) {
        assertStored(master);
        acknowledged.clear();
    }
}
