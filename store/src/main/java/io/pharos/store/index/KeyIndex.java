package io.pharos.store.index;

import io.pharos.base.FileOps;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.file.FileDeleter;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds messages by the hashes of their keys. The files have Apache RocketMQ's format and are built asynchronously from
 * the log. Missing entries are rebuilt from the log whatever the cause: a crash, a lost file, or a period with the
 * index disabled. Thread-safe.
 */
public final class KeyIndex {
    private static final Logger LOG = LoggerFactory.getLogger(KeyIndex.class);

    /** The number of records indexed before the lock is released. */
    private static final int SLICE = 10_000;

    private static final int SLICES_AT_ONCE = 20;

    /** Apache RocketMQ's file names: the wall-clock time at which a file was created. */
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMddHHmmssSSS");

    private static final long YEAR_9999 = 253_370_764_800_000L;

    private final CommitLog log;
    private final Path directory;
    private final IndexLayout settings;
    private final boolean crashed;
    private final long logEnd;

    /** By the offset of their first message; replaced as a whole, under the lock of this. */
    private volatile List<IndexFile> files;

    /** Indexes new records; null until the files are first used. Guarded by this. */
    private @Nullable IndexBuilder newest;

    /** Parts of the log between the files, the newest first. Guarded by this. */
    private final Deque<IndexBuilder> gaps = new ArrayDeque<>();

    private final RecentKeys recent = new RecentKeys();

    private Progress progress = new Progress(0, -1);
    private final BackgroundJob job = new BackgroundJob("key index");

    /**
     * Creates the index from the loaded files.
     *
     * @param crashed whether the last file must not be trusted
     */
    public KeyIndex(CommitLog log, Path directory, IndexLayout settings, List<IndexFile> files, boolean crashed) {
        this.log = log;
        this.directory = directory;
        this.settings = settings;
        this.files = List.copyOf(files);
        this.crashed = crashed;
        this.logEnd = log.end();
        LogScanner scanner = LogScanner.from(log, log.start());
        for (IndexFile file : files) {
            gaps.push(new IndexBuilder(log, scanner, file.header().begin(), null, this::create));
            scanner = LogScanner.after(log, file.header().end());
        }
    }

    /**
     * The flushed part of the index.
     *
     * @param sealedMillis store time of the last message in the last file whose slots are flushed too; 0 for none
     * @param indexed offset of the last message; negative for none
     */
    public record Progress(long sealedMillis, long indexed) {}

    /** Receives the keys of a batch that is being appended. Call it in log order. */
    public void appended(BatchKeys batch) {
        if (settings.enabled()) {
            recent.add(batch);
        }
    }

    /** Indexes new records and, once it has caught up, part of a gap. */
    public void work() {
        if (!catchUp() && settings.enabled()) {
            fillGap();
        }
    }

    /** Indexes new records. Returns whether more remain. */
    private boolean catchUp() {
        boolean more = true;
        for (int i = 0; more && i < SLICES_AT_ONCE; i++) {
            more = follow();
        }
        return more;
    }

    private synchronized boolean follow() {
        try {
            IndexBuilder builder = newest();
            boolean more = settings.enabled() && builder.build(SLICE, recent);
            job.succeeded();
            return more;
        } catch (IOException failure) {
            failed(failure);
            return false;
        }
    }

    private synchronized void fillGap() {
        IndexBuilder gap = gaps.peek();
        try {
            if (gap != null && !gap.build(SLICE)) {
                gap.end();
                gaps.remove();
            }
        } catch (IOException failure) {
            failed(failure);
        }
    }

    private void failed(IOException failure) {
        if (job.failed(failure)) {
            LOG.error(
                    "key index write failed; queries by key miss new messages until it succeeds folder=[{}]",
                    directory,
                    failure);
        }
    }

    public BackgroundJob job() {
        return job;
    }

    private IndexBuilder newest() throws IOException {
        IndexBuilder existing = newest;
        if (existing != null) {
            return existing;
        }
        IndexFile last = files.isEmpty() ? null : files.getLast();
        IndexBuilder created = last == null ? builder(LogScanner.from(log, log.start()), null) : resumeIn(last);
        newest = created;
        return created;
    }

    private IndexBuilder builder(LogScanner scanner, @Nullable IndexFile file) {
        return new IndexBuilder(log, scanner, Long.MAX_VALUE, file, this::create);
    }

    /** Resumes in the last file, or rebuilds it if it is unusable. */
    private IndexBuilder resumeIn(IndexFile last) throws IOException {
        try {
            if (crashed) {
                last.recoverForAppend(logEnd);
                // Some keys of the last message may be missing.
                return builder(LogScanner.from(log, last.header().end()), last);
            }
            last.openForAppend();
            return builder(LogScanner.after(log, last.header().end()), last);
        } catch (IOException unusable) {
            LOG.warn("key index file cannot be used, rebuilt from the commit log file=[{}]", last.path(), unusable);
            files = List.copyOf(files.subList(0, files.size() - 1));
            last.delete();
            return builder(LogScanner.from(log, last.header().begin()), null);
        }
    }

    private IndexFile create(MessageRecord first) throws IOException {
        Instant stored = Instant.ofEpochMilli(Math.max(0, Math.min(first.storeMillis(), YEAR_9999)));
        long name = Long.parseLong(NAME.format(LocalDateTime.ofInstant(stored, ZoneId.systemDefault())));
        // Apache RocketMQ orders the files by name.
        for (IndexFile file : files) {
            if (file.header().begin() <= first.physicalOffset()) {
                name = Math.max(name, nameOf(file) + 1);
            }
        }
        while (isTaken(name)) {
            name++;
        }
        Path path = directory.resolve(String.format("%017d", name));
        IndexFile created = IndexFile.create(path, settings, first.physicalOffset(), first.storeMillis());
        // Flushed entries must not be lost because the file's directory entry was not flushed.
        FileOps.system().syncFolder(directory);
        List<IndexFile> all = new ArrayList<>(files);
        all.add(created);
        all.sort(Comparator.comparingLong(file -> file.header().begin()));
        files = List.copyOf(all);
        return created;
    }

    private boolean isTaken(long name) {
        return files.stream().anyMatch(file -> nameOf(file) == name);
    }

    private static long nameOf(IndexFile file) {
        return Long.parseLong(String.valueOf(file.path().getFileName()));
    }

    /**
     * Visits the offsets of the messages with a hash, newest first. An offset may be visited twice.
     *
     * @param visitor returns false to stop the search
     */
    public void find(int hash, long fromMillis, long toMillis, LongPredicate visitor) {
        boolean unused = catchUp();
        List<IndexFile> now = files;
        boolean more = true;
        for (int i = now.size() - 1; i >= 0 && more; i--) {
            IndexFile file = now.get(i);
            more = !file.mayHold(fromMillis, toMillis) || file.find(hash, fromMillis, toMillis, visitor);
        }
    }

    /** Returns the header that describes the last indexed message; null if there is none. */
    public @Nullable IndexHeader last() {
        List<IndexFile> now = files;
        return now.isEmpty() ? null : now.getLast().header();
    }

    /**
     * Removes the files whose messages are all before a log offset. The last file is kept.
     *
     * @param targets returns the path to move a file to, given its numeric name
     * @param deleter receives the moved files
     */
    public synchronized void removeBefore(long physicalOffset, LongFunction<Path> targets, FileDeleter deleter)
            throws IOException {
        List<IndexFile> now = files;
        while (now.size() > 1
                && now.get(0).header().end() < physicalOffset
                && now.get(0).isSealed()) {
            Path target = targets.apply(nameOf(now.get(0)));
            now.get(0).moveTo(target);
            deleter.add(target);
            now = List.copyOf(now.subList(1, now.size()));
            files = now;
        }
    }

    /** Flushes the index. On failure, returns the previous progress, which is still valid. */
    public synchronized Progress sync() {
        try {
            IndexFile file = newest().file();
            if (file != null) {
                file.sync();
            }
            progress = onDisk();
        } catch (IOException failure) {
            failed(failure);
        }
        return progress;
    }

    private Progress onDisk() {
        IndexHeader last = last();
        long sealed = files.stream()
                .filter(IndexFile::isSealed)
                .mapToLong(file -> file.header().endMillis())
                .max()
                .orElse(0);
        return new Progress(sealed, last == null ? -1 : last.end());
    }

    /** Indexes new records and flushes everything in Apache RocketMQ's format. */
    public synchronized void close() throws IOException {
        boolean unused = catchUp();
        IndexBuilder gap = gaps.peek();
        if (gap != null) {
            gap.end();
        }
        newest().end();
        progress = onDisk();
    }

    /** Forgets the keys from an offset of the log on. Files that hold any are rebuilt. */
    public synchronized void truncate(long offset) throws IOException {
        recent.clear();
        IndexBuilder current = newest();
        long from = Math.min(offset, current.position());
        IndexFile open = current.file();
        for (IndexFile file : files) {
            if (file.header().end() >= offset) {
                from = Math.min(from, file.header().begin());
                open = null;
                files = files.stream().filter(other -> other != file).toList();
                file.delete();
            }
        }
        gaps.removeIf(gap -> gap.endsAfter(offset));
        newest = builder(LogScanner.from(log, from), open);
    }
}
