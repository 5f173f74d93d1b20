package io.pharos.broker.send.dedup;

import io.pharos.base.FileOps;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The ids of all windows, in {@link IdTable}s outside the heap. A table is deleted whole once its last id has expired.
 * Thread-safe; a lookup never waits for a file operation.
 */
final class IdIndex implements Owners {
    private static final String EXPORT_PREFIX = "dedup-";
    private static final int GROWTH = 8;

    /** A table accepts ids for one window, and at least this long. */
    private static final long MIN_OPEN_MILLIS = 60_000;

    private final Path directory;

    /** Held while tables are created or deleted. */
    private final Object files = new Object();

    // Guarded by this.
    private final List<IdTable> tables = new ArrayList<>();
    private final Set<IdTable> unflushed = new HashSet<>();

    private volatile long seed = new SecureRandom().nextLong();
    private volatile long count;
    private long nextNumber;

    IdIndex(Path directory) {
        this.directory = directory;
    }

    long hash(DedupId id) {
        return id.hash(seed);
    }

    /** Includes expired ids whose table is still in use. */
    long count() {
        return count;
    }

    @Override
    public synchronized long usedBy(String topic) {
        return tables.stream().mapToLong(table -> table.byTopic.usedBy(topic)).sum();
    }

    @Override
    public synchronized Collection<String> names() {
        return tables.stream()
                .flatMap(table -> table.byTopic.names().stream())
                .distinct()
                .toList();
    }

    synchronized long bytes() {
        return tables.stream()
                .mapToLong(table -> (long) table.header.slots() * Long.BYTES)
                .sum();
    }

    /** The offsets of the records that may have an id. Almost always empty for a new one. */
    synchronized void find(long hash, LongConsumer candidates) {
        for (int i = 0; i < tables.size(); i++) {
            tables.get(i).find(hash, candidates);
        }
    }

    /** Waits for the disk if it needs a new table. */
    void add(DedupId id, long physicalOffset, long storeMillis, long windowMillis) throws IOException {
        long hash = hash(id);
        if (tryAdd(id.topic(), hash, physicalOffset, storeMillis, windowMillis)) {
            return;
        }
        synchronized (files) {
            while (!tryAdd(id.topic(), hash, physicalOffset, storeMillis, windowMillis)) {
                int windowClass = classOf(windowMillis);
                IdTable created = IdTable.create(
                        directory,
                        new IdTable.Header(
                                nextNumber++,
                                nextSize(windowClass),
                                IdTable.Header.baseFor(physicalOffset),
                                windowClass,
                                storeMillis));
                synchronized (this) {
                    tables.add(created);
                }
            }
        }
    }

    private synchronized boolean tryAdd(
            String topic, long hash, long physicalOffset, long storeMillis, long windowMillis) {
        IdTable table = newest(classOf(windowMillis));
        if (table == null
                || table.isFull()
                || !table.canAddress(physicalOffset)
                || storeMillis - table.header.firstMillis() > Math.max(MIN_OPEN_MILLIS, windowMillis)) {
            return false;
        }
        int before = table.count();
        table.add(hash, physicalOffset, storeMillis + windowMillis);
        count = count + table.count() - before;
        table.byTopic.add(topic, (long) table.count() - before);
        unflushed.add(table);
        return true;
    }

    /** Windows of one class differ by a factor of four at most. */
    private static int classOf(long windowMillis) {
        return (Long.SIZE - Long.numberOfLeadingZeros(Math.max(MIN_OPEN_MILLIS, windowMillis))) / 2;
    }

    private @Nullable IdTable newest(int windowClass) {
        for (int i = tables.size() - 1; i >= 0; i--) {
            if (tables.get(i).header.windowClass() == windowClass) {
                return tables.get(i);
            }
        }
        return null;
    }

    private synchronized int nextSize(int windowClass) {
        IdTable last = newest(windowClass);
        long wanted = last == null ? 0 : (long) last.count() * (last.isFull() ? 2 * GROWTH : 4);
        return (int) Math.max(IdTable.MIN_SLOTS, Math.min(IdTable.MAX_SLOTS, Long.highestOneBit(wanted)));
    }

    /** Deletes the tables whose ids have all expired. */
    void expire(long nowMillis) throws IOException {
        synchronized (files) {
            List<IdTable> expired;
            synchronized (this) {
                expired = tables.stream()
                        .filter(table -> table.expiresMillis() <= nowMillis)
                        .toList();
                tables.removeAll(expired);
                expired.forEach(unflushed::remove);
                count = tables.stream().mapToLong(IdTable::count).sum();
            }
            for (IdTable table : expired) {
                table.delete();
            }
        }
    }

    /** Captures the list of tables. Writing it flushes them first. */
    synchronized SnapshotFormat.Writer capture() {
        long capturedSeed = seed;
        List<IdTable.Summary> summaries = tables.stream().map(IdTable::summary).toList();
        return out -> {
            flush();
            out.int64(capturedSeed);
            out.int32(summaries.size());
            for (IdTable.Summary table : summaries) {
                out.int64(table.header().number());
                out.int32(table.header().slots());
                out.int64(table.header().baseOffset());
                out.int32(table.header().windowClass());
                out.int64(table.header().firstMillis());
                out.int32(table.count());
                out.int64(table.checksum());
                out.int64(table.expiresMillis());
            }
        };
    }

    /** As {@link #capture}. Writing it copies the tables into a directory, with whatever ids they have gained since. */
    synchronized SnapshotFormat.Writer export(Path target) {
        List<Path> sources = tables.stream().map(table -> table.file).toList();
        SnapshotFormat.Writer list = capture();
        return out -> {
            for (Path file : sources) {
                try {
                    Files.copy(file, target.resolve(EXPORT_PREFIX + file.getFileName()));
                } catch (NoSuchFileException expired) {
                    // The reader skips an expired table.
                }
            }
            list.write(out);
        };
    }

    /** Copies the files of an {@link #export} for {@link #restore}. The index must be empty. */
    void copyFrom(Path source) throws IOException {
        for (Path file : FileOps.system().list(source)) {
            String name = String.valueOf(file.getFileName());
            if (name.matches(EXPORT_PREFIX + "\\d+")) {
                Path copy = Files.copy(
                        file, Files.createDirectories(directory).resolve(name.substring(EXPORT_PREFIX.length())));
                StateFiles.fsync(copy);
                FileOps.system().syncFolder(directory);
            }
        }
    }

    private void flush() throws IOException {
        List<IdTable> changed;
        synchronized (this) {
            changed = List.copyOf(unflushed);
            unflushed.clear();
        }
        try {
            for (IdTable table : changed) {
                table.flush();
            }
            if (!changed.isEmpty() && Files.isDirectory(directory)) {
                FileOps.system().syncFolder(directory);
            }
        } catch (IOException failure) {
            synchronized (this) {
                changed.stream().filter(tables::contains).forEach(unflushed::add);
            }
            throw failure;
        }
    }

    /**
     * Opens the unexpired tables of a {@link #capture}, and deletes all other files. The index must be empty.
     *
     * @throws IOException if one is missing or corrupt
     */
    void restore(Decoder in, long nowMillis) throws IOException {
        synchronized (files) {
            seed = in.int64();
            List<IdTable> opened = new ArrayList<>();
            for (int left = in.int32(); left > 0; left--) {
                IdTable.Header header = new IdTable.Header(in.int64(), in.int32(), in.int64(), in.int32(), in.int64());
                IdTable.Summary summary = new IdTable.Summary(header, in.int32(), in.int64(), in.int64());
                nextNumber = Math.max(nextNumber, header.number() + 1);
                if (summary.expiresMillis() > nowMillis) {
                    opened.add(IdTable.open(directory, summary));
                }
            }
            deleteFilesExcept(opened);
            synchronized (this) {
                tables.addAll(opened);
                count = tables.stream().mapToLong(IdTable::count).sum();
            }
        }
    }

    void clear() throws IOException {
        synchronized (files) {
            expire(Long.MAX_VALUE);
            deleteFilesExcept(List.of());
        }
    }

    private void deleteFilesExcept(List<IdTable> kept) throws IOException {
        for (Path file : FileOps.system().list(directory)) {
            if (kept.stream().noneMatch(table -> table.file.equals(file))) {
                Files.delete(file);
            }
        }
    }
}
