package io.pharos.broker.consume.lane;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.RecordScan;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Copies what one group is owed to the retry topic or the dead letters of another. Each method returns once its copies are
 * confirmed, so a crash can repeat a batch, and loses nothing. Blocks.
 */
public record LaneCopies(StorageFeature storage, Topics topics, OwedMessages owed, LaneOffsets offsets) {
    /** The broker's properties that a copy gives up, in this order, if it has no space for them. */
    private static final List<String> OPTIONAL = List.of(
            MessageProperties.ORIGIN_ID,
            MessageProperties.TRACE,
            MessageProperties.REGION,
            MessageProperties.CLUSTER,
            TimeToLive.START,
            MessageProperties.RETRY_TOPIC);

    /** Copies the selected messages of a batch at the start of a range. Returns the offset after the batch. */
    long copy(GroupQueue source, long from, long to, String group, Predicate<MessageRecord> selected)
            throws IOException {
        return RecordScan.nextBatch(
                storage.store(), source.name(), from, to, selected, records -> append(records, Names.RETRY + group));
    }

    /** Moves the retries in some retry topics of a lane. */
    void moveDueRetries(String lane, Collection<String> retryTopics, String base) throws IOException {
        for (GroupQueue queue : owed.queuesOf(lane, retryTopics)) {
            long end = owed.endOf(queue);
            for (long offset = owed.offsetOf(queue); offset < end; ) {
                offset = copy(queue, offset, end, base, record -> owed.isUnfinished(lane, record));
                offsets.reset(lane, queue.topic(), Map.of(queue.queueId(), offset));
            }
        }
    }

    /** Copies a lane's retries, which become due at once, and its dead letters, which stay dead letters. */
    void copyFailed(String lane, String base) throws IOException {
        exchangeFailed(lane, base, List.of());
    }

    /** The same, and copies those of other groups to the lane. It does not get its own back. */
    void exchangeFailed(String lane, String base, List<String> others) throws IOException {
        LaneLog.join(storage.state().applied());
        Set<UUID> seen = new HashSet<>();
        for (String from : Stream.concat(Stream.of(lane), others.stream()).toList()) {
            String to = from.equals(lane) ? base : lane;
            owed.forEachFailed(
                    from,
                    seen,
                    records -> append(records, Names.RETRY + to),
                    records -> append(records, Names.DEAD_LETTERS + to));
        }
    }

    private void append(List<MessageRecord> records, String topic) throws IOException {
        if (!records.isEmpty()) {
            topics.createForRetry(topic, 1);
            LaneLog.join(CompletableFuture.allOf(records.stream()
                    .map(record -> storage.state().append(copyOf(record, topic), false))
                    .toArray(CompletableFuture<?>[]::new)));
        }
    }

    private static Message copyOf(MessageRecord record, String topic) {
        Map<String, String> properties = Parking.properties(record);
        boolean hasFailed = topic.startsWith(Names.DEAD_LETTERS)
                || record.topic().startsWith(Names.RETRY)
                || Parking.holdsWaitingMessages(record.topic());
        TimeToLive.carryOver(record, properties);
        if (!hasFailed) {
            properties.put(MessageProperties.RETRY_TOPIC, record.topic());
            properties.put(MessageProperties.ORIGIN_ID, MessageId.text(record.storeHost(), record.physicalOffset()));
        }
        properties
                .keySet()
                .removeAll(Set.of(MessageProperties.DELAY, MessageProperties.REAL_TOPIC, MessageProperties.REAL_QUEUE));
        for (String name : OPTIONAL) {
            if (MessageProperties.format(properties).getBytes(UTF_8).length <= MessageProperties.MAX_BYTES) {
                break;
            }
            properties.remove(name);
        }
        return Parking.copy(record.toMessage(), topic, 0, record.sysFlag(), Origin.SEND_BACK.mark(0), properties);
    }
}
