package io.pharos.broker.send.dedup;

import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.order.FindEarlierSends;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a message within a window.
 *
 * @param isIdempotencyKey false for a unique key, which never equals an idempotency key
 */
record DedupId(String topic, boolean isIdempotencyKey, String text) {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Null if the properties have no id. */
    static @Nullable DedupId of(String topic, String properties) {
        String key = MessageProperties.get(properties, Deduplication.IDEMPOTENCY_KEY);
        String text = key == null ? MessageProperties.get(properties, MessageProperties.UNIQUE_KEY) : key;
        return text == null ? null : new DedupId(topic, key != null, text);
    }

    /** The id of a record that a deduplicated send has stored. It may wait in a system topic. */
    static @Nullable DedupId ofStored(String storedTopic, String properties) {
        String topic = Parking.holdsWaitingMessages(storedTopic)
                ? MessageProperties.get(properties, MessageProperties.REAL_TOPIC)
                : storedTopic;
        return topic == null ? null : of(topic, properties);
    }

    /** Asks another broker group for the messages with these ids. */
    static FindEarlierSends request(String topic, List<@Nullable DedupId> ids) {
        return new FindEarlierSends(
                topic,
                ids.stream()
                        .flatMap(Stream::ofNullable)
                        .map(id -> new FindEarlierSends.Id(id.isIdempotencyKey, id.text))
                        .toList());
    }

    static Map<DedupId, MessageRecord> index(List<MessageRecord> records) {
        Map<DedupId, MessageRecord> byId = new HashMap<>();
        for (MessageRecord record : records) {
            DedupId id = ofStored(record.topic(), record.properties());
            if (id != null) {
                byId.putIfAbsent(id, record);
            }
        }
        return byId;
    }

    /** Part of the stored format. The seed keeps senders from choosing ids that collide. */
    long hash(long seed) {
        long hash = mix(mix(isIdempotencyKey ? ~seed : seed, topic), text) * MULTIPLIER;
        return hash ^ (hash >>> 32);
    }

    private static long mix(long start, String text) {
        long hash = start + text.length();
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * MULTIPLIER;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    @Override
    public String toString() {
        return (isIdempotencyKey ? "idempotency key " : "unique key ") + Quoted.bounded(text);
    }
}
