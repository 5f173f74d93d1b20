package io.pharos.broker.send.dedup;

import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Distinguishes a repeat of a message from another message with the same id. Apache RocketMQ's remoting clients keep
 * the unique key when an application changes a message object or sends a received one again.
 */
final class Repeats {
    /** Set by Apache RocketMQ's consumers on the messages that they receive. */
    private static final Set<String> RECEIVED = Set.of("MIN_OFFSET", "MAX_OFFSET", "CONSUME_START_TIME");

    /**
     * Set by brokers and proxies, or again for each attempt. The last ones carry the context of a distributed trace.
     */
    private static final Set<String> IGNORED = Set.of(
            MessageProperties.WAIT,
            MessageProperties.REGION,
            MessageProperties.TRACE,
            MessageProperties.CLUSTER,
            MessageProperties.REAL_TOPIC,
            MessageProperties.REAL_QUEUE,
            MessageProperties.HALF,
            MessageProperties.PRODUCER_GROUP,
            MessageProperties.CHECK_TIMES,
            MessageProperties.TIMER_DUE,
            TimerNames.ARRIVAL,
            "__transactionId__",
            "BORN_TIMESTAMP",
            "TRACE_CONTEXT",
            "traceparent",
            "tracestate",
            "uber-trace-id",
            "b3",
            "X-B3-TraceId",
            "X-B3-SpanId",
            "X-B3-ParentSpanId",
            "sw8",
            "sw8-x");

    private Repeats() {}

    /** Whether a message repeats the first one with its id. Decompresses a body if necessary. */
    static boolean isRepeat(DedupId id, Message message, Message first) {
        if (id.isIdempotencyKey()) {
            // The application's key decides, except that a consumer which requeues a message cannot avoid it.
            return !(wasReceived(message) && uniqueKey(message).equals(uniqueKey(first)))
                    || (wasReceived(first) && haveSameContent(message, first));
        }
        return !wasReceived(message) && haveSameContent(message, first);
    }

    /**
     * Whether an application has chosen another queue for a repeat, unless it has seen the first send fail. The clients whose message
     * objects can be reused set {@code WAIT}, and close a connection after a timeout. They compress only single messages, so a change
     * of the compression means that a batch was split, and that the client has chosen the queue.
     */
    static boolean isSentElsewhere(Message message, Message first, int firstQueueId) {
        return message.queueId() != firstQueueId
                && message.bornHost().equals(first.bornHost())
                && isCompressed(message) == isCompressed(first)
                && MessageProperties.get(message.properties(), MessageProperties.WAIT) != null;
    }

    private static boolean wasReceived(Message message) {
        return RECEIVED.stream().anyMatch(name -> MessageProperties.get(message.properties(), name) != null);
    }

    private static String uniqueKey(Message message) {
        return Objects.requireNonNullElse(
                MessageProperties.get(message.properties(), MessageProperties.UNIQUE_KEY), "");
    }

    private static boolean haveSameContent(Message message, Message first) {
        return message.flag() == first.flag()
                && content(message).equals(content(first))
                && haveSameBody(message, first);
    }

    private static Map<String, String> content(Message message) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        properties.keySet().removeAll(IGNORED);
        properties.keySet().removeAll(RECEIVED);
        // A message that is recovered from a lost region also has the time that its relative delay gave it there.
        if (properties.containsKey(MessageProperties.TIMER_DELAY_SECONDS)
                || properties.containsKey(MessageProperties.TIMER_DELAY_MILLIS)) {
            properties.remove(MessageProperties.TIMER_DELIVER_MILLIS);
        }
        return properties;
    }

    private static boolean haveSameBody(Message message, Message first) {
        if (isCompressed(message) == isCompressed(first)) {
            return message.body().equals(first.body());
        }
        Message compressed = isCompressed(message) ? message : first;
        ByteBuffer plain = (isCompressed(message) ? first : message).body();
        byte[] stored = new byte[compressed.body().remaining()];
        compressed.body().duplicate().get(stored);
        try {
            return plain.equals(ByteBuffer.wrap(BodyCodec.decompress(compressed.sysFlag(), stored, plain.remaining())));
        } catch (IOException longerOrCorrupt) {
            return false;
        }
    }

    private static boolean isCompressed(Message message) {
        return (message.sysFlag() & SysFlag.COMPRESSED) != 0;
    }
}
