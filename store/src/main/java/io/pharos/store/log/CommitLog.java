package io.pharos.store.log;

import io.pharos.base.FileOps;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.file.DiskReserve;
import io.pharos.store.file.StoreDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consecutive segments of the commit log. Only the writer and the maintenance thread change them; any thread may
 * find and read them.
 */
public final class CommitLog implements AutoCloseable {
    private final Path directory;
    private final int segmentBytes;
    private final DiskReserve reserve;

    /** In ascending order without gaps; replaced as a whole. */
    private volatile Segment[] segments;

    private volatile long end;
    private volatile long confirmed;

    private CommitLog(Path directory, int segmentBytes, Segment[] segments) {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        this.segments = segments;
        reserve = new DiskReserve(directory, segmentBytes);
    }

    /**
     * Opens the existing segments.
     *
     * @param report receives a sentence for each repair
     * @throws IOException if the log cannot be used as it is; the message names the file and the remedy
     */
    public static CommitLog open(Path directory, int segmentBytes, List<String> report) throws IOException {
        Files.createDirectories(directory);
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(file -> String.valueOf(file.getFileName()).matches("[0-9]{20}"))
                    .sorted()
                    .toList();
        }
        List<Segment> segments = new ArrayList<>();
        try {
            openAll(directory, files, segmentBytes, segments, report);
        } catch (IOException | RuntimeException failure) {
            for (Segment segment : segments) {
                segment.close();
            }
            throw failure;
        }
        return new CommitLog(directory, segmentBytes, segments.toArray(new Segment[0]));
    }

    private static void openAll(
            Path directory, List<Path> files, int segmentBytes, List<Segment> segments, List<String> report)
            throws IOException {
        checkSizes(files, segmentBytes);
        for (int i = 0; i < files.size(); i++) {
            Path file = files.get(i);
            long length = Files.size(file);
            long start = startOf(file);
            if (i == files.size() - 1 && length == 0) {
                report.add("the last segment " + file + " was empty and is deleted");
                Files.delete(file);
                continue;
            }
            if (!segments.isEmpty() && segments.getLast().end() != start) {
                throw new IOException("between " + segments.getLast().file() + " and " + file
                        + " a segment is missing; put it back, or move what is before the gap away");
            }
            if (length < segmentBytes) {
                report.add("the last segment " + file + " had " + length + " of " + segmentBytes
                        + " bytes and is padded with zeros");
            }
            segments.add(open(directory, start, segmentBytes));
        }
    }

    private static Segment open(Path directory, long start, int segmentBytes) throws IOException {
        try {
            return Segment.open(directory, start, segmentBytes);
        } catch (IOException failure) {
            throw new IOException(
                    "segment " + directory.resolve(Segment.name(start)) + " cannot be opened ("
                            + StoreDirectory.reason(failure)
                            + "); the broker must be able to write to it, check the disk and the file's owner",
                    failure);
        }
    }

    /** A failed write can leave the last segment with records short, although the next one has been created ahead. */
    private static void checkSizes(List<Path> files, int segmentBytes) throws IOException {
        for (int i = 0; i < files.size(); i++) {
            Path file = files.get(i);
            long length = Files.size(file);
            long start = startOf(file);
            boolean isShort = length < segmentBytes && !areUnused(files.subList(i + 1, files.size()));
            if (length > segmentBytes || isShort || start % segmentBytes != 0) {
                throw new IOException("segment " + file + " has " + length + " bytes and starts at " + start
                        + ", but mappedFileSizeCommitLog is " + segmentBytes
                        + "; set it to the size that the files have");
            }
        }
    }

    /** A used segment begins with the size of a record. */
    private static boolean areUnused(List<Path> files) throws IOException {
        for (Path file : files) {
            try (InputStream in = Files.newInputStream(file)) {
                byte[] size = in.readNBytes(Integer.BYTES);
                if (!Arrays.equals(size, new byte[size.length])) {
                    return false;
                }
            }
        }
        return true;
    }

    private static long startOf(Path file) {
        return Long.parseLong(String.valueOf(file.getFileName()));
    }

    /** Offset of the first byte that the log still has. */
    public long start() {
        Segment[] now = segments;
        return now.length == 0 ? end : now[0].start();
    }

    /** Offset after the last record. */
    public long end() {
        return end;
    }

    /** Offset up to which consumers may read: the end, or the flushed part if the flush is synchronous. */
    public long confirmed() {
        return confirmed;
    }

    public void endsAt(long offset) {
        end = offset;
    }

    public void confirmedTo(long offset) {
        confirmed = offset;
    }

    public int segmentBytes() {
        return segmentBytes;
    }

    public DiskReserve reserve() {
        return reserve;
    }

    /** The segments in ascending order. The caller must not change the array. */
    public Segment[] segments() {
        return segments;
    }

    /** The segment that holds an offset; null if it was deleted or does not exist yet. */
    public @Nullable Segment segmentOf(long offset) {
        Segment[] now = segments;
        if (now.length == 0 || offset < now[0].start()) {
            return null;
        }
        long index = (offset - now[0].start()) / segmentBytes;
        return index < now.length ? now[(int) index] : null;
    }

    /** The segment for an offset at the end of the log, created if needed. */
    public Segment segmentFor(long offset) throws IOException {
        Segment existing = segmentOf(offset);
        return existing != null ? existing : addSegment(offset - offset % segmentBytes);
    }

    /** Creates the segment after the last one, so that the writer does not have to. */
    public synchronized Segment addSegment(long start) throws IOException {
        Segment existing = segmentOf(start);
        if (existing != null) {
            return existing;
        }
        Segment added = Segment.open(directory, start, segmentBytes);
        try {
            // Flush the length first, because a later segment may reach the disk before any data of this one.
            added.sync();
            // Acknowledged messages must not be lost because the file's directory entry was not flushed.
            FileOps.system().syncFolder(directory);
        } catch (IOException failure) {
            added.delete();
            throw failure;
        }
        Segment[] now = Arrays.copyOf(segments, segments.length + 1);
        now[now.length - 1] = added;
        segments = now;
        return added;
    }

    /** Creates the next segment once the last one is three quarters full. */
    public synchronized void growAhead() throws IOException {
        long at = end;
        Segment segment = segmentOf(at);
        if (segment != null && segment.end() - at < segment.size() / 4) {
            addSegment(segment.end());
        }
    }

    /**
     * Moves all segments to another directory of the same disk, the last one first so that a crash leaves no gap. The log
     * is empty afterwards.
     *
     * @param moved receives each segment, which readers may still hold
     */
    public synchronized void moveAll(Path target, Consumer<Segment> moved) throws IOException {
        while (segments.length > 0) {
            Segment last = segments[segments.length - 1];
            last.rename(target.resolve(Segment.name(last.start())));
            FileOps.system().syncFolder(directory);
            segments = Arrays.copyOf(segments, segments.length - 1);
            end = Math.min(end, last.start());
            confirmed = Math.min(confirmed, end);
            last.retire();
            moved.accept(last);
        }
        FileOps.system().syncFolder(target);
        end = 0;
        confirmed = 0;
    }

    /**
     * Removes the first segment, so that new readers no longer find it.
     *
     * @param before the segment is removed only if it lies entirely before this offset
     * @return null if it was not removed
     */
    public synchronized @Nullable Segment removeFirst(long before) {
        Segment[] now = segments;
        if (now.length < 2 || now[0].end() > before) {
            return null;
        }
        segments = Arrays.copyOfRange(now, 1, now.length);
        now[0].retire();
        return now[0];
    }

    /**
     * Truncates the log at an offset: zeroes the rest of its segment and removes later ones. There must be no readers.
     *
     * @param aside the directory for later segments that hold messages; null to delete them
     * @param report receives a sentence for each moved segment
     */
    public synchronized void truncate(long offset, @Nullable Path aside, List<String> report) throws IOException {
        // Remove the last one first, each durably, so that a crash leaves no gap and no short segment in the middle.
        while (segments.length > 1 && segments[segments.length - 1].start() >= offset) {
            Segment last = segments[segments.length - 1];
            last.retire();
            if (aside == null || RecordChecks.intact(last, last.start()) == null) {
                last.delete();
            } else {
                Files.createDirectories(aside);
                Path target = aside.resolve("segment-" + last.file().getFileName());
                last.moveTo(target);
                report.add("a segment after the end of the commit log holds messages and was moved to " + target);
            }
            FileOps.system().syncFolder(directory);
            segments = Arrays.copyOf(segments, segments.length - 1);
        }
        if (segments.length > 0 && segments[segments.length - 1].end() > offset) {
            Segment last = segments[segments.length - 1];
            last.clearFrom(last.index(Math.max(offset, last.start())));
        }
        end = offset;
    }

    /** Moves the start of an empty log to a segment boundary. */
    public synchronized void startAt(long offset) throws IOException {
        for (Segment empty : segments) {
            empty.retire();
            empty.delete();
        }
        segments = new Segment[0];
        end = offset;
        confirmed = offset;
        addSegment(offset);
    }

    /**
     * Loads the record at an offset, if any, into the page cache. Otherwise {@link #recordAt} could hit an unreadable
     * block through the mapping, which is an internal error of the JVM.
     *
     * @param segment the segment that holds the offset, retained by the caller
     * @return false if the record is unreadable
     * @throws IOException as {@link Segment#read}
     */
    public static boolean load(Segment segment, long offset) throws IOException {
        int at = segment.index(offset);
        if (segment.size() - at < RecordFormat.SMALLEST) {
            return true;
        }
        if (!segment.load(at, RecordFormat.SMALLEST)) {
            return false;
        }
        int magic = segment.map().getInt(at + RecordFormat.MAGIC_AT);
        boolean isRecord = magic == RecordFormat.V1 || magic == RecordFormat.V2;
        return !isRecord || segment.load(at, Math.max(0, segment.map().getInt(at)));
    }

    /**
     * Returns the record at an offset.
     *
     * @param segment the segment that holds the offset, retained by the caller
     * @return null if no record starts there
     */
    public static @Nullable MessageRecord recordAt(Segment segment, long offset) {
        MessageRecord record = MessageRecord.at(segment.map(), segment.index(offset), segment.size());
        return record != null && record.physicalOffset() == offset ? record : null;
    }

    @Override
    public void close() throws IOException {
        reserve.close();
        for (Segment segment : segments) {
            segment.close();
        }
    }
}
