package io.pharos.broker.timer.internal;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.message.internal.TimerFormat;
import io.pharos.broker.state.internal.Decoder;
import io.pharos.broker.state.internal.Encoder;
import io.pharos.broker.state.internal.Origin;
import io.pharos.broker.state.internal.SnapshotFormat;
import io.pharos.broker.state.internal.StateComponent;
import io.pharos.broker.state.internal.StateTopic;
import io.pharos.broker.state.internal.WayBack;
import io.pharos.broker.topic.internal.parking.Parking;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.LogLimiter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pending timers, derived from the commit log. A record in a timer topic adds one, with a copy of the record. The
 * delivered message or a state record removes it. The master claims a timer before it appends either, so each timer is
 * removed once. Thread-safe.
 */
public final class TimerTable implements StateComponent, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(TimerTable.class);
    private static final String NAME = "timers";
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned(NAME, 1);
    private static final int REMOVAL = 1;
    private static final long BUFFER_BYTES = 8 << 20;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final TimerQueue queue;
    private final History history;
    private final Set<TimerKey> claimed = new HashSet<>();
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    /** For topics that were deleted with pending timers, the offset of the deletion. */
    private final Map<String, Long> deleted = new HashMap<>();

    private volatile boolean hasApacheTimers;
    private volatile LongConsumer onAdded = due -> {};

    /** Replays the timers and then the recalls that Apache RocketMQ left pending before the first snapshot. */
    @FunctionalInterface
    public interface History {
        void replay(Consumer<MessageRecord> visitor) throws IOException;
    }

    /**
     * A pending timer.
     *
     * @param record null if it is corrupt
     */
    record Pending(TimerKey key, @Nullable MessageRecord record) {}

    /**
     * Creates the table.
     *
     * @param background merges the files in the directory
     */
    public TimerTable(Path directory, Executor background, History history, LogLimiter logLimiter) {
        this.queue = new TimerQueue(directory, BUFFER_BYTES, background, logLimiter);
        this.history = history;
    }

    /** Sets the listener that receives the due time of each new timer. */
    public void onAdded(LongConsumer listener) {
        onAdded = listener;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public WayBack wayBack() {
        return WayBack.resumes(
                "Timed messages",
                "The stop hands them over, and Apache RocketMQ 5 delivers them up to a second late. Version 4 has no timers.");
    }

    @Override
    public boolean observe(MessageRecord record, String topic) {
        long source = Origin.TIMER.source(record.preparedOffset());
        if (source >= 0) {
            synchronized (queue) {
                remove(new TimerKey(due(record.properties()), source), topic);
            }
            return true;
        }
        if (topic.equals(TimerFormat.TOPIC)) {
            String properties = record.properties();
            TimerKey key = new TimerKey(due(properties), record.physicalOffset());
            synchronized (queue) {
                add(key, record, realTopic(properties));
            }
            onAdded.accept(key.dueMillis());
            return true;
        }
        try {
            return observeApache(record, topic);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private boolean observeApache(MessageRecord record, String topic) throws IOException {
        boolean isTimerTopic = topic.equals(TimerFormat.APACHE_TOPIC);
        if (!isTimerTopic && !(hasApacheTimers && record.properties().contains("TIMER_DEQUEUE_MS"))) {
            return false;
        }
        String properties = record.properties();
        String target = isTimerTopic ? realTopic(properties) : topic;
        if (SystemTopicNames.isInternal(target)) {
            // Apache RocketMQ also keeps its pop checkpoints in timers.
            return false;
        }
        String recalled = isTimerTopic ? MessageProperties.get(properties, TimerFormat.APACHE_RECALL) : null;
        String uniqueKey = recalled == null
                ? TimedMessages.property(record, MessageProperties.UNIQUE_KEY)
                : recalled.substring(recalled.startsWith(target + "+") ? target.length() + 1 : 0);
        TimerKey key = TimedMessages.apacheKey(due(properties), target, uniqueKey);
        synchronized (queue) {
            if (isTimerTopic && recalled == null) {
                return addApache(key, record, target);
            }
            TimerEntry entry = queue.find(key);
            if (entry == null || entry.isTombstone()) {
                return false;
            }
            remove(key, target);
            return true;
        }
    }

    private boolean addApache(TimerKey first, MessageRecord record, String topic) throws IOException {
        // Apache RocketMQ appends a long timer again every two days.
        boolean isRolled = !TimedMessages.property(record, "TIMER_ROLL_TIMES").isEmpty();
        TimerKey key = first;
        for (TimerEntry entry = queue.find(key); entry != null; entry = queue.find(key)) {
            MessageRecord known = TimedMessages.decode(entry.payload());
            if (isRolled || (known != null && known.physicalOffset() == record.physicalOffset())) {
                return false;
            }
            key = key.next();
        }
        hasApacheTimers = true;
        add(key, record, topic);
        return true;
    }

    private static long due(String properties) {
        return Parking.number(MessageProperties.get(properties, MessageProperties.TIMER_DUE), 0);
    }

    private static String realTopic(String properties) {
        return Objects.requireNonNullElse(MessageProperties.get(properties, MessageProperties.REAL_TOPIC), "");
    }

    private void add(TimerKey key, MessageRecord record, String topic) {
        byte[] payload = new byte[record.size()];
        record.bytes().get(payload);
        queue.add(key, payload);
        counts.merge(topic, 1L, Long::sum);
    }

    private void remove(TimerKey key, String topic) {
        queue.remove(key);
        claimed.remove(key);
        if (key.id() >= deleted.getOrDefault(topic, 0L)) {
            counts.computeIfPresent(topic, (name, count) -> count > 1 ? count - 1 : null);
        }
        resetIfEmpty();
    }

    /** Corrects the counts, in which corrupt timers remain because their topic is unknown. */
    private void resetIfEmpty() {
        if (queue.isEmpty()) {
            counts.clear();
            deleted.clear();
            hasApacheTimers = false;
        }
    }

    /**
     * The state record that removes claimed timers without delivering them.
     *
     * @param topics for each timer, the topic in which it is counted; empty for none
     */
    static byte[] removal(Map<TimerKey, String> topics) {
        Encoder out = new Encoder().int8(REMOVAL);
        topics.forEach(
                (key, topic) -> out.int64(key.dueMillis()).int64(key.id()).shortText(topic));
        return out.toBytes();
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        synchronized (queue) {
            readRemoval(change, this::remove);
        }
    }

    /** Visits the log offsets of the timed messages that a record removes without a delivery, as a recall does. */
    public static void forEachRemoved(MessageRecord record, LongConsumer visitor) {
        ByteBuffer change = StateTopic.changeOf(NAME, record);
        if (change != null) {
            readRemoval(change, (key, topic) -> visitor.accept(key.id()));
        }
    }

    private static void readRemoval(ByteBuffer change, BiConsumer<TimerKey, String> visitor) {
        Decoder in = new Decoder(change);
        in.kind("timer", REMOVAL);
        while (in.hasMore()) {
            visitor.accept(new TimerKey(in.int64(), in.int64()), in.shortText());
        }
    }

    /** The topic's timers no longer count. They stay on disk until they are due. */
    @Override
    public boolean topicDeleted(String topic, long offset) {
        synchronized (queue) {
            boolean hadTimers = counts.remove(topic) != null;
            if (hadTimers) {
                deleted.put(topic, offset);
            }
            return hadTimers;
        }
    }

    /** Whether a timer's topic was deleted after it was stored. The store forgets a deletion when retention passes it. */
    boolean isOrphan(MessageRecord record) {
        synchronized (queue) {
            return !deleted.isEmpty()
                    && record.physicalOffset() < deleted.getOrDefault(realTopic(record.properties()), 0L);
        }
    }

    /** One batch of unclaimed timers from a key on that are due by a time. */
    List<Pending> list(TimerKey from, long dueByMillis) throws IOException {
        return list(from, dueByMillis, claimed);
    }

    /** One batch of all timers from a key on. */
    List<Pending> listWithClaimed(TimerKey from) throws IOException {
        return list(from, Long.MAX_VALUE, Set.of());
    }

    private List<Pending> list(TimerKey from, long dueByMillis, Set<TimerKey> omitted) throws IOException {
        List<Pending> batch = new ArrayList<>();
        long bytes = 0;
        synchronized (queue) {
            TimerMerge merge = queue.from(from);
            while (batch.size() < RemoveTimers.MAX_KEYS && bytes < MAX_BATCH_BYTES) {
                TimerEntry entry = next(merge, omitted);
                if (entry == null || entry.key().dueMillis() > dueByMillis) {
                    break;
                }
                MessageRecord record = TimedMessages.decode(entry.payload());
                batch.add(new Pending(entry.key(), record));
                bytes += record == null ? 0 : record.size();
            }
        }
        return batch;
    }

    private static @Nullable TimerEntry next(TimerMerge merge, Set<TimerKey> omitted) throws IOException {
        TimerEntry entry = merge.next();
        while (entry != null && (entry.isTombstone() || omitted.contains(entry.key()))) {
            entry = merge.next();
        }
        return entry;
    }

    /** Claims one batch of due timers. */
    List<Pending> claimDue(long nowMillis) throws IOException {
        synchronized (queue) {
            queue.maintain();
            resetIfEmpty();
            List<Pending> batch = list(TimerKey.FIRST, nowMillis);
            batch.forEach(timer -> claimed.add(timer.key));
            return batch;
        }
    }

    /** Claims a timer if it is pending, unclaimed and passes a check; otherwise returns null. */
    @Nullable
    Pending claim(TimerKey key, Predicate<@Nullable MessageRecord> check) throws IOException {
        synchronized (queue) {
            TimerEntry entry = queue.find(key);
            if (entry == null || entry.isTombstone()) {
                return null;
            }
            MessageRecord record = TimedMessages.decode(entry.payload());
            return check.test(record) && claimed.add(key) ? new Pending(key, record) : null;
        }
    }

    /** Whether a timer is pending, claimed or not. */
    boolean contains(TimerKey key) throws IOException {
        synchronized (queue) {
            TimerEntry entry = queue.find(key);
            return entry != null && !entry.isTombstone();
        }
    }

    /** Releases claims for which nothing was appended. */
    void release(Collection<TimerKey> keys) {
        synchronized (queue) {
            keys.forEach(claimed::remove);
        }
    }

    void releaseAll() {
        synchronized (queue) {
            claimed.clear();
        }
    }

    /** The earliest due time of an unclaimed timer; {@link Long#MAX_VALUE} if there is none. */
    long nextDueMillis() throws IOException {
        synchronized (queue) {
            TimerEntry entry = next(queue.from(TimerKey.FIRST), claimed);
            return entry == null ? Long.MAX_VALUE : entry.key().dueMillis();
        }
    }

    boolean isBacklogged() {
        return queue.isBacklogged();
    }

    /** The number of pending timers. */
    public long size() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The number of pending timers by real topic. */
    public Map<String, Long> countByTopic() {
        return Map.copyOf(counts);
    }

    @Override
    public Snapshot snapshot() throws IOException {
        synchronized (queue) {
            return queue.snapshot(encodeCounts());
        }
    }

    @Override
    public Snapshot export(Path directory) throws IOException {
        synchronized (queue) {
            return queue.export(encodeCounts(), directory);
        }
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        synchronized (queue) {
            FORMAT.read(snapshot, in -> queue.install(decodeCounts(in), directory));
        }
    }

    @Override
    public void restore(byte @Nullable [] snapshot) throws IOException {
        synchronized (queue) {
            claimed.clear();
            if (snapshot == null) {
                queue.restore(null);
            } else {
                FORMAT.read(snapshot, in -> queue.restore(decodeCounts(in)));
            }
            resetIfEmpty();
            if (snapshot == null) {
                history.replay(record -> observe(record, TimerFormat.APACHE_TOPIC));
                if (size() > 0) {
                    LOG.info("pending timers of Apache RocketMQ imported count=[{}]", size());
                }
            }
        }
    }

    /** Replaces all timers with those in Apache RocketMQ's files. */
    void importAgain() throws IOException {
        synchronized (queue) {
            queue.restore(null, true);
            restore(null);
        }
    }

    private byte[] encodeCounts() {
        Encoder out = FORMAT.encoder();
        out.bool(hasApacheTimers);
        for (Map<String, Long> table : List.of(counts, deleted)) {
            out.int32(table.size());
            for (Map.Entry<String, Long> topic : table.entrySet()) {
                out.utf(topic.getKey());
                out.int64(topic.getValue());
            }
        }
        return out.toBytes();
    }

    /** Returns the rest of the snapshot. */
    private Decoder decodeCounts(Decoder in) {
        hasApacheTimers = in.bool();
        for (Map<String, Long> table : List.of(counts, deleted)) {
            table.clear();
            for (int left = in.int32(); left > 0; left--) {
                table.put(in.utf(), in.int64());
            }
        }
        return in;
    }

    @Override
    public void close() throws IOException {
        queue.close();
    }

    public List<BackgroundJob> jobs() {
        return queue.jobs();
    }
}
