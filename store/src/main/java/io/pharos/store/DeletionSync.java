package io.pharos.store;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogScanner;
import io.pharos.store.log.RawBatch;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.QueueDispatcher;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import io.pharos.store.replica.LogBase;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a replica the topic deletions of its master. A deletion removes queues, so truncating its record does not undo
 * it: the queues must be built from the log again. Used once, while nothing is appended and no checkpoint is written.
 */
final class DeletionSync {
    private static final Logger LOG = LoggerFactory.getLogger(DeletionSync.class);

    private final CommitLog log;
    private final Queues queues;
    private final QueueDispatcher dispatcher;
    private final OffsetTracker tracker;
    private final LogBase base;

    /** Both logs have the records from this offset on. Before it, the master may have forgotten a deletion. */
    private final long sharedStart;

    DeletionSync(CommitLog log, Queues queues, DelayLevels delays, OffsetTracker tracker, LogBase base) {
        this.log = log;
        this.queues = queues;
        this.tracker = tracker;
        this.base = base;
        dispatcher =
                new QueueDispatcher(log, queues, delays, problem -> LOG.warn("queue rebuilt problem=[{}]", problem));
        sharedStart = Math.max(log.start(), base.start());
    }

    /** Changes the queues in memory. A checkpoint must follow. */
    void adopt(Map<String, Long> masters) throws IOException {
        Set<String> topics = new HashSet<>(queues.begun().keySet());
        masters.keySet().stream().filter(RawBatch::isDirectoryName).forEach(topics::add);
        Set<String> different = new HashSet<>();
        for (String topic : topics) {
            long own = queues.begun(topic);
            long theirs = masters.getOrDefault(topic, 0L);
            if (own == theirs || Math.max(own, theirs) < sharedStart) {
                continue;
            }
            if (!haveSameEffect(topic, Math.min(own, theirs), Math.max(own, theirs))) {
                queues.forget(topic, queues.unopened(topic));
                different.add(topic);
            }
            queues.beginAnew(topic, theirs);
        }
        if (!different.isEmpty()) {
            rebuild(different);
        }
    }

    /** For one deletion, a slave has the offset of its record, and the master that served it a slightly later one. */
    private boolean haveSameEffect(String topic, long earlier, long later) throws IOException {
        if (earlier == 0 || earlier < sharedStart) {
            return false;
        }
        AtomicBoolean hasMessage = new AtomicBoolean();
        LogScanner.from(log, earlier)
                .walk(
                        Math.min(later, log.end()),
                        Integer.MAX_VALUE,
                        record -> hasMessage.compareAndSet(false, record.topic().equals(topic)));
        return !hasMessage.get();
    }

    private void rebuild(Set<String> topics) throws IOException {
        long from = Math.max(
                sharedStart, topics.stream().mapToLong(queues::begun).min().orElseThrow());
        if (from < log.end()) {
            LOG.warn("rebuilding queues, because the master has other topic deletions topics=[{}]", topics);
        }
        Set<ConsumeQueue> rebuilt = new HashSet<>();
        LogScanner scanner = LogScanner.from(log, from);
        LogScanner.Visitor visitor = record -> {
            if (topics.contains(record.topic())) {
                dispatch(record, rebuilt);
            }
        };
        while (scanner.walk(log.end(), Queues.MANY_ENTRIES, visitor) > 0) {
            dispatcher.spill(scanner.at());
        }
        dispatcher.reportMisplaced();
        for (String topic : topics) {
            resumeEmptyQueues(topic, rebuilt);
        }
        for (ConsumeQueue queue : rebuilt) {
            boolean unused = queue.publishBefore(log.confirmed());
            queue.start();
            tracker.track(queue);
            queues.trim();
        }
    }

    private void dispatch(MessageRecord record, Set<ConsumeQueue> rebuilt) throws IOException {
        if (dispatcher.belongsInQueue(record, record.topic())) {
            ConsumeQueue queue = queues.findOrCreate(record.topic(), record.queueId());
            rebuilt.add(queue);
            if (!dispatcher.dispatch(queue, record)) {
                LOG.error("impossible queue offset, record skipped offset=[{}]", record.physicalOffset());
            }
        }
    }

    /** A queue whose messages are all before the shared start must not restart at offset 0. */
    private void resumeEmptyQueues(String topic, Set<ConsumeQueue> rebuilt) throws IOException {
        if (queues.begun(topic) > sharedStart) {
            return;
        }
        for (var end : base.emptyQueues().getOrDefault(topic, Map.of()).entrySet()) {
            queues.resumeAt(new QueueKey(topic, end.getKey()), end.getValue());
            rebuilt.add(queues.findOrCreate(topic, end.getKey()));
        }
    }
}
