package io.pharos.broker.admin.handler;

import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.retention.policy.Holds;
import io.pharos.broker.retention.policy.RetentionPolicy;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import io.pharos.protocol.internal.group.GetLosses;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.route.Names;
import io.pharos.store.MessageStore;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One pass over the groups for {@link GetLosses}. It may read from disk, but never waits for tiered storage. */
final class LossScan {
    private static final Logger LOG = LoggerFactory.getLogger(LossScan.class);
    private static final int MAX_ENTRIES = 1_000;
    private static final int MAX_DOWNLOADS = 32;

    /** A backlog is reported in the last quarter of its retention, but no earlier than this. */
    private static final long MAX_NOTICE_MILLIS = Duration.ofDays(1).toMillis();

    private static final int NOTICE_DIVISOR = 4;
    private static final int MIN_LETTERS = 5;
    private static final long LETTER_WINDOW_MILLIS =
            Duration.ofMinutes(GetLosses.LETTER_MINUTES).toMillis();

    /** Dead letters that are closer together are one incident. */
    private static final long MIN_LETTER_SPAN_MILLIS = Duration.ofMinutes(1).toMillis();

    /** After this time without a dead letter, a group has stopped making them. */
    private static final long MAX_LETTER_AGE_MILLIS = Duration.ofMinutes(2).toMillis();

    private final MessageStore store;
    private final RetentionPolicy retention;
    private final Holds holds;
    private final GroupLag lag;
    private final Predicate<String> hasConsumers;
    private final SubscribedBacklog subscribed;
    private final long nowMillis;
    private final long lastSegment;
    private final long neededForSpace;
    private final Map<QueueKey, Long> waiting;

    private final List<GetLosses.Backlog> backlogs = new ArrayList<>();
    private final List<GetLosses.Letters> letters = new ArrayList<>();
    private final SortedSet<String> abandoned = new TreeSet<>();
    private final RemoteWaits.Never waits = RemoteWaits.never(MAX_DOWNLOADS);
    private int pending;

    LossScan(
            MessageStore store,
            RetentionPolicy retention,
            Holds holds,
            GroupLag lag,
            Predicate<String> hasConsumers,
            SubscribedBacklog subscribed) {
        this.subscribed = subscribed;
        this.store = store;
        this.retention = retention;
        this.holds = holds;
        this.lag = lag;
        this.hasConsumers = hasConsumers;
        nowMillis = store.expiry().cutoff(0).millis();
        lastSegment = store.expiry().lastSegmentStart();
        neededForSpace = store.expiry().soonDeletedForSpace();
        waiting = new HashMap<>(store.expiry().waiting());
        // A hold has an end of its own, and another group must not rely on it.
        holds.firstHeld().forEach((queue, offset) -> waiting.remove(new QueueKey(queue.topic(), queue.queueId())));
    }

    /** Checks the groups' backlogs in the selected topics. The most urgent come first. */
    GetLosses.Answer run(Iterable<String> groups, Predicate<String> topics) {
        RemoteWaits.run(waits, () -> {
            for (String group : groups) {
                if (!BrokerMetrics.isSystemGroup(group)) {
                    attempt(group, () -> checkLetters(group, topics));
                    lag.topicsOf(group).stream()
                            .filter(topics)
                            .forEach(topic -> attempt(group, () -> checkBacklog(group, topic)));
                }
            }
        });
        backlogs.sort(Comparator.comparingLong(GetLosses.Backlog::leftMillis).thenComparing(GetLosses.Backlog::group));
        letters.sort(Comparator.comparingLong(GetLosses.Letters::count).reversed());
        return new GetLosses.Answer(
                backlogs.stream().limit(MAX_ENTRIES).toList(),
                letters.stream().limit(MAX_ENTRIES).toList(),
                abandoned.stream().limit(MAX_ENTRIES).toList(),
                pending);
    }

    @FunctionalInterface
    private interface Check {
        void run() throws IOException;
    }

    /** A failing disk or bucket has findings of its own. A read of a store time does not throw if its download is pending. */
    private void attempt(String group, Check check) {
        int refusalsBefore = waits.refusals();
        try {
            check.run();
        } catch (IOException | UncheckedIOException failure) {
            LOG.debug("losses not checked group=[{}]", Quoted.bounded(group), failure);
        }
        pending += waits.refusals() > refusalsBefore ? 1 : 0;
    }

    private void checkBacklog(String group, String topic) throws IOException {
        List<Queue> queues = lag.of(group, topic);
        List<Queue> owed = queues.stream()
                .filter(queue -> queue.state() == GetGroupLag.State.OWED && queue.unconsumed() > 0)
                .toList();
        // A consumer without offsets broadcasts, or keeps its own.
        if (owed.isEmpty() || queues.stream().allMatch(queue -> queue.offset() < 0)) {
            return;
        }
        boolean isRunning = hasConsumers.test(group);
        if (!isRunning && owed.stream().anyMatch(queue -> queue.offset() >= 0 && queue.offset() < queue.min())) {
            abandoned.add(group);
            return;
        }
        Optional<GetLosses.Backlog> risk = riskOf(group, topic, owed, isRunning);
        if (risk.isPresent()) {
            List<Queue> matching = subscribed.fromFirstMatch(group, topic, owed);
            if (!matching.equals(owed)) {
                risk = riskOf(group, topic, matching, isRunning);
            }
        }
        risk.ifPresent(backlogs::add);
    }

    private Optional<GetLosses.Backlog> riskOf(String group, String topic, List<Queue> owed, boolean isRunning)
            throws IOException {
        long keepMillis = Math.max(retention.readableMillis(topic), holds.maxAgeMillis(group, topic));
        long leftMillis = Long.MAX_VALUE;
        boolean forSpace = false;
        for (Queue queue : owed) {
            forSpace |= neededForSpace > 0 && isBefore(queue, neededForSpace);
            if (keepMillis != Long.MAX_VALUE && canExpire(queue)) {
                long stored = store.storeTime(topic, queue.queueId(), queue.first());
                if (stored >= 0) {
                    leftMillis = Math.min(leftMillis, keepMillis - Math.max(0, nowMillis - stored));
                }
            }
        }
        if (forSpace || leftMillis < Math.min(keepMillis / NOTICE_DIVISOR, MAX_NOTICE_MILLIS)) {
            return Optional.of(new GetLosses.Backlog(
                    group,
                    topic,
                    owed.stream().mapToLong(Queue::unconsumed).sum(),
                    isRunning,
                    forSpace,
                    forSpace ? 0 : leftMillis,
                    ReserveTime.toHours(keepMillis)));
        }
        return Optional.empty();
    }

    /** A popped message keeps the rest of its queue, and the log's last segment is never deleted. */
    private boolean canExpire(Queue queue) throws IOException {
        return queue.first() < waiting.getOrDefault(new QueueKey(queue.topic(), queue.queueId()), Long.MAX_VALUE)
                && (!retention.expiresWithSegment(queue.topic()) || isBefore(queue, lastSegment));
    }

    private boolean isBefore(Queue queue, long physicalOffset) throws IOException {
        return store.entries(queue.topic(), queue.queueId(), queue.first(), 1).stream()
                .anyMatch(entry -> entry.physicalOffset() < physicalOffset);
    }

    private void checkLetters(String group, Predicate<String> topics) throws IOException {
        String topic = Names.DEAD_LETTERS + group;
        int queues = topics.test(topic) ? store.queueIdLimit(topic) : 0;
        long count = 0;
        long first = Long.MAX_VALUE;
        long last = 0;
        for (int queueId = 0; queueId < queues; queueId++) {
            long end = store.maxOffset(topic, queueId);
            // Entries are local, so the time of an old letter is never downloaded.
            boolean isLocal =
                    end > 0 && !store.entries(topic, queueId, end - 1, 1).isEmpty();
            long newest = isLocal ? store.storeTime(topic, queueId, end - 1) : 0;
            if (newest > nowMillis - LETTER_WINDOW_MILLIS) {
                long start = store.offsetByTime(topic, queueId, nowMillis - LETTER_WINDOW_MILLIS, true);
                count += end - start;
                first = Math.min(first, store.storeTime(topic, queueId, start));
                last = Math.max(last, newest);
            }
        }
        if (count >= MIN_LETTERS
                && last - first >= MIN_LETTER_SPAN_MILLIS
                && last > nowMillis - MAX_LETTER_AGE_MILLIS) {
            letters.add(new GetLosses.Letters(group, count));
        }
    }
}
