package io.pharos.store.index;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogScanner;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Indexes the keys of a range of the log into consecutive index files. Not thread-safe. */
final class IndexBuilder {
    private final CommitLog log;
    private final LogScanner scanner;
    private final long until;
    private final NewFiles files;
    private final RecordKeys keys = new RecordKeys();
    private @Nullable IndexFile file;

    /**
     * Creates a builder.
     *
     * @param scanner positioned at the first record
     * @param until the end of the range; {@link Long#MAX_VALUE} to follow the growing log
     * @param file the file to append to; null to start a new one
     */
    IndexBuilder(CommitLog log, LogScanner scanner, long until, @Nullable IndexFile file, NewFiles files) {
        this.log = log;
        this.scanner = scanner;
        this.until = until;
        this.file = file;
        this.files = files;
    }

    /** Creates the file for a record and those after it. */
    @FunctionalInterface
    interface NewFiles {
        IndexFile create(MessageRecord first) throws IOException;
    }

    /**
     * Indexes the next records.
     *
     * @return whether more records remain
     * @throws IOException if a file cannot be written; the next call tries again
     */
    boolean build(int maxRecords) throws IOException {
        long to = Math.min(until, log.confirmed());
        scanner.walk(to, maxRecords, this::index);
        return scanner.at() < to;
    }

    /** As {@link #build(int)}, but without reading the records whose keys are known. */
    boolean build(int maxRecords, RecentKeys recent) throws IOException {
        long to = Math.min(until, log.confirmed());
        int left = maxRecords;
        while (left > 0 && scanner.at() < to) {
            long at = scanner.at();
            BatchKeys next = recent.firstFrom(at);
            if (next != null && next.from() == at && index(next, to)) {
                left -= next.sizes().length;
            } else {
                long limit = next == null || next.from() == at ? to : Math.min(to, next.from());
                left -= scanner.walk(limit, next != null && next.from() == at ? 1 : left, this::index);
            }
            if (scanner.at() == at) {
                break;
            }
        }
        return scanner.at() < to;
    }

    /** Returns false if the batch has to be read instead: it is not confirmed as a whole, or it needs a new file. */
    private boolean index(BatchKeys batch, long confirmed) throws IOException {
        IndexFile target = file;
        long end = batch.end();
        if (end > confirmed
                || target == null
                || target.header().isEmpty()
                || !target.hasCapacityFor(batch.hashCount())) {
            return false;
        }
        try {
            target.add(batch);
        } catch (IOException failure) {
            // The offsets in a file must not fall, so the next attempt starts at the last record with an entry.
            scanner.skipTo(target.header().end());
            throw failure;
        }
        scanner.skipTo(end);
        return true;
    }

    /**
     * Puts all keys of a message into one file if they fit, so that the loss of a file does not affect its neighbours.
     * A record that is retried after a failure may get duplicate entries, which searches skip.
     */
    private void index(MessageRecord record) throws IOException {
        keys.read(record);
        int added = 0;
        while (added < keys.count()) {
            IndexFile target = file;
            if (target == null || !target.hasCapacityFor(keys.count() - added)) {
                if (target != null) {
                    target.seal();
                }
                target = files.create(record);
                file = target;
            }
            added = target.add(keys, added, record.physicalOffset(), record.storeMillis());
        }
    }

    /** The file being appended to; null before the first key. */
    @Nullable
    IndexFile file() {
        return file;
    }

    /** Seals and flushes the last file. */
    void end() throws IOException {
        if (file != null) {
            file.seal();
        }
    }

    /** Offset of the next record to index. */
    long position() {
        return scanner.at();
    }

    /** Whether the builder's range of the log ends after an offset. */
    boolean endsAfter(long offset) {
        return until > offset;
    }
}
