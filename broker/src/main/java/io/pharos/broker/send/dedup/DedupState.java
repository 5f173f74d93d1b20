package io.pharos.broker.send.dedup;

import io.pharos.base.Clock;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the {@link IdIndex} from the confirmed records that carry {@link Origin#DEDUP}. A new replica and a backup
 * get a copy. A part of the log that it lacks, the gap, is scanned in the background: after the restore of an early build's backup,
 * after a file was lost, or after the disk was full. Entries of truncated records stay, because a candidate is always
 * compared with the log. Thread-safe.
 */
final class DedupState implements StateComponent {
    private static final Logger LOG = LoggerFactory.getLogger(DedupState.class);

    private static final int FEATURE_LEVEL = 2;
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("deduplication", 1);
    private static final long STEP_BYTES = 8 << 20;

    final IdIndex index;
    private final MessageStore store;
    private final LongSupplier longestWindow;
    private final Clock clock;

    /** Held during a step of the rebuild, and while the state is replaced. */
    private final Object rebuilding = new Object();

    private final AtomicReference<@Nullable Gap> gap = new AtomicReference<>();

    private record Gap(long from, long to) {}

    /**
     * Creates the state.
     *
     * @param longestWindow of all topics, in milliseconds
     */
    DedupState(Path directory, MessageStore store, LongSupplier longestWindow, Clock clock) {
        index = new IdIndex(directory);
        this.store = store;
        this.longestWindow = longestWindow;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "dedup";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends("Deduplication", "Repeated sends are stored twice.");
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public boolean observe(MessageRecord record, String topic) {
        if (Origin.DEDUP.source(record.preparedOffset()) < 0) {
            return false;
        }
        long offset = record.physicalOffset();
        try {
            add(record, topic);
        } catch (IOException failure) {
            long end = offset + record.size();
            Gap before = gap.getAndUpdate(old ->
                    old == null ? new Gap(offset, end) : new Gap(Math.min(old.from, offset), Math.max(old.to, end)));
            if (before == null) {
                LOG.error("deduplication index write failed, its topics refuse sends reason=[{}]", failure.toString());
            }
        }
        return true;
    }

    private void add(MessageRecord record, String topic) throws IOException {
        long window = Origin.DEDUP.source(record.preparedOffset());
        if (window < 0 || record.storeMillis() + window <= clock.wallMillis()) {
            return;
        } else if (!InnerBatch.isBatch(record.sysFlag())) {
            add(DedupId.ofStored(topic, record.properties()), record, 0, window);
            return;
        }
        BatchMembers members;
        try {
            members = BatchMembers.of(record);
        } catch (IOException corrupt) {
            // No consumer gets these messages either, so their repeats must be stored.
            return;
        }
        for (int i = 0; i < members.count(); i++) {
            add(DedupId.ofStored(topic, members.properties(i)), record, i, window);
        }
    }

    private void add(@Nullable DedupId id, MessageRecord record, int member, long window) throws IOException {
        if (id != null) {
            index.add(id, record.physicalOffset() + member, record.storeMillis(), window);
        }
    }

    /** Whether the index has the ids of all applied records. */
    boolean isComplete() {
        return gap.get() == null;
    }

    long ids() {
        return index.count();
    }

    long indexBytes() {
        return index.bytes();
    }

    /** Deletes expired tables. */
    void expire() throws IOException {
        index.expire(store.expiry().cutoff(0).millis());
    }

    /**
     * Scans a part of the gap.
     *
     * @param isMaster a master has the whole log, and a slave may still be copying it
     * @return whether the gap has shrunk
     */
    boolean rebuildStep(boolean isMaster) throws IOException {
        synchronized (rebuilding) {
            Gap current = gap.get();
            if (current == null) {
                return false;
            }
            long window = longestWindow.getAsLong();
            long end = isMaster ? Math.min(current.to, store.logEnd()) : current.to;
            long from = window == 0 ? end : skipExpiredSegments(Math.max(current.from, store.logStart()), window);
            long to = Math.min(Math.min(end, store.readableTo()), from + STEP_BYTES);
            long reached = from < to ? scan(from, to) : from;
            if (reached >= end && window > 0) {
                LOG.info("deduplication index rebuilt ids=[{}]", index.count());
            }
            Gap rest = reached >= end ? null : new Gap(reached, current.to);
            return !current.equals(rest) && gap.compareAndSet(current, rest);
        }
    }

    private long skipExpiredSegments(long from, long windowMillis) {
        long segment = store.log().segmentBytes();
        long cutoff = clock.wallMillis() - windowMillis;
        long start = from;
        for (long next = (from / segment + 1) * segment;
                store.recordAt(next)
                        .filter(first -> first.storeMillis() < cutoff)
                        .isPresent();
                next += segment) {
            start = next;
        }
        return start;
    }

    private long scan(long from, long to) throws IOException {
        try {
            return store.log().scan(from, to, record -> {
                try {
                    add(record, record.topic());
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    @Override
    public Snapshot snapshot() {
        // The gap first, so that the tables have everything before it.
        Gap missing = Objects.requireNonNullElse(gap.get(), new Gap(0, 0));
        SnapshotFormat.Writer tables = index.capture();
        return FORMAT.snapshot(out -> {
            out.int64(missing.from);
            out.int64(missing.to);
            tables.write(out);
        });
    }

    @Override
    public void restore(byte @Nullable [] snapshot) throws IOException {
        if (snapshot == null) {
            startOver(store.logEnd());
            return;
        }
        FORMAT.read(snapshot, in -> restoreTables(in, new Gap(in.int64(), in.int64()), store.logEnd()));
    }

    private void restoreTables(Decoder in, Gap missing, long logEnd) throws IOException {
        try {
            index.restore(in, store.expiry().cutoff(0).millis());
            gap.set(missing.from < missing.to ? missing : null);
        } catch (IOException | BufferUnderflowException unusable) {
            LOG.warn("deduplication index is rebuilt from the commit log reason=[{}]", unusable.toString());
            startOver(Math.max(missing.to, logEnd));
        }
    }

    /** The backups of early builds have only the log's end. The log is then scanned up to it. */
    @Override
    public Snapshot export(Path directory) {
        long end = store.logEnd();
        Gap missing = Objects.requireNonNullElse(gap.get(), new Gap(0, 0));
        SnapshotFormat.Writer tables = index.export(directory);
        return FORMAT.snapshot(out -> {
            out.int64(end);
            out.int64(missing.from);
            out.int64(missing.to);
            tables.write(out);
        });
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        FORMAT.read(snapshot, in -> install(in, directory));
    }

    private void install(Decoder in, Path directory) throws IOException {
        long end = in.int64();
        synchronized (rebuilding) {
            startOver(end);
            if (in.hasMore()) {
                Gap missing = new Gap(in.int64(), in.int64());
                index.copyFrom(directory);
                restoreTables(in, missing, end);
            }
        }
    }

    private void startOver(long gapEnd) throws IOException {
        synchronized (rebuilding) {
            gap.set(gapEnd > 0 ? new Gap(0, gapEnd) : null);
            index.clear();
        }
    }
}
