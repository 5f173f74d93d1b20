package io.pharos.broker.consume.retry;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.send.timer.ApacheDestination;
import io.pharos.broker.send.timer.Timers;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.storage.store.RecordScan;
import io.pharos.broker.storage.store.RetryOrigin;
import io.pharos.broker.storage.takeover.ApachePops;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.internal.pop.ListPopRetries;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves retries between Pharos's forms and Apache RocketMQ's. A pop there reads only {@code %RETRY%GROUP_TOPIC}, a pop in order reads
 * no retry topic, and a pull reads only {@code %RETRY%GROUP}. A copy is stored before its original ends. Blocks.
 */
final class ApacheRetries implements ApacheDestination {
    private static final Logger LOG = LoggerFactory.getLogger(ApacheRetries.class);

    private final RetryMover.Sources sources;
    private final MessageStore store;
    private final OwedMessages owed;
    private final Groups groups;
    private final Timers timers;

    ApacheRetries(RetryMover.Sources sources, Groups groups, Timers timers) {
        this.sources = sources;
        this.groups = groups;
        this.timers = timers;
        store = sources.store();
        owed = sources.owed();
    }

    @Override
    public String of(String topic, MessageRecord record) {
        String group = topic.startsWith(Names.RETRY)
                ? topic.substring(Names.RETRY.length()).split("\\+", -1)[0]
                : "";
        return groups.contains(group) ? created(group, destination(group, topic, record)) : topic;
    }

    private String destination(String group, String topic, MessageRecord record) {
        String origin = originOf(group, topic, record);
        if (origin == null) {
            return topic;
        }
        String ofPops = PopReceipt.storedTopic(group, origin, 1);
        return sources.pops().poppedLast(group, origin) && Names.topicProblem(ofPops) == null
                ? ofPops
                : Names.RETRY + group;
    }

    /** The topic that the consumer has named; null if a retry does not say. */
    private @Nullable String originOf(String group, String topic, MessageRecord record) {
        String plain = Names.RETRY + group;
        if (topic.equals(plain)) {
            return RetryOrigin.of(store, plain, record.properties());
        }
        return topic.startsWith(plain) ? topic.substring(plain.length() + 1) : topic;
    }

    /** The offset makes a retry topic the group's. */
    private String created(String group, String topic) {
        sources.topics().createForRetry(topic, 1);
        if (sources.offsets().find(group, topic, 0).isEmpty()) {
            sources.offsets().commit(group, topic, 0, 0);
        }
        return topic;
    }

    /** Turns the popped messages that wait for a retry into timers, and moves the due retries. No consumer may be served meanwhile. */
    void handOver() throws IOException {
        Set<ListPopRetries.Retry> seen = new HashSet<>();
        for (List<ListPopRetries.Retry> page = movable(); seen.addAll(page); page = movable()) {
            List<CompletableFuture<?>> copies = new ArrayList<>();
            for (ListPopRetries.Retry retry : page) {
                GroupQueue queue = new GroupQueue(retry.group(), retry.topic(), retry.queueId());
                schedule(queue, retry.offset(), retry.attempts(), retry.dueMillis(), copies);
            }
            WayBack.await(copies);
            WayBack.await(page.stream()
                    .map(retry -> sources.pops()
                            .finish(
                                    new GroupQueue(retry.group(), retry.topic(), retry.queueId()),
                                    retry.offset(),
                                    retry.offset() + 1))
                    .toList());
        }
        owed.refresh();
        for (String group : groups.all().keySet()) {
            for (GroupQueue queue : owed.queuesOf(group, owed.retryTopics().of(group))) {
                move(queue);
            }
        }
    }

    /** The others keep their place, so their group's offset stays before them. */
    List<ListPopRetries.Retry> movable() {
        return sources.pops().reports().retries().stream()
                .filter(retry -> !retry.ordered())
                .toList();
    }

    private void schedule(
            GroupQueue queue, long offset, int attempts, long dueMillis, List<CompletableFuture<?>> copies)
            throws IOException {
        RecordScan.nextBatch(store, queue.name(), offset, offset + 1, any -> true, records -> {
            for (MessageRecord record : records) {
                Message retry = copyOf(queue, record, Names.RETRY + queue.group(), attempts);
                copies.add(timers.schedule(retry, dueMillis, false));
            }
        });
    }

    private void move(GroupQueue queue) throws IOException {
        long from = owed.offsetOf(queue);
        long end = owed.endOf(queue);
        Predicate<MessageRecord> isOwed = record -> owed.isUnfinished(queue.group(), record);
        Predicate<MessageRecord> isMisplaced = record -> isOwed.test(record)
                && !destination(queue.group(), queue.topic(), record).equals(queue.topic());
        if (from >= end || RecordScan.run(store, queue.name(), from, end, isMisplaced.negate()) == end) {
            return;
        }
        RecordScan.allBatches(
                store,
                queue.name(),
                from,
                isOwed,
                records -> WayBack.await(records.stream()
                        .map(record -> copyOf(
                                queue,
                                record,
                                created(queue.group(), destination(queue.group(), queue.topic(), record)),
                                0))
                        .map(copy -> sources.log().append(copy, false))
                        .toList()));
        sources.offsets().reset(queue.group(), queue.topic(), queue.queueId(), end);
    }

    private Message copyOf(GroupQueue queue, MessageRecord record, String target, int attempts) {
        Map<String, String> properties = Parking.properties(record);
        String origin = originOf(queue.group(), queue.topic(), record);
        if (origin != null) {
            properties.putIfAbsent(MessageProperties.RETRY_TOPIC, origin);
        }
        Message original = record.toMessage();
        return new Message(
                target,
                0,
                original.flag(),
                original.sysFlag() & ~SysFlag.TRANSACTION,
                original.bornMillis(),
                original.bornHost(),
                original.reconsumeTimes() + attempts,
                0,
                MessageProperties.format(properties),
                original.body());
    }

    /** The groups that pop, and have retries which cannot be handed over: those in a delay level, and any of a group that pops in order. */
    List<String> groupsWithUnreadableRetries() throws IOException {
        Set<String> found = new TreeSet<>();
        Set<String> popping = new HashSet<>();
        for (GroupConfig group : groups.all().values()) {
            String name = group.name();
            if (owed.topicsOf(name).stream().anyMatch(topic -> sources.pops().poppedLast(name, topic))) {
                popping.add(Names.RETRY + name);
                if (group.consumeMessageOrderly() && hasDueRetries(name)) {
                    found.add(name);
                }
            }
        }
        if (!popping.isEmpty()) {
            owed.forEachWaiting(
                    popping,
                    records -> records.forEach(record -> {
                        String topic = requireNonNull(
                                MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC));
                        String name = topic.substring(Names.RETRY.length());
                        GroupConfig group = groups.find(name);
                        boolean isUnreadable = record.topic().equals(DelayLevels.TOPIC)
                                || (group != null && group.consumeMessageOrderly());
                        if (isUnreadable && !destination(name, topic, record).equals(topic)) {
                            found.add(name);
                        }
                    }));
        }
        return List.copyOf(found);
    }

    private boolean hasDueRetries(String group) throws IOException {
        for (GroupQueue queue : owed.queuesOf(group, owed.retryTopics().of(group))) {
            if (owed.offsetOf(queue) < owed.endOf(queue)) {
                return true;
            }
        }
        return false;
    }

    /** Gives each popped message that Apache RocketMQ has left unacknowledged a retry at the end of its invisible time. */
    void takeOver(long timerSlotMillis) throws IOException {
        ApachePops pops = new ApachePops(store, timerSlotMillis);
        List<CompletableFuture<?>> copies = new ArrayList<>();
        for (ApachePops.Pop pop : pops.all()) {
            if (groups.contains(pop.group()) && sources.topics().find(pop.topic()) != null) {
                schedule(
                        new GroupQueue(pop.group(), pop.topic(), pop.queueId()),
                        pop.offset(),
                        1,
                        pop.dueMillis(),
                        copies);
            }
        }
        if (copies.stream().anyMatch(CompletableFuture::isCompletedExceptionally)) {
            throw new IOException("the store has refused the retries of Apache RocketMQ's unacknowledged pop messages;"
                    + " check the disk, or start once with inSyncReplicas=1");
        }
        pops.acknowledge();
        if (!copies.isEmpty()) {
            LOG.info("unacknowledged pop messages of Apache RocketMQ imported count=[{}]", copies.size());
        }
    }
}
