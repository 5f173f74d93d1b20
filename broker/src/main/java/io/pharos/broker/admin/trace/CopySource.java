package io.pharos.broker.admin.trace;

import static io.pharos.broker.admin.trace.MessageSearch.property;

import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;
import java.util.function.Predicate;

/**
 * The record that a retry or dead letter was copied from. Its id does not say that, because a producer can send one message
 * object twice, or forward a received one to another topic.
 *
 * <p>Retries and dead letters are followed to the topic's other brokers. If one of them could be a copy of several
 * records, those are {@code unknown}.
 *
 * <p>An orderly consumer sends its dead letter to any broker of its retry topic. A trace misses it on a broker that
 * lacks the traced topic. If the id is stored on several brokers, it counts for the record on its own broker.
 *
 * @param candidates the records of this topic and broker that it may come from
 * @param isCertain whether it is known to come from the only candidate or, if there is none, from this topic
 */
record CopySource(List<MessageRecord> candidates, boolean isCertain) {
    /** Finds the source among the records with the copy's id. */
    static CopySource of(MessageRecord copy, String topic, String group, List<MessageRecord> queued) {
        String named = property(copy, MessageProperties.RETRY_TOPIC);
        boolean namesTopic = named.equals(topic) || named.equals(withoutNamespace(topic, group));
        // A full dead letter names no topic. Apache RocketMQ and earlier builds copied the one that a producer had set.
        List<MessageRecord> candidates = queued.stream()
                .filter(record -> record.physicalOffset() < copy.physicalOffset())
                .filter(record ->
                        namesTopic || named.isEmpty() || named.equals(property(record, MessageProperties.RETRY_TOPIC)))
                .toList();
        long origin = originOffset(copy);
        if (origin >= 0) {
            String originId = property(copy, MessageProperties.ORIGIN_ID);
            candidates = candidates.stream()
                    .filter(record -> record.physicalOffset() == origin
                            || originId.equals(property(record, MessageProperties.ORIGIN_ID)))
                    .toList();
        }
        // The broker's copies keep the time of birth, and a consumer's own copies do not.
        Predicate<MessageRecord> isBornAlike = record ->
                record.bornMillis() == copy.bornMillis() && record.bornHost().equals(copy.bornHost());
        candidates = prefer(
                candidates,
                record -> property(record, MessageProperties.TAGS).equals(property(copy, MessageProperties.TAGS)));
        candidates = prefer(candidates, record -> record.body().equals(copy.body()));
        candidates = prefer(candidates, isBornAlike);
        return new CopySource(
                candidates,
                candidates.isEmpty()
                        ? namesTopic
                        : candidates.size() == 1 && (namesTopic || isBornAlike.test(candidates.get(0))));
    }

    /** A consumer that makes the copy itself, as an orderly one does, names the topic as its application sees it. */
    private static String withoutNamespace(String topic, String group) {
        int length = topic.indexOf('%') + 1;
        return group.regionMatches(0, topic, 0, length) ? topic.substring(length) : topic;
    }

    /**
     * The log offset that a broker has recorded in a copy; -1 if there is none. A consumer records the unique key
     * instead.
     */
    private static long originOffset(MessageRecord copy) {
        String origin = property(copy, MessageProperties.ORIGIN_ID);
        try {
            return origin.equals(MessageSearch.idOf(copy))
                    ? -1
                    : MessageId.parse(origin).physicalOffset();
        } catch (IllegalArgumentException noOffsetId) {
            return -1;
        }
    }

    private static List<MessageRecord> prefer(List<MessageRecord> records, Predicate<MessageRecord> condition) {
        List<MessageRecord> preferred = records.stream().filter(condition).toList();
        return preferred.isEmpty() ? records : preferred;
    }
}
