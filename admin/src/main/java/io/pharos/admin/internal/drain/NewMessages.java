package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a broker stored between two snapshots.
 *
 * @param producers the producers that wrote, as "host to topic"
 * @param onlyDeliveries whether all new messages, if any, are delayed messages that became due
 */
record NewMessages(Set<String> producers, boolean onlyDeliveries) {
    private static final int MAX_INSPECTED_PER_QUEUE = 4_096;

    static NewMessages between(BrokerClient broker, BrokerSnapshot before, BrokerSnapshot after) {
        Set<String> producers = new TreeSet<>();
        boolean onlyDeliveries = true;
        for (NewMessages inTopic : broker.client()
                .map(after.queues().keySet(), topic -> inTopic(broker, topic, before, after))
                .values()) {
            producers.addAll(inTopic.producers());
            onlyDeliveries &= inTopic.onlyDeliveries();
        }
        return new NewMessages(producers, onlyDeliveries);
    }

    private static NewMessages inTopic(BrokerClient broker, String topic, BrokerSnapshot before, BrokerSnapshot after) {
        Set<String> producers = new TreeSet<>();
        boolean onlyDeliveries = true;
        for (int queueId = 0; queueId < after.queuesOf(topic).size() && producers.isEmpty(); queueId++) {
            long start = before.maxOffset(topic, queueId);
            QueueCursor cursor = new QueueCursor(broker, topic, queueId, start, after.maxOffset(topic, queueId));
            try {
                while (cursor.hasNext() && producers.isEmpty() && cursor.offset() - start < MAX_INSPECTED_PER_QUEUE) {
                    for (MessageRecord record : cursor.next()) {
                        if (!isDelivery(record)) {
                            onlyDeliveries = false;
                            producerOf(record, broker.ref()).ifPresent(producers::add);
                        }
                    }
                }
            } catch (AdminException unreadable) {
                if (unreadable.kind() == AdminException.Kind.UNREACHABLE) {
                    throw unreadable;
                }
            }
            if (cursor.hasNext() && producers.isEmpty()) {
                // What was not inspected may be from a producer.
                return new NewMessages(Set.of("(unidentified) to " + topic), false);
            }
        }
        return new NewMessages(producers, onlyDeliveries);
    }

    private static boolean isDelivery(MessageRecord record) {
        return record.topic().equals(MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC))
                && (record.sysFlag() & SysFlag.TRANSACTION) != SysFlag.PREPARED;
    }

    /** Empty for retries, dead letters, due timers, recalls, rechecked transactions and the broker's own records. */
    private static Optional<String> producerOf(MessageRecord record, BrokerRef broker) {
        Map<String, String> properties = MessageProperties.parse(record.properties());
        String topic = BrokerSnapshot.isStaging(record.topic())
                ? properties.getOrDefault(MessageProperties.REAL_TOPIC, record.topic())
                : record.topic();
        boolean rewritten = properties.containsKey(ApacheTimerQueue.RECALL)
                || properties.containsKey("TIMER_DEQUEUE_MS")
                || properties.containsKey("TRANSACTION_CHECK_TIMES");
        return rewritten || !ResourceNames.isUserTopic(topic, broker)
                ? Optional.empty()
                : Optional.of(record.bornHost().address() + " to " + topic);
    }
}
