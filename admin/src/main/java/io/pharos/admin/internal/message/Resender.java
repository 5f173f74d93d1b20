package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.mirror.ReadSavedTail;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends a copy of a stored message with its body, unique key, tag, keys and user properties. */
public final class Resender {
    private static final String PRODUCER_GROUP = Deduplication.TOOLS_GROUP;

    private static final int ANY_QUEUE = -1;
    private static final int KEPT_FLAGS = SysFlag.COMPRESSED | SysFlag.COMPRESSION | SysFlag.MULTI_TAGS;

    /** Properties that would make the next broker treat the copy as delayed, transactional or corrupt. */
    private static final Set<String> DROPPED = Set.of(
            MessageProperties.DELAY,
            MessageProperties.REAL_TOPIC,
            MessageProperties.REAL_QUEUE,
            MessageProperties.HALF,
            MessageProperties.TIMER_DUE,
            "TIMER_ROLL_TIMES",
            "TIMER_ENQUEUE_MS",
            "TIMER_DEQUEUE_MS",
            "__CRC32#");

    private Resender() {}

    /**
     * Returns once the target has stored the copy. Call {@link Copy#verify} before giving up the original.
     *
     * @param delayLevel on the target; 0 for none
     */
    public static Copy send(
            BrokerClient target, String topic, MessageRecord record, int delayLevel, int reconsumeTimes) {
        return send(
                target,
                PRODUCER_GROUP,
                topic,
                ANY_QUEUE,
                record,
                delayLevel > 0 ? Map.of(MessageProperties.DELAY, Integer.toString(delayLevel)) : Map.of(),
                Attempts.unlimited(reconsumeTimes));
    }

    /** As {@link #send}, for a copy that the target delivers at a time. */
    public static Copy sendTimed(BrokerClient target, String topic, MessageRecord record, long dueMillis) {
        return send(
                target,
                PRODUCER_GROUP,
                topic,
                ANY_QUEUE,
                record,
                Map.of(MessageProperties.TIMER_DELIVER_MILLIS, Long.toString(dueMillis)),
                Attempts.unlimited(record.reconsumeTimes()));
    }

    /**
     * Stores a group's retry of a message, which its consumers receive as one of topic {@code origin}.
     *
     * @param retries deliveries that the record's own count lacks
     */
    public static Copy sendRetry(
            BrokerClient target, String group, String origin, MessageRecord record, int retries, long dueMillis) {
        Map<String, String> added = new HashMap<>(Map.of(
                MessageProperties.TIMER_DELIVER_MILLIS,
                Long.toString(dueMillis),
                MessageProperties.RETRY_TOPIC,
                origin));
        Map<String, String> own = MessageProperties.parse(record.properties());
        TimeToLive.carryOver(record, own);
        added.computeIfAbsent(TimeToLive.START, own::get);
        return send(
                target,
                PRODUCER_GROUP,
                Names.RETRY + group,
                ANY_QUEUE,
                record,
                added,
                Attempts.unlimited(record.reconsumeTimes() + retries));
    }

    /**
     * Repeats a producer's send, so that a topic with deduplication drops it if the producer has repeated it too.
     *
     * @param waiting the properties that make the message delayed, timed or transactional
     */
    public static Copy repeat(
            BrokerClient target, String topic, int queueId, MessageRecord record, Map<String, String> waiting) {
        // The broker creates a group's topics for a send to its retry topic, and chooses among them.
        boolean isDead = topic.startsWith(Names.DEAD_LETTERS);
        String group = groupOf(topic);
        return send(
                target,
                ReadSavedTail.RESEND_GROUP,
                group == null ? topic : Names.RETRY + group,
                group == null ? queueId : ANY_QUEUE,
                record,
                waiting,
                new Attempts(record.reconsumeTimes(), isDead ? -1 : Integer.MAX_VALUE));
    }

    /** As {@link #send}, with further properties. */
    static Copy sendAs(
            BrokerClient target,
            String topic,
            MessageRecord record,
            Map<String, String> properties,
            int reconsumeTimes) {
        return send(target, PRODUCER_GROUP, topic, 0, record, properties, Attempts.unlimited(reconsumeTimes));
    }

    /** The consumer group of a retry or dead letter topic; null for another topic. */
    public static @Nullable String groupOf(String topic) {
        return Stream.of(Names.RETRY, Names.DEAD_LETTERS)
                .filter(topic::startsWith)
                .map(prefix -> topic.substring(prefix.length()).split("\\+", -1)[0])
                .findFirst()
                .orElse(null);
    }

    /** A message whose retries exceed the maximum becomes a dead letter. */
    private record Attempts(int retries, int max) {
        /** The consumer applies its retry limit when the copy fails; the broker must not apply one now. */
        static Attempts unlimited(int retries) {
            return new Attempts(retries, Integer.MAX_VALUE);
        }
    }

    /** Stores a record that consists of its properties. */
    public static void sendMarker(BrokerClient target, String topic, Map<String, String> properties) {
        target.call(
                new SendMessage(
                        SendMessage.Form.SHORT,
                        PRODUCER_GROUP,
                        topic,
                        ResourceNames.TEMPLATE_TOPIC,
                        1,
                        ANY_QUEUE,
                        0,
                        target.client().clock().wallMillis(),
                        0,
                        MessageProperties.format(properties),
                        0,
                        false,
                        Integer.MAX_VALUE,
                        false,
                        ByteBuffer.wrap(new byte[1])),
                ResponseCode.FLUSH_DISK_TIMEOUT,
                ResponseCode.FLUSH_SLAVE_TIMEOUT,
                ResponseCode.SLAVE_NOT_AVAILABLE);
    }

    private static Copy send(
            BrokerClient target,
            String producerGroup,
            String topic,
            int queueId,
            MessageRecord record,
            Map<String, String> timing,
            Attempts attempts) {
        Map<String, String> properties =
                MessageProperties.parse(record.properties().replace("\0", ""));
        properties.keySet().removeAll(DROPPED);
        MessageProperties.TIMERS.forEach(properties::remove);
        if (record.topic().startsWith(Names.DEAD_LETTERS) && attempts.retries <= attempts.max) {
            // The copy is no dead letter, and its next failure may have no recorded cause.
            properties.remove(FailureCause.PROPERTY);
        }
        properties.put(MessageProperties.WAIT, "true");
        properties.putAll(timing);
        SendMessage request = new SendMessage(
                SendMessage.Form.SHORT,
                producerGroup,
                topic,
                ResourceNames.TEMPLATE_TOPIC,
                1,
                queueId,
                record.sysFlag() & KEPT_FLAGS,
                record.bornMillis(),
                record.flag(),
                MessageProperties.format(properties),
                attempts.retries,
                false,
                attempts.max,
                false,
                record.body());
        Command response = target.call(
                request,
                ResponseCode.FLUSH_DISK_TIMEOUT,
                ResponseCode.FLUSH_SLAVE_TIMEOUT,
                ResponseCode.SLAVE_NOT_AVAILABLE);
        MessageId id = AdminClient.decode(
                target.name(),
                response.ext(),
                fields -> MessageId.parse(SendMessage.Answer.from(fields).msgId()));
        return new Copy(target, topic, id.physicalOffset(), response.code());
    }

    /** Where a copy is stored. */
    public record Copy(BrokerClient target, String topic, long physicalOffset, int responseCode) {
        /** Throws if the copy is not durable. */
        public void verifyDurable() {
            if (responseCode != ResponseCode.SUCCESS) {
                throw AdminException.rejected(target + " did not flush or replicate the copy in time (code "
                        + responseCode + "); check its disk and slaves, and run the command again");
            }
        }

        /** Also throws if the broker reported success but made a retry a dead letter. */
        public void verify() {
            verifyDurable();
            if (becameDeadLetter()) {
                throw AdminException.rejected(target + " stored the copy for " + topic
                        + " as a dead letter; give the group a retry queue or, on Apache RocketMQ, stop its orderly"
                        + " consumers, and run the command again");
            }
        }

        /** Whether the broker has durably stored a copy for a retry topic as a dead letter. */
        boolean becameDeadLetter() {
            return responseCode == ResponseCode.SUCCESS
                    && topic.startsWith(Names.RETRY)
                    && target.read(new ViewMessageById(topic, physicalOffset), QueueCursor::records).stream()
                            .anyMatch(Copy::isDeadLetter);
        }

        /** Apache RocketMQ lets the dead letter of a timed copy wait for its timer. */
        private static boolean isDeadLetter(MessageRecord stored) {
            return Objects.requireNonNullElse(
                            MessageProperties.get(stored.properties(), MessageProperties.REAL_TOPIC), stored.topic())
                    .startsWith(Names.DEAD_LETTERS);
        }
    }
}
