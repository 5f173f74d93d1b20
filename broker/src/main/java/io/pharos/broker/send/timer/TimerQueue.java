package io.pharos.broker.send.timer;

import io.pharos.base.FileOps;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateFiles;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.remoting.LogLimiter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A priority queue on disk, built as a log-structured merge tree. New timers collect in a buffer, which becomes a
 * sorted run when it is full. Each run is consumed from its head. A timer that is removed out of order gets a tombstone.
 * Only the runs of a stored snapshot survive a restart; the commit log supplies the rest.
 *
 * <p>Thread-safe. Hold its monitor while you use a {@link TimerMerge} or an entry.
 */
final class TimerQueue implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(TimerQueue.class);

    /** Runs of similar size that are merged into one. */
    private static final int FAN_IN = 8;

    /** Runs of this many buffers or more are not merged further. */
    private static final int MAX_MERGED_BUFFERS = 32;

    /** A run is rewritten when only one part in this many is left. */
    private static final int SPARSE_RATIO = 8;

    /** Buffers that may pile up while runs cannot be written. */
    private static final int MAX_BUFFERS = 3;

    private final BackgroundJob writing;
    private final BackgroundJob merges;
    private final Path directory;
    private final RunFormat format;
    private final long bufferBytes;
    private final Executor background;
    private final LogLimiter logLimiter;
    private final TimerBuffer buffer = new TimerBuffer();

    /** The first unconsumed entry of each run. */
    private final Map<TimerRun, TimerRun.Entry> heads = new LinkedHashMap<>();

    /** Consumed or merged runs, which the last stored snapshot may still name. */
    private final Set<TimerRun> obsolete = new HashSet<>();

    /** Merged runs are kept for one more snapshot, because a restart falls back to the previous one if it must. */
    private final Set<TimerRun> retained = new HashSet<>();

    private Set<TimerRun> merging = Set.of();
    private long nextNumber;

    /** Counts the times that all runs were closed, which cancels a merge. */
    private final AtomicLong generation = new AtomicLong();

    /**
     * Creates an empty queue. Call {@link #restore} before using it.
     *
     * @param background merges runs
     */
    TimerQueue(Path directory, long bufferBytes, Executor background, LogLimiter logLimiter) {
        this(directory, RunFormat.TIMERS, bufferBytes, background, logLimiter);
    }

    TimerQueue(Path directory, RunFormat format, long bufferBytes, Executor background, LogLimiter logLimiter) {
        this.format = format;
        String files = format.isHashed() ? "timer name files" : "timer files";
        writing = new BackgroundJob("writing " + files);
        merges = new BackgroundJob("merging " + files);
        this.directory = directory;
        this.bufferBytes = bufferBytes;
        this.background = background;
        this.logLimiter = logLimiter;
    }

    /** Adds a timer whose key has no entry. */
    synchronized void add(TimerKey key, byte[] payload) {
        buffer.put(key, payload);
        maintain();
    }

    /** Removes a timer that is in the queue. */
    synchronized void remove(TimerKey key) {
        if (!buffer.remove(key)) {
            buffer.put(key, new byte[0]);
        }
        maintain();
    }

    /** Whether failing writes have filled the buffer. Does not block. */
    boolean isBacklogged() {
        return buffer.bytes() > MAX_BUFFERS * bufferBytes;
    }

    synchronized boolean isEmpty() {
        return buffer.bytes() == 0 && heads.isEmpty();
    }

    /** Drops cancelled timers at the head, and writes a full buffer. After a failure the next call tries again. */
    synchronized void maintain() {
        try {
            dropCancelled();
            if (buffer.bytes() >= bufferBytes) {
                spill();
            }
            writing.succeeded();
        } catch (IOException failure) {
            writing.failed(failure);
            if (logLimiter.allows()) {
                LOG.error(
                        "timer files cannot be used; check the disk directory=[{}] reason=[{}]",
                        directory,
                        failure.toString());
            }
        }
    }

    List<BackgroundJob> jobs() {
        return List.of(writing, merges);
    }

    private void dropCancelled() throws IOException {
        while (true) {
            TimerEntry first = buffer.seek(TimerKey.FIRST);
            for (TimerEntry head : heads.values()) {
                first = first == null || TimerEntry.ORDER.compare(head, first) < 0 ? head : first;
            }
            if (first == null || !first.isTombstone()) {
                return;
            }
            // The timer goes first: if reading fails in between, a lone tombstone does no harm.
            advance(first.key(), false);
            advance(first.key(), true);
            buffer.remove(first.key());
        }
    }

    private void advance(TimerKey key, boolean tombstone) throws IOException {
        for (Map.Entry<TimerRun, TimerRun.Entry> run : heads.entrySet()) {
            if (run.getValue().key().equals(key) && run.getValue().isTombstone() == tombstone) {
                setHead(run.getKey(), run.getValue().next());
                return;
            }
        }
    }

    private void setHead(TimerRun run, TimerRun.@Nullable Entry head) {
        if (head == null) {
            heads.remove(run);
            obsolete.add(run);
        } else {
            heads.put(run, head);
        }
    }

    /** The entries from a key on. It may return tombstones whose timers were lost. */
    synchronized TimerMerge from(TimerKey key) throws IOException {
        TimerMerge merge = new TimerMerge();
        for (TimerEntry entry : seek(key)) {
            merge.add(entry);
        }
        return merge;
    }

    /** The entry with a key: the tombstone if there is one. */
    synchronized @Nullable TimerEntry find(TimerKey key) throws IOException {
        return seek(key).stream()
                .filter(entry -> entry.key().equals(key))
                .min(TimerEntry.ORDER)
                .orElse(null);
    }

    /** The entries without a tombstone whose keys start with a hash. */
    synchronized List<TimerEntry> withHash(long hash) throws IOException {
        TimerKey first = new TimerKey(hash, 0);
        TimerMerge merge = new TimerMerge();
        merge.add(ifHasHash(buffer.seek(first), hash));
        for (Map.Entry<TimerRun, TimerRun.Entry> run : heads.entrySet()) {
            if (run.getKey().mayContain(hash)) {
                merge.add(ifHasHash(run.getKey().seek(run.getValue(), first), hash));
            }
        }
        List<TimerEntry> found = new ArrayList<>(1);
        for (TimerEntry entry = merge.next(); entry != null && entry.key().dueMillis() == hash; entry = merge.next()) {
            if (!entry.isTombstone()) {
                found.add(entry);
            }
        }
        return found;
    }

    private static @Nullable TimerEntry ifHasHash(@Nullable TimerEntry entry, long hash) {
        return entry != null && entry.key().dueMillis() == hash ? entry : null;
    }

    /** Merges all runs if they are larger than a size. That drops the removed entries of a queue that is not consumed in order. */
    synchronized void compactAbove(long bytes) {
        if (merging.isEmpty() && heads.size() > 1 && bytesLeft(heads.keySet()) > bytes) {
            startMerge(Set.copyOf(heads.keySet()));
        }
    }

    private long bytesLeft(Set<TimerRun> runs) {
        long bytes = 0;
        for (TimerRun run : runs) {
            bytes += run.layout().dataEnd()
                    - Objects.requireNonNull(heads.get(run)).position();
        }
        return bytes;
    }

    private List<TimerEntry> seek(TimerKey key) throws IOException {
        List<TimerEntry> found = new ArrayList<>(heads.size() + 1);
        Optional.ofNullable(buffer.seek(key)).ifPresent(found::add);
        for (Map.Entry<TimerRun, TimerRun.Entry> run : heads.entrySet()) {
            Optional.ofNullable(run.getKey().seek(run.getValue(), key)).ifPresent(found::add);
        }
        return found;
    }

    private void spill() throws IOException {
        if (buffer.bytes() > 0) {
            Files.createDirectories(directory);
            TimerMerge entries = new TimerMerge();
            entries.add(buffer.seek(TimerKey.FIRST));
            Path file = directory.resolve(format.prefix() + nextNumber++);
            TimerRun run = new TimerRun(
                    file, TimerRunWriter.write(file, format, entries, buffer.bytes(), () -> false), format);
            setHead(run, run.entryAt(0));
            buffer.clear();
        }
        startMerge();
    }

    private void startMerge() {
        if (merging.isEmpty()) {
            startMerge(chooseRuns());
        }
    }

    private void startMerge(Set<TimerRun> runs) {
        merging = runs;
        if (!merging.isEmpty()) {
            TimerMerge entries = new TimerMerge();
            merging.forEach(run -> entries.add(heads.get(run)));
            long started = generation.get();
            long bytes = bytesLeft(runs);
            background.execute(() -> merge(entries, bytes, started));
        }
    }

    /** The smallest tier that has enough runs, or else a run that is mostly consumed. */
    private Set<TimerRun> chooseRuns() {
        NavigableMap<Integer, Set<TimerRun>> tiers = new TreeMap<>();
        Set<TimerRun> sparse = Set.of();
        for (Map.Entry<TimerRun, TimerRun.Entry> run : heads.entrySet()) {
            long size = run.getKey().layout().dataEnd();
            long left = size - run.getValue().position();
            if (left < MAX_MERGED_BUFFERS * bufferBytes) {
                int tier = (int) Math.floor(Math.log(2.0 * left / bufferBytes) / Math.log(FAN_IN));
                Set<TimerRun> peers = tiers.computeIfAbsent(tier, first -> new HashSet<>());
                if (peers.size() < FAN_IN) {
                    peers.add(run.getKey());
                }
            }
            if (size > 2 * bufferBytes && left < size / SPARSE_RATIO) {
                sparse = Set.of(run.getKey());
            }
        }
        return tiers.values().stream()
                .filter(peers -> peers.size() == FAN_IN)
                .findFirst()
                .orElse(sparse);
    }

    private void merge(TimerMerge entries, long bytes, long started) {
        Path file = directory.resolve("merging-" + started);
        try {
            TimerRun.Layout layout =
                    TimerRunWriter.write(file, format, entries, bytes, () -> generation.get() != started);
            try (TimerRun written = new TimerRun(file, layout, format)) {
                written.flush();
            }
            finishMerge(file, layout, started);
            merges.succeeded();
        } catch (IOException | RuntimeException | Error failure) {
            synchronized (this) {
                if (generation.get() == started) {
                    merging = Set.of();
                    merges.failed(failure);
                    LOG.warn(
                            "merging timer files failed, retrying directory=[{}] reason=[{}]",
                            directory,
                            failure.toString());
                }
            }
        }
    }

    private synchronized void finishMerge(Path file, TimerRun.Layout layout, long started) throws IOException {
        // Runs are consumed in key order, so all that was consumed during the merge lies before the lowest head.
        TimerKey lowest = merging.stream()
                .map(heads::get)
                .filter(Objects::nonNull)
                .map(TimerEntry::key)
                .min(Comparator.naturalOrder())
                .orElse(null);
        if (generation.get() != started) {
            Files.deleteIfExists(file);
            return;
        }
        TimerRun run =
                new TimerRun(Files.move(file, directory.resolve(format.prefix() + nextNumber++)), layout, format);
        obsolete.add(run);
        TimerRun.Entry first = run.entryAt(0);
        TimerRun.Entry head = first == null || lowest == null ? null : run.seek(first, lowest);
        obsolete.remove(run);
        setHead(run, head);
        merging.forEach(input -> setHead(input, null));
        retained.addAll(merging);
        merging = Set.of();
        startMerge();
    }

    /** Captures the queue. The result's bytes start with {@code prefix}. */
    synchronized StateComponent.Snapshot snapshot(byte[] prefix) throws IOException {
        spill();
        Encoder out = new Encoder().raw(prefix);
        out.int64(nextNumber);
        out.int32(heads.size());
        for (Map.Entry<TimerRun, TimerRun.Entry> run : heads.entrySet()) {
            TimerRun.Layout layout = run.getKey().layout();
            out.int64(Long.parseLong(
                    name(run.getKey().file()).substring(format.prefix().length())));
            out.int64(layout.dataEnd());
            out.int32(layout.indexEntries());
            out.int64(layout.lastKey().dueMillis());
            out.int64(layout.lastKey().id());
            out.int64(run.getValue().position());
        }
        List<TimerRun> named = List.copyOf(heads.keySet());
        List<TimerRun> unnamed = List.copyOf(obsolete);
        return new StateComponent.Snapshot() {
            @Override
            public byte[] encode() throws IOException {
                flush(named);
                return out.toBytes();
            }

            @Override
            public void stored() throws IOException {
                delete(unnamed);
            }
        };
    }

    private void flush(List<TimerRun> runs) throws IOException {
        for (TimerRun run : runs) {
            run.flush();
        }
        if (!runs.isEmpty()) {
            FileOps.system().syncFolder(directory);
        }
    }

    private void delete(List<TimerRun> runs) throws IOException {
        for (TimerRun run : runs) {
            if (forget(run)) {
                run.close();
                Files.deleteIfExists(run.file());
            }
        }
    }

    private synchronized boolean forget(TimerRun run) {
        return !merging.contains(run) && !retained.remove(run) && obsolete.remove(run);
    }

    /** As {@link #snapshot}, and links or copies the runs into a directory. */
    synchronized StateComponent.Snapshot export(byte[] prefix, Path target) throws IOException {
        StateComponent.Snapshot snapshot = snapshot(prefix);
        for (TimerRun run : heads.keySet()) {
            StateFiles.linkOrCopy(run.file(), target);
        }
        byte[] encoded = snapshot.encode();
        return () -> encoded;
    }

    /** Replaces the queue with the runs of an {@link #export}. */
    synchronized void install(Decoder snapshot, Path source) throws IOException {
        takeFiles(source);
        restore(snapshot);
        flush();
    }

    /** The first step of {@link #install}. */
    synchronized void takeFiles(Path source) throws IOException {
        close();
        StateFiles.moveAll(source, format.prefix(), directory);
    }

    synchronized void flush() throws IOException {
        flush(List.copyOf(heads.keySet()));
    }

    /** Replaces the queue with a snapshot, or empties it if that is null. */
    synchronized void restore(@Nullable Decoder snapshot) throws IOException {
        restore(snapshot, snapshot != null);
    }

    /** {@code mayDelete} says that the files which the snapshot does not name are redundant. */
    synchronized void restore(@Nullable Decoder snapshot, boolean mayDelete) throws IOException {
        close();
        Set<Path> unnamed = new HashSet<>(FileOps.system().list(directory));
        boolean isComplete = mayDelete;
        nextNumber = snapshot == null ? 0 : snapshot.int64();
        for (int left = snapshot == null ? 0 : snapshot.int32(); snapshot != null && left > 0; left--) {
            Path file = directory.resolve(format.prefix() + snapshot.int64());
            TimerRun.Layout layout = new TimerRun.Layout(
                    snapshot.int64(), snapshot.int32(), new TimerKey(snapshot.int64(), snapshot.int64()));
            long position = snapshot.int64();
            if (unnamed.remove(file)) {
                TimerRun run = new TimerRun(file, layout, format);
                setHead(run, run.entryAt(position));
            } else {
                isComplete = false;
                LOG.error("timer file is missing, its messages are not delivered file=[{}]", file);
            }
        }
        for (Path file : unnamed) {
            if (!name(file).startsWith("lost-")) {
                setAside(file, isComplete);
            }
        }
    }

    /** Files that a complete snapshot does not name hold nothing that the commit log cannot supply. */
    private void setAside(Path file, boolean isRedundant) throws IOException {
        if (isRedundant) {
            Files.delete(file);
        } else {
            Path kept = Files.move(file, directory.resolve("lost-" + name(file)), StandardCopyOption.REPLACE_EXISTING);
            LOG.error("timer file belongs to no snapshot and was set aside file=[{}]", kept);
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /** Closes all runs and cancels a merge. The files stay. */
    @Override
    public synchronized void close() throws IOException {
        generation.incrementAndGet();
        obsolete.addAll(heads.keySet());
        heads.clear();
        merging = Set.of();
        buffer.clear();
        for (TimerRun run : obsolete) {
            run.close();
        }
        obsolete.clear();
        retained.clear();
    }
}
