package io.pharos.broker.state.topic;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.storage.store.RetryOrigin;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Moves messages into a system topic, where they wait, and back to their real topic. Thread-safe. */
public record Parking(MessageStore store, Topics topics) {
    /** Whether the records of a topic are delayed, timed or half messages, which name their real topic. */
    public static boolean holdsWaitingMessages(String topic) {
        return topic.equals(DelayLevels.TOPIC)
                || topic.equals(TimerFormat.TOPIC)
                || topic.equals(TransactionFormat.HALF_TOPIC);
    }

    /** The message for queue 0 of a system topic. Adds its destination to the properties. */
    public static Message park(Message message, String systemTopic, Map<String, String> properties) {
        properties.put(MessageProperties.REAL_TOPIC, message.topic());
        properties.put(MessageProperties.REAL_QUEUE, Integer.toString(message.queueId()));
        return copy(message, systemTopic, 0, message.sysFlag(), message.preparedOffset(), properties);
    }

    /** A record's properties without NUL characters, which Apache RocketMQ accepted and the store refuses. */
    public static Map<String, String> properties(MessageRecord record) {
        return MessageProperties.parse(record.properties().replace("\0", ""));
    }

    /**
     * The message for its real topic. Removes its destination from the properties.
     *
     * @param transactionType the transaction bits of the new system flag
     * @return null if the topic was deleted since, or the record names none
     */
    public @Nullable Message unpark(
            MessageRecord parked, Map<String, String> properties, int transactionType, long preparedOffset) {
        String topic = properties.remove(MessageProperties.REAL_TOPIC);
        long queueId = number(properties.remove(MessageProperties.REAL_QUEUE), -1);
        if (topic == null || queueId < 0 || isDeleted(topic, parked)) {
            return null;
        }
        // The topic may have fewer queues now, and removed queues are not consumed.
        TopicConfig config = destination(topic);
        int queues = config == null ? 1 : Math.max(1, Math.max(config.readQueues(), config.writeQueues()));
        int sysFlag = (parked.sysFlag() & ~SysFlag.TRANSACTION) | transactionType;
        return copy(parked.toMessage(), topic, (int) (queueId % queues), sysFlag, preparedOffset, properties);
    }

    /** Whether the topic that a record was sent to is gone. A new topic of the same name does not count. */
    public boolean isDeleted(String topic, MessageRecord parked) {
        return (topics.find(topic) == null && !topic.startsWith(Names.RETRY))
                || parked.physicalOffset() < store.begun(topic)
                || RetryOrigin.isDeleted(store, topic, parked);
    }

    /** How many queues of a topic accept a message that is due, and was not deleted with it; 0 if the topic is gone. May block. */
    public int writeQueues(String topic) {
        TopicConfig config = destination(topic);
        return config != null ? Math.max(1, config.writeQueues()) : topic.startsWith(Names.RETRY) ? 1 : 0;
    }

    /** A retry topic may be missing: a heartbeat creates it only at a master that can write its log. */
    private @Nullable TopicConfig destination(String topic) {
        try {
            return topic.startsWith(Names.RETRY) ? topics.createForRetry(topic, 1) : topics.find(topic);
        } catch (RequestFailed notCreated) {
            // The queue keeps the message, and the group's next heartbeat creates the topic.
            return null;
        }
    }

    /** The number in a property, or a default if it is absent or malformed. */
    public static long number(@Nullable String text, long otherwise) {
        try {
            return text == null ? otherwise : Long.parseLong(text);
        } catch (NumberFormatException malformed) {
            return otherwise;
        }
    }

    /** The message with another destination and other properties. */
    public static Message copy(
            Message message,
            String topic,
            int queueId,
            int sysFlag,
            long preparedOffset,
            Map<String, String> properties) {
        return new Message(
                topic,
                queueId,
                message.flag(),
                sysFlag,
                message.bornMillis(),
                message.bornHost(),
                message.reconsumeTimes(),
                preparedOffset,
                MessageProperties.format(properties),
                message.body());
    }

    /** Whether a parked record is to be delivered to one of some topics. */
    public boolean waitsFor(Set<String> destinations, MessageRecord parked) {
        String topic = MessageProperties.get(parked.properties(), MessageProperties.REAL_TOPIC);
        return topic != null && destinations.contains(topic) && !isDeleted(topic, parked);
    }
}
