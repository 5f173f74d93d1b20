package io.pharos.broker.retention.policy;

import static java.util.Objects.requireNonNull;

import io.pharos.base.Clock;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import io.pharos.store.StoreRefused;
import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** On a master, raises the minimum offsets of topics with a retention of their own. {@link #run} belongs to one thread, and blocks. */
public final class Expirer implements MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(Expirer.class);

    /** A topic is checked this many times within its retention, and at least once an hour. */
    private static final int CHECKS_PER_RETENTION = 60;

    private static final long MAX_PERIOD_MILLIS = Duration.ofHours(1).toMillis();
    private static final int MAX_RECORD_BYTES = 32 << 10;
    private static final int BYTES_PER_QUEUE = 12;
    private static final int BYTES_PER_TOPIC = 15;

    private final Topics topics;
    private final RetentionTable table;
    private final MessageStore store;
    private final StateWriter log;
    private final MemoryAccount memory;
    private final Leases leases;
    private final BooleanSupplier isClockConfirmed;
    private final PendingChanges pendingChanges;

    private final LogLimiter logLimiter;
    private final BackgroundJob job = new BackgroundJob("retention of topics");

    /** Those whose last check has failed. */
    private final Set<String> failedTopics = new HashSet<>();

    private final Map<String, Check> checks = new HashMap<>();
    private final List<RetentionTable.Expiry> pending = new ArrayList<>();
    private int pendingBytes;
    private volatile boolean isMaster;

    /** The messages that pop has delivered and that are not acknowledged. */
    @FunctionalInterface
    public interface Leases {
        /** For each queue of these topics, the lowest leased offset whose invisible time ends after the topic's time. */
        Map<QueueName, Long> lowestVisibleAfter(Map<String, Long> millisByTopic);
    }

    private record Check(long version, long millis) {}

    public Expirer(
            Topics topics,
            RetentionTable table,
            MessageStore store,
            StateWriter log,
            MemoryAccount memory,
            Leases leases,
            BooleanSupplier isClockConfirmed,
            PendingChanges pendingChanges,
            Clock clock) {
        this.topics = topics;
        this.table = table;
        this.store = store;
        this.log = log;
        this.memory = memory;
        this.leases = leases;
        this.isClockConfirmed = isClockConfirmed;
        this.pendingChanges = pendingChanges;

        logLimiter = new LogLimiter(clock, "retention", Duration.ofMinutes(1), 5);
    }

    @Override
    public void start() {
        try {
            for (String topic : table.topics()) {
                resumeLostQueues(topic);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        isMaster = true;
    }

    /** A queue without files and messages would start at 0, and its new messages would count as expired. */
    private void resumeLostQueues(String topic) throws IOException {
        for (Map.Entry<Integer, Long> queue :
                table.get(topic).expiredBefore().toMap().entrySet()) {
            if (!store.hasQueue(topic, queue.getKey())) {
                store.localTier().resumeQueue(new QueueKey(topic, queue.getKey()), queue.getValue());
            }
        }
    }

    @Override
    public synchronized void stop() {
        isMaster = false;
    }

    /** Expires the messages of the topics that are due. */
    public void run() {
        if (!isMaster || !isClockConfirmed.getAsBoolean()) {
            checks.clear();
            failedTopics.clear();
            job.succeeded();
            return;
        }
        checks.keySet().retainAll(table.topics());
        Map<String, Cutoff> cutoffs = due(store.expiry().cutoff(0).millis());
        if (!cutoffs.isEmpty()) {
            expire(cutoffs);
        }
        failedTopics.retainAll(checks.keySet());
        if (failedTopics.isEmpty()) {
            job.succeeded();
        }
    }

    public BackgroundJob job() {
        return job;
    }

    private void expire(Map<String, Cutoff> cutoffs) {
        failedTopics.removeAll(cutoffs.keySet());
        Map<QueueName, Long> leased = leases.lowestVisibleAfter(cutoffs.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, topic -> topic.getValue().millis())));
        cutoffs.forEach((topic, cutoff) -> {
            try {
                expire(topic, requireNonNull(checks.get(topic)).version, cutoff, leased);
            } catch (IOException | UncheckedIOException failure) {
                failedTopics.add(topic);
                job.failed(failure);
                warn(topic, failure.toString());
            }
        });
        flush();
    }

    /** The topics to check now. */
    private Map<String, Cutoff> due(long nowMillis) {
        Map<String, Cutoff> cutoffs = new HashMap<>();
        for (String topic : table.topics()) {
            RetentionTable.Entry entry = table.get(topic);
            long retention = ReserveTime.toMillis(entry.hours());
            Check last = checks.get(topic);
            boolean isDue = last == null
                    || last.version != entry.version()
                    || Math.abs(nowMillis - last.millis)
                            >= Math.min(MAX_PERIOD_MILLIS, retention / CHECKS_PER_RETENTION);
            if (isDue
                    && !pendingChanges.topics().contains(topic)
                    && retention < nowMillis
                    && RetentionPolicy.isActive(ReserveTime.hoursOf(topics.find(topic)), entry)) {
                checks.put(topic, new Check(entry.version(), nowMillis));
                cutoffs.put(topic, store.expiry().cutoff(retention));
            }
        }
        return cutoffs;
    }

    private void expire(String topic, long version, Cutoff cutoff, Map<QueueName, Long> leased) throws IOException {
        long begun = store.begun(topic);
        int queues = queueCount(topic);
        if (!memory.hasRoomFor(table.growth(topic, queues))) {
            warn(topic, "the memory budget is exhausted");
            return;
        }
        Map<Integer, Long> offsets = new TreeMap<>();
        for (int queueId = 0; queueId < queues && isMaster; queueId++) {
            long min = store.minOffset(topic, queueId);
            long limit = Math.min(
                    store.maxOffset(topic, queueId),
                    leased.getOrDefault(new QueueName(topic, queueId), Long.MAX_VALUE));
            if (min < limit) {
                long offset = Math.min(limit, store.expiry().firstUnexpired(new QueueKey(topic, queueId), cutoff));
                if (offset > min) {
                    offsets.put(queueId, offset);
                }
            }
            boolean isComplete = queueId == queues - 1 || offsets.size() * BYTES_PER_QUEUE >= MAX_RECORD_BYTES;
            if (isComplete && !offsets.isEmpty() && store.begun(topic) == begun) {
                add(new RetentionTable.Expiry(topic, version, offsets));
                offsets = new TreeMap<>();
            }
        }
    }

    /** Includes the queues that a topic had before it was shrunk. */
    private int queueCount(String topic) {
        TopicConfig config = topics.find(topic);
        int count = config == null ? 0 : Math.max(config.readQueues(), config.writeQueues());
        return Math.max(count, store.queueIdLimit(topic));
    }

    private void add(RetentionTable.Expiry expiry) {
        pending.add(expiry);
        pendingBytes += BYTES_PER_TOPIC
                + expiry.topic().length()
                + BYTES_PER_QUEUE * expiry.offsets().size();
        if (pendingBytes >= MAX_RECORD_BYTES) {
            flush();
        }
    }

    /** The topics of a refused record are checked again in the next run, and a new master checks them all. */
    private synchronized void flush() {
        try {
            if (isMaster && !pending.isEmpty()) {
                var unused = log.commit(table, RetentionTable.expiryRecord(pending));
            }
        } catch (StoreRefused refused) {
            pending.forEach(expiry -> checks.remove(expiry.topic()));
            warn(pending.get(0).topic(), String.valueOf(refused.getMessage()));
        } finally {
            pending.clear();
            pendingBytes = 0;
        }
    }

    private void warn(String topic, String reason) {
        if (logLimiter.allows()) {
            LOG.warn("expired messages stay readable until the next check topic=[{}] reason=[{}]", topic, reason);
        }
    }
}
