package io.pharos.broker.send.producer;

import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the properties that a producer sent into those that are stored, for single and batched messages alike. A message that
 * was received and is sent again still has the properties of its earlier delivery, which would falsify later receipts, retries
 * and traces. Source of the added ones: Apache RocketMQ's {@code SendMessageProcessor}.
 */
final class StoredProperties {
    private static final List<String> NEVER_KEPT = List.of(
            MessageProperties.POP_RECEIPT,
            MessageProperties.REGION,
            MessageProperties.TRACE,
            MessageProperties.CLUSTER);

    /** Only retries and dead letters, which are copies of another record, keep these. */
    private static final List<String> HISTORY = List.of(
            MessageProperties.RETRY_TOPIC,
            MessageProperties.ORIGIN_ID,
            MessageProperties.REAL_TOPIC,
            MessageProperties.REAL_QUEUE,
            "1ST_POP_TIME",
            LiteTopics.OFFSET);

    /** A message without any of these names only gets {@link #added}, and a unique key if it has none. */
    static final List<String> REMOVED =
            Stream.concat(NEVER_KEPT.stream(), HISTORY.stream()).toList();

    private final String added;

    StoredProperties(SendSettings settings) {
        StringBuilder text = new StringBuilder();
        MessageProperties.append(text, MessageProperties.REGION, settings.region());
        MessageProperties.append(text, MessageProperties.TRACE, Boolean.toString(settings.traceOn()));
        MessageProperties.append(text, MessageProperties.CLUSTER, settings.cluster());
        added = text.toString();
    }

    /** The broker's region, trace switch and cluster, which follow the properties of every message. */
    String added() {
        return added;
    }

    /**
     * The text to be stored.
     *
     * @param uniqueKey to be added; null if the message has one
     */
    String of(String topic, String sent, @Nullable String uniqueKey) {
        String kept = mentionsRemoved(sent) ? withoutRemoved(topic, sent) : sent;
        StringBuilder text = MessageProperties.open(kept, added.length() + 48);
        if (uniqueKey != null) {
            MessageProperties.append(text, MessageProperties.UNIQUE_KEY, uniqueKey);
        }
        return text.append(added).toString();
    }

    /** Whether a topic's messages are retries or dead letters of other messages. */
    static boolean holdsCopies(String topic) {
        return topic.startsWith(Names.RETRY) || topic.startsWith(Names.DEAD_LETTERS);
    }

    /** A value may look like a name, which only costs the parsing. */
    private static boolean mentionsRemoved(String properties) {
        for (int i = 0; i < REMOVED.size(); i++) {
            if (properties.contains(REMOVED.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static String withoutRemoved(String topic, String sent) {
        Map<String, String> pairs = MessageProperties.parse(sent);
        // Only a delivery has an offset in a lite topic. Without one, the producer requests a dispatch, which is
        // refused.
        if (pairs.containsKey(LiteTopics.OFFSET)) {
            pairs.remove(LiteTopics.DISPATCH);
            pairs.remove(LiteTopics.OFFSET);
        }
        (holdsCopies(topic) ? NEVER_KEPT : REMOVED).forEach(pairs::remove);
        return MessageProperties.format(pairs);
    }
}
