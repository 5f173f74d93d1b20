package io.pharos.broker.send.timer;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.internal.timer.TimerNames;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pending timers, derived from the commit log. A record in a timer topic adds one, with a copy of the record. The
 * delivered message or a state record removes it. The master claims a timer before it appends either, so each timer is
 * removed once.
 *
 * <p>A record with a name also removes the pending timer of that name, and so does a cancellation. Each replica finds that
 * timer when it applies the record; see {@link NameChanges}. Thread-safe.
 */
public final class TimerTable implements StateComponent, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(TimerTable.class);
    static final String NAME = "timers";
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned(NAME, 1);
    private static final long BUFFER_BYTES = 8 << 20;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final TimerQueue queue;
    private final NameIndex names;
    private final NameChanges changes = new NameChanges();
    private final History history;
    private final Set<TimerKey> claimed = ConcurrentHashMap.newKeySet();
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
    record Pending(TimerKey key, @Nullable MessageRecord record) {
        @Nullable
        TimerName name() {
            return record == null ? null : TimerName.ofWaiting(record.properties());
        }
    }

    /**
     * Creates the table.
     *
     * @param background merges the files in the directory
     */
    public TimerTable(Path directory, Executor background, History history, LogLimiter logLimiter) {
        this.queue = new TimerQueue(directory, BUFFER_BYTES, background, logLimiter);
        names = new NameIndex(directory.resolveSibling("timer-names"), BUFFER_BYTES, background, logLimiter);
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
                "The stop hands them over, and Apache RocketMQ 5 delivers them up to a second late. They lose their names. Version 4 has no timers.");
    }

    @Override
    public boolean observe(MessageRecord record, String topic) {
        try {
            return observeOrFail(record, topic);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private boolean observeOrFail(MessageRecord record, String topic) throws IOException {
        long source = Origin.TIMER.source(record.preparedOffset());
        if (source >= 0) {
            String properties = record.properties();
            String name = MessageProperties.get(properties, TimerNames.FORMER_NAME);
            TimerKey key = new TimerKey(due(properties), source);
            synchronized (queue) {
                remove(key, topic);
                forgetName(name == null ? null : new TimerName(topic, name), key);
            }
            return true;
        }
        if (topic.equals(TimerFormat.TOPIC)) {
            String properties = record.properties();
            TimerKey key = new TimerKey(due(properties), record.physicalOffset());
            TimerName name = TimerName.ofWaiting(properties);
            synchronized (queue) {
                if (name == null) {
                    add(key, record, realTopic(properties));
                } else {
                    addNamed(
                            name,
                            key,
                            record,
                            TimerName.COPIED.equals(MessageProperties.get(properties, TimerNames.ARRIVAL)));
                }
            }
            onAdded.accept(key.dueMillis());
            return true;
        }
        return observeApache(record, topic);
    }

    /** A copy gives way to a timer that was sent no earlier: its replacement, or another copy of it. */
    private void addNamed(TimerName name, TimerKey key, MessageRecord record, boolean isCopy) throws IOException {
        NameIndex.Digest digest = names.digest(name);
        NameIndex.Named earlier;
        try {
            earlier = names.find(digest);
        } catch (IOException unreadable) {
            // Two deliveries are better than none.
            add(key, record, name.topic());
            throw unreadable;
        }
        if (earlier != null) {
            if (isCopy && isLive(earlier.key(), name.topic()) && earlier.bornMillis() >= record.bornMillis()) {
                return;
            }
            removeNamed(name, digest, earlier, key.id());
        }
        add(key, record, name.topic());
        names.add(digest, new NameIndex.Named(key, record.bornMillis()));
    }

    private void removeNamed(TimerName name, NameIndex.Digest digest, NameIndex.Named timer, long offset) {
        if (isLive(timer.key(), name.topic())) {
            changes.hit(name, offset);
        }
        names.remove(digest, timer);
        remove(timer.key(), name.topic());
    }

    private void forgetName(@Nullable TimerName name, TimerKey key) throws IOException {
        if (name != null) {
            NameIndex.Digest digest = names.digest(name);
            NameIndex.Named timer = names.find(digest);
            if (timer != null && timer.key().equals(key)) {
                names.remove(digest, timer);
            }
        }
    }

    /** Whether a timer was stored after the last deletion of its topic. */
    private boolean isLive(TimerKey key, String topic) {
        return key.id() >= deleted.getOrDefault(topic, 0L);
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
        if (isLive(key, topic)) {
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

    @Override
    public void apply(ByteBuffer change, long offset) {
        synchronized (queue) {
            TimerRecords.read(change, this::removeIfPending, name -> cancel(name, offset));
        }
    }

    private void cancel(TimerName name, long offset) {
        try {
            NameIndex.Digest digest = names.digest(name);
            NameIndex.Named timer = names.find(digest);
            if (timer != null) {
                removeNamed(name, digest, timer, offset);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A claim does not keep a timer from being replaced or cancelled by its name. */
    private void removeIfPending(TimerKey key, String topic) {
        if (!names.wasUsed()) {
            remove(key, topic);
            return;
        }
        try {
            TimerEntry entry = queue.find(key);
            if (entry != null && !entry.isTombstone()) {
                MessageRecord record = TimedMessages.decode(entry.payload());
                remove(key, topic);
                forgetName(record == null ? null : TimerName.ofWaiting(record.properties()), key);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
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

    /** The pending timer of a name, claimed or not; null if there is none. */
    @Nullable
    Pending find(TimerName name) throws IOException {
        synchronized (queue) {
            NameIndex.Named timer = names.find(names.digest(name));
            TimerEntry entry = timer == null || !isLive(timer.key(), name.topic()) ? null : queue.find(timer.key());
            return entry == null || entry.isTombstone()
                    ? null
                    : new Pending(entry.key(), TimedMessages.decode(entry.payload()));
        }
    }

    /** A claim ends when its timer is removed. Does not block. */
    boolean isClaimed(TimerKey key) {
        return claimed.contains(key);
    }

    NameChanges changes() {
        return changes;
    }

    /** The number of pending timers that have a name. */
    public long namedSize() {
        return names.size();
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
        return queue.isBacklogged() || names.isBacklogged();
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
            return names.after(queue.snapshot(encodeCounts()), null);
        }
    }

    @Override
    public Snapshot export(Path directory) throws IOException {
        synchronized (queue) {
            return names.after(queue.export(encodeCounts(), directory), directory);
        }
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        synchronized (queue) {
            // First, because the names of these files also have the prefix of the others.
            names.takeFiles(directory);
            FORMAT.read(snapshot, in -> {
                queue.install(decodeCounts(in), directory);
                names.restore(in, true);
            });
            names.flush();
        }
    }

    @Override
    public void restore(byte @Nullable [] snapshot) throws IOException {
        synchronized (queue) {
            claimed.clear();
            if (snapshot == null) {
                queue.restore(null);
                names.restore(null, false);
            } else {
                FORMAT.read(snapshot, in -> {
                    queue.restore(decodeCounts(in));
                    names.restore(in, true);
                });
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
            names.restore(null, true);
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
        try (names) {
            queue.close();
        }
    }

    public List<BackgroundJob> jobs() {
        return Stream.concat(queue.jobs().stream(), names.jobs().stream()).toList();
    }
}
