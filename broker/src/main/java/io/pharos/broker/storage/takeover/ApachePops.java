package io.pharos.broker.storage.takeover;

import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.MessageStore;
import io.pharos.store.offline.OfflineStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The popped messages that Apache RocketMQ has left unacknowledged in an open store. Its consumer offsets have passed them, so only its
 * checkpoints say that they are owed. A checkpoint waits in a timer, and then in the revive topic. Not thread-safe.
 */
public final class ApachePops {
    private final MessageStore store;
    private final long slotMillis;
    private final Map<String, Delivery> deliveries = new LinkedHashMap<>();

    /**
     * A message that is due again.
     *
     * @param topic that stores it, which may be a retry topic
     */
    public record Pop(String group, String topic, int queueId, long offset, long dueMillis) {}

    private record Delivery(MessageRecord checkpoint, PopRecord content, long offset) {}

    /** Reads them. See {@link ApacheTimers#slotMillis}. */
    public ApachePops(MessageStore store, long slotMillis) throws IOException {
        this.slotMillis = slotMillis;
        this.store = store;
        scan(record -> {
            if (PopRecord.isCheckpoint(record)) {
                MessageRecord kept = record.copy();
                PopRecord pop = PopRecord.decode(record.body());
                pop.deliveredOffsets()
                        .forEach(offset -> deliveries.put(pop.key(offset), new Delivery(kept, pop, offset)));
            }
        });
        scan(record -> {
            if (!PopRecord.isCheckpoint(record)) {
                PopRecord.decode(record.body()).acknowledged().forEach(deliveries::remove);
            }
        });
    }

    private void scan(Consumer<MessageRecord> visitor) throws IOException {
        ApacheTimers.replay(store, slotMillis, timer -> {
            if (ApacheTimers.isPop(timer)) {
                visitor.accept(timer);
            }
        });
        Path root = store.settings().root();
        for (String topic : OfflineStore.children(root.resolve("consumequeue"))) {
            if (!topic.startsWith(PopRecord.REVIVE_PREFIX)) {
                continue;
            }
            Map<Integer, Long> revived =
                    new ApacheTables(root.resolve("config")).offsets(topic, PopRecord.REVIVE_GROUP);
            for (int queueId = 0; queueId < store.queueIdLimit(topic); queueId++) {
                QueueScan rest = new QueueScan(store, topic, queueId, revived.getOrDefault(queueId, -1L) + 1);
                for (MessageRecord record = rest.next(); record != null; record = rest.next()) {
                    visitor.accept(record);
                }
            }
        }
    }

    public List<Pop> all() {
        return deliveries.values().stream()
                .map(delivery -> delivery.content.popAt(delivery.offset))
                .toList();
    }

    /** Stores an acknowledgement after each checkpoint, so that neither server delivers these messages from it again. */
    public void acknowledge() {
        for (Delivery delivery : deliveries.values()) {
            Message checkpoint = delivery.checkpoint.toMessage();
            Map<String, String> properties = MessageProperties.parse(checkpoint.properties());
            properties.put(MessageProperties.TAGS, "ack");
            Message acknowledgement = new Message(
                    checkpoint.topic(),
                    checkpoint.queueId(),
                    0,
                    0,
                    checkpoint.bornMillis(),
                    checkpoint.bornHost(),
                    0,
                    0,
                    MessageProperties.format(properties),
                    ByteBuffer.wrap(delivery.content.acknowledgement(delivery.offset)));
            var unused = store.append(acknowledgement, false);
        }
    }
}
