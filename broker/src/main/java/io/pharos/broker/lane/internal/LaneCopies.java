package io.pharos.broker.lane.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.broker.state.internal.Origin;
import io.pharos.broker.storage.internal.RetryOrigin;
import io.pharos.broker.topic.internal.parking.Parking;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Copies a lane's messages and retries to the retry topic of its base group. The lane moves past them once the copies are
 * confirmed, so a crash can repeat a batch, and loses nothing. Blocks.
 */
record LaneCopies(LaneContext context) {
    private static final int MAX_SCANNED = 20_000;
    private static final int MAX_BYTES = 1 << 20;

    /** The broker's properties that a copy gives up, in this order, if it has no space for them. */
    private static final List<String> OPTIONAL = List.of(
            MessageProperties.ORIGIN_ID,
            MessageProperties.TRACE,
            MessageProperties.REGION,
            MessageProperties.CLUSTER,
            MessageProperties.RETRY_TOPIC);

    /** Copies the selected messages of a batch at the start of a range. Returns the offset after the batch. */
    long copy(GroupQueue source, long from, long to, String base, Predicate<MessageRecord> selected)
            throws IOException {
        List<Message> copies = new ArrayList<>();
        int[] bytes = {0};
        long next = RecordScan.run(context.store(), source, from, Math.min(to, from + MAX_SCANNED), record -> {
            if (bytes[0] >= MAX_BYTES) {
                return false;
            }
            if (selected.test(record)) {
                copies.add(copyOf(record.copy(), base));
                bytes[0] += record.size();
            }
            return true;
        });
        if (!copies.isEmpty()) {
            context.topics().createForRetry(Names.RETRY + base, 1);
            LaneContext.join(CompletableFuture.allOf(copies.stream()
                    .map(copy -> context.storage().state().append(copy, false))
                    .toArray(CompletableFuture<?>[]::new)));
        }
        return next;
    }

    private static Message copyOf(MessageRecord record, String base) {
        Map<String, String> properties = Parking.properties(record);
        if (!record.topic().startsWith(Names.RETRY) && !record.topic().equals(DelayLevels.TOPIC)) {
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
        return Parking.copy(
                record.toMessage(), Names.RETRY + base, 0, record.sysFlag(), Origin.SEND_BACK.mark(0), properties);
    }

    /** The queues of a lane's retries of some topics. */
    List<GroupQueue> retryQueues(String lane, Collection<String> topics) {
        return Stream.concat(
                        Stream.of(Names.RETRY + lane),
                        topics.stream().flatMap(topic -> context.pops().retryTopics(lane, topic).stream()))
                .flatMap(topic -> context.queuesOf(lane, topic).stream())
                .toList();
    }

    /** Moves the retries that are due. */
    void moveRetries(List<GroupQueue> queues, String base) throws IOException {
        moveRetries(queues, base, record -> true);
    }

    private void moveRetries(List<GroupQueue> queues, String base, Predicate<MessageRecord> isNew) throws IOException {
        for (GroupQueue queue : queues) {
            long end = context.endOf(queue);
            for (long offset = context.offsetOf(queue); offset < end; ) {
                offset = copy(
                        queue,
                        offset,
                        end,
                        base,
                        record -> !context.isAcknowledged(queue, record.queueOffset())
                                && !RetryOrigin.isDeleted(context.store(), queue.topic(), record)
                                && isNew.test(record));
                context.offsets().reset(queue.group(), queue.topic(), queue.queueId(), offset);
                context.resets().reset(queue.group(), queue.topic(), Set.of(queue.queueId()));
            }
        }
    }

    /** Also moves the retries that still wait for their delay, because they would be deleted with the lane. */
    void moveAllRetries(String lane, String base) throws IOException {
        String retries = Names.RETRY + lane;
        // Read first, so that a retry that becomes due meanwhile is found twice, and not missed.
        Map<Integer, Long> released = Map.copyOf(context.delays().progress().offsets());
        Set<String> moved = new HashSet<>();
        moveRetries(retryQueues(lane, context.offsets().topicsOf(lane)), base, record -> {
            moved.add(attemptOf(record));
            return true;
        });
        Parking parking = new Parking(context.store(), context.topics());
        for (int queueId = 0; queueId < context.store().queueIdLimit(DelayLevels.TOPIC); queueId++) {
            GroupQueue level = new GroupQueue(lane, DelayLevels.TOPIC, queueId);
            long end = context.endOf(level);
            for (long offset = released.getOrDefault(queueId + 1, 0L); offset < end; ) {
                offset = copy(
                        level,
                        offset,
                        end,
                        base,
                        record ->
                                retries.equals(MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC))
                                        && !parking.isDeleted(retries, record)
                                        && !moved.contains(attemptOf(record)));
            }
        }
    }

    private static String attemptOf(MessageRecord retry) {
        LaneMessage message = LaneMessage.of(retry);
        return message.property(MessageProperties.ORIGIN_ID) + " " + message.property(MessageProperties.UNIQUE_KEY)
                + " " + retry.reconsumeTimes() + " " + retry.body().hashCode();
    }
}
