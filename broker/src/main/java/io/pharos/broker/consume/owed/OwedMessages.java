package io.pharos.broker.consume.owed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.consume.pop.PopService;
import io.pharos.broker.consume.pop.PopStatus;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.RetryTopics;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.state.topic.WaitingMessages;
import io.pharos.broker.storage.store.RecordScan;
import io.pharos.broker.storage.store.RetryOrigin;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The account of what each consumer group is owed on this broker. Thread-safe; may block on disk I/O.
 *
 * <pre>
 * kind            where it is                                 who contributes it
 * queued          in its queue, from the group's offset on    offsets
 * held            the same, and pulled or leased              offsets, pop
 * waiting retry   in a delay level or a timer                 each {@link WaitingMessages}
 * due retry       in one of the {@link RetryTopics}           offsets, pop
 * dead            in the dead letter topic                    dead letters
 * </pre>
 *
 * <p>A message is stored in its next place before it leaves the previous one. So a reader that visits the places in this order
 * misses none. {@link GroupLag} counts the kinds that a consumer could receive now.
 */
public final class OwedMessages {
    private final MessageStore store;
    private final Topics topics;
    private final Offsets offsets;
    private final PopService pops;
    private final RetryTopics retryTopics;
    private final GroupLag lag;
    private final List<WaitingMessages> waiting;
    private final Predicate<MessageRecord> isSettledLetter;

    /** {@code isSettledLetter} tells whether an operator has dropped a dead letter, or resent it ahead of the others. */
    public OwedMessages(
            MessageStore store,
            Topics topics,
            Offsets offsets,
            PopFeature pops,
            GroupLag lag,
            List<WaitingMessages> waiting,
            Predicate<MessageRecord> isSettledLetter) {
        this.store = store;
        this.topics = topics;
        this.offsets = offsets;
        this.pops = pops.service();
        retryTopics = pops.retryTopics();
        this.lag = lag;
        this.waiting = waiting;
        this.isSettledLetter = isSettledLetter;
    }

    public RetryTopics retryTopics() {
        return retryTopics;
    }

    /** The topics that a group consumes, without its retry topics, as a new set. */
    public Set<String> topicsOf(String group) {
        Set<String> own = new TreeSet<>(lag.topicsOf(group));
        own.removeIf(topic -> topic.startsWith(Names.RETRY));
        return own;
    }

    /** Whether a group has an offset in a topic. */
    public boolean hasStarted(String group, String topic) {
        return !offsets.of(group, topic).isEmpty();
    }

    /** The queued and held messages of a group, and its due retries. */
    public long lagOf(String group) {
        return lag.topicsOf(group).stream()
                .mapToLong(topic -> lagOf(group, topic))
                .sum();
    }

    /** The queued and held messages in one topic. */
    public long lagOf(String group, String topic) {
        return lag.of(group, topic).stream()
                .filter(queue -> queue.state() == GetGroupLag.State.OWED)
                .mapToLong(GetGroupLag.Queue::unconsumed)
                .sum();
    }

    /** A group's view of the configured and the stored queues of a topic. */
    public List<GroupQueue> queuesOf(String group, String topic) {
        TopicConfig config = topics.find(topic);
        return config == null
                ? List.of()
                : IntStream.range(0, Math.max(config.readQueues(), store.queueIdLimit(topic)))
                        .filter(id -> id < config.readQueues() || store.hasQueue(topic, id))
                        .mapToObj(id -> new GroupQueue(group, topic, id))
                        .toList();
    }

    /** The same for several topics. */
    public List<GroupQueue> queuesOf(String group, Collection<String> names) {
        return names.stream().flatMap(topic -> queuesOf(group, topic).stream()).toList();
    }

    /** The group's offset, or the queue's first one. */
    public long offsetOf(GroupQueue queue) throws IOException {
        return Math.max(
                offsets.find(queue.group(), queue.topic(), queue.queueId()).orElse(0),
                store.minOffset(queue.topic(), queue.queueId()));
    }

    /** The offset after the last message that the group's consumers have received. */
    public long pulledOf(GroupQueue queue) {
        return offsets.findPulled(queue.group(), queue.topic(), queue.queueId()).orElse(0);
    }

    public long endOf(GroupQueue queue) throws IOException {
        return store.maxOffset(queue.topic(), queue.queueId());
    }

    /** Whether a pop consumer has finished a message, which may be after its group's offset. */
    public boolean isAcknowledged(GroupQueue queue, long offset) {
        PopStatus status = pops.statusOf(queue, offset);
        return status != null && status.wasPassed() && status.visibleAt() < 0;
    }

    /** Whether a group is owed a record of one of its queues, at or after its offset. */
    public boolean isUnfinished(String group, MessageRecord record) {
        String topic = record.topic();
        return !isAcknowledged(new GroupQueue(group, topic, record.queueId()), record.queueOffset())
                && !RetryOrigin.isDeleted(store, topic, record);
    }

    /** Passes on the delayed and timed records that wait for some topics. */
    public void forEachWaiting(Set<String> destinations, RecordScan.Sink sink) throws IOException {
        for (WaitingMessages part : waiting) {
            part.forEachOf(destinations, sink);
        }
    }

    /** Whether a delayed or timed record has yet to become due. */
    public boolean isWaiting(MessageRecord record) throws IOException {
        for (WaitingMessages part : waiting) {
            if (part.contains(record)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Passes on each retry and each pending dead letter of a group once. The caller must have waited until the log is applied.
     *
     * @param seen collects them, so that a later call omits their copies
     */
    public void forEachFailed(String group, Set<UUID> seen, RecordScan.Sink retries, RecordScan.Sink letters)
            throws IOException {
        // Retries move between the retry topics in both directions, so all offsets are read first.
        Map<GroupQueue, Long> starts = new HashMap<>();
        for (GroupQueue queue : queuesOf(group, retryTopics.of(group))) {
            starts.put(queue, offsetOf(queue));
        }

        RecordScan.Sink once = records -> retries.accept(
                records.stream().filter(record -> seen.add(attemptOf(record))).toList());
        forEachWaiting(retryTopics.of(group), once);
        for (GroupQueue queue : queuesOf(group, retryTopics.of(group))) {
            RecordScan.allBatches(
                    store, queue.name(), starts.getOrDefault(queue, 0L), record -> isUnfinished(group, record), once);
        }
        for (GroupQueue queue : queuesOf(MarkResentLetters.RESEND_GROUP, Names.DEAD_LETTERS + group)) {
            RecordScan.allBatches(
                    store,
                    queue.name(),
                    offsetOf(queue),
                    record -> !isSettledLetter.test(record) && seen.add(attemptOf(record)),
                    letters);
        }
    }

    /** Is the same for all copies of a retry or of a dead letter. */
    private static UUID attemptOf(MessageRecord retry) {
        String names = Stream.of(
                        MessageProperties.RETRY_TOPIC, MessageProperties.ORIGIN_ID, MessageProperties.UNIQUE_KEY)
                .map(name -> MessageProperties.get(retry.properties(), name) + " ")
                .collect(Collectors.joining());
        return UUID.nameUUIDFromBytes((names + retry.topic().startsWith(Names.DEAD_LETTERS) + retry.bornMillis() + " "
                        + retry.reconsumeTimes() + " " + retry.body().hashCode())
                .getBytes(UTF_8));
    }

    /** Counts the retries and the dead letters of a group, by reading them. */
    public long countFailed(String group) throws IOException {
        LongAdder count = new LongAdder();
        RecordScan.Sink counter = records -> count.add(records.size());
        forEachFailed(group, new HashSet<>(), counter, counter);
        return count.sum();
    }

    /** Writes off the messages before an offset that pop consumers hold, retry or have yet to get. */
    public CompletableFuture<Void> finishBefore(GroupQueue queue, long offset) {
        return pops.finish(queue, 0, offset);
    }

    /** Brings the offsets of the groups that pop up to date. */
    public void refresh() {
        pops.publishOffsets();
    }
}
