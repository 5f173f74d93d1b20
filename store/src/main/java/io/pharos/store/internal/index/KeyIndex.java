package io.pharos.store.internal.index;

import io.pharos.base.FileOps;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.file.FileDeleter;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.LogScanner;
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
 * Where messages are by the hashes of their keys: files of the original's form, built behind the log. What they lack is
 * built from the log, whatever the reason: a crash, a file that is gone, a time without an index. Thread-safe.
 */
public final class KeyIndex {
    private static final Logger LOG = LoggerFactory.getLogger(KeyIndex.class);

    /** Records that are indexed before others get a turn. */
    private static final int SLICE = 10_000;

    private static final int SLICES_AT_ONCE = 20;

    /** The original's names: the time when a file was created, by the clock on the wall. */
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMddHHmmssSSS");

    private static final long YEAR_9999 = 253_370_764_800_000L;

    private final CommitLog log;
    private final Path folder;
    private final IndexLayout settings;
    private final boolean crashed;
    private final long logEnd;

    /** By the offset of their first message; replaced as a whole, under the lock of this. */
    private volatile List<IndexFile> files;

    /** What the log gets; null until the files are looked into. Guarded by this. */
    private @Nullable IndexBuilder newest;

    /** Parts of the log between the files, the newest first. Guarded by this. */
    private final Deque<IndexBuilder> gaps = new ArrayDeque<>();

    private final RecentKeys recent = new RecentKeys();

    private Progress progress = new Progress(0, -1);
    private boolean failed;

    /**
     * Begins with what was found.
     *
     * @param crashed whether the last file is not to be trusted
     */
    public KeyIndex(CommitLog log, Path folder, IndexLayout settings, List<IndexFile> files, boolean crashed) {
        this.log = log;
        this.folder = folder;
        this.settings = settings;
        this.files = List.copyOf(files);
        this.crashed = crashed;
        this.logEnd = log.end();
        LogScanner walk = LogScanner.from(log, log.start());
        for (IndexFile file : files) {
            gaps.push(new IndexBuilder(log, walk, file.header().begin(), null, this::create));
            walk = LogScanner.after(log, file.header().end());
        }
    }

    /**
     * What is on the disk.
     *
     * @param wholeMillis store time of the last message of the last file that has its slots too; 0 for none
     * @param indexed offset of the last message; negative for none
     */
    public record Progress(long wholeMillis, long indexed) {}

    /** Takes the keys of a batch that is being appended. Call it in log order. */
    public void appended(BatchKeys batch) {
        if (settings.enabled()) {
            recent.add(batch);
        }
    }

    /** Indexes what the log has got, and when that is done a part of what was missing before. */
    public void work() {
        if (!catchUp() && settings.enabled()) {
            fillGap();
        }
    }

    /** Indexes what the log has got; gives whether there is more. */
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
            failed = false;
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
        if (!failed) {
            LOG.error(
                    "key index write failed; queries by key miss new messages until it succeeds folder=[{}]",
                    folder,
                    failure);
        }
        failed = true;
    }

    private IndexBuilder newest() throws IOException {
        IndexBuilder there = newest;
        if (there != null) {
            return there;
        }
        IndexFile last = files.isEmpty() ? null : files.get(files.size() - 1);
        IndexBuilder created = last == null ? builder(LogScanner.from(log, log.start()), null) : resumeIn(last);
        newest = created;
        return created;
    }

    private IndexBuilder builder(LogScanner walk, @Nullable IndexFile file) {
        return new IndexBuilder(log, walk, Long.MAX_VALUE, file, this::create);
    }

    /** Goes on in the last file, or in its place when it is of no use. */
    private IndexBuilder resumeIn(IndexFile last) throws IOException {
        try {
            if (crashed) {
                last.growAgain(logEnd);
                // Of the last message some keys may be missing.
                return builder(LogScanner.from(log, last.header().end()), last);
            }
            last.grow();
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
        // The original goes by the names' order.
        for (IndexFile file : files) {
            if (file.header().begin() <= first.physicalOffset()) {
                name = Math.max(name, nameOf(file) + 1);
            }
        }
        while (isTaken(name)) {
            name++;
        }
        Path path = folder.resolve(String.format("%017d", name));
        IndexFile created = IndexFile.create(path, settings, first.physicalOffset(), first.storeMillis());
        // What is brought to the disk in it must not vanish with its name.
        FileOps.system().syncFolder(folder);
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
     * Gives offsets of messages with a hash, the last one first; one may come twice.
     *
     * @param visitor gives false when it wants no more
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

    /** Says which message was indexed last; null when none was. */
    public @Nullable IndexHeader last() {
        List<IndexFile> now = files;
        return now.isEmpty() ? null : now.get(now.size() - 1).header();
    }

    /**
     * Takes away the files whose messages are all before an offset of the log; the last file stays.
     *
     * @param places says where a file is to be, by the number that is its name
     * @param remains gets them
     */
    public synchronized void takeBefore(long physicalOffset, LongFunction<Path> places, FileDeleter remains)
            throws IOException {
        List<IndexFile> now = files;
        while (now.size() > 1
                && now.get(0).header().end() < physicalOffset
                && now.get(0).isSealed()) {
            Path place = places.apply(nameOf(now.get(0)));
            now.get(0).moveTo(place);
            remains.add(place);
            now = List.copyOf(now.subList(1, now.size()));
            files = now;
        }
    }

    /** Brings what was indexed to the disk; when that fails, what it said before still holds. */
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
        long whole = files.stream()
                .filter(IndexFile::isSealed)
                .mapToLong(file -> file.header().endMillis())
                .max()
                .orElse(0);
        return new Progress(whole, last == null ? -1 : last.end());
    }

    /** Indexes what the log has got, and brings all to the disk in the original's form. */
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
