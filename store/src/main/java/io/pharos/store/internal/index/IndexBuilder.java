package io.pharos.store.internal.index;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.LogScanner;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Puts the keys of a part of the log into index files, one behind the other. Not thread-safe. */
final class IndexBuilder {
    private final CommitLog log;
    private final LogScanner walk;
    private final long until;
    private final NewFiles files;
    private final RecordKeys keys = new RecordKeys();
    private @Nullable IndexFile file;

    /**
     * Begins.
     *
     * @param walk where the first record is
     * @param until where the part ends; {@link Long#MAX_VALUE} for as long as the log grows
     * @param file takes more entries; null to begin with a new one
     */
    IndexBuilder(CommitLog log, LogScanner walk, long until, @Nullable IndexFile file, NewFiles files) {
        this.log = log;
        this.walk = walk;
        this.until = until;
        this.file = file;
        this.files = files;
    }

    /** Creates the file for a record and those behind it. */
    @FunctionalInterface
    interface NewFiles {
        IndexFile create(MessageRecord first) throws IOException;
    }

    /**
     * Goes on.
     *
     * @param most records
     * @return whether there are more
     * @throws IOException when a file cannot be written; it is tried again at the next call
     */
    boolean build(int most) throws IOException {
        long to = Math.min(until, log.confirmed());
        walk.walk(to, most, this::take);
        return walk.at() < to;
    }

    /** As {@link #build(int)}, but without reading the records whose keys are known. */
    boolean build(int most, RecentKeys recent) throws IOException {
        long to = Math.min(until, log.confirmed());
        int left = most;
        while (left > 0 && walk.at() < to) {
            long at = walk.at();
            BatchKeys next = recent.firstFrom(at);
            if (next != null && next.from() == at && take(next, to)) {
                left -= next.sizes().length;
            } else {
                long limit = next == null || next.from() == at ? to : Math.min(to, next.from());
                left -= walk.walk(limit, next != null && next.from() == at ? 1 : left, this::take);
            }
            if (walk.at() == at) {
                break;
            }
        }
        return walk.at() < to;
    }

    /** Returns false if the batch has to be read instead: it is not confirmed as a whole, or it needs a new file. */
    private boolean take(BatchKeys batch, long confirmed) throws IOException {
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
            walk.skipTo(target.header().end());
            throw failure;
        }
        walk.skipTo(end);
        return true;
    }

    /**
     * All keys of a message go into one file, if one can hold them: a file that is lost takes nothing of its neighbours along.
     * A record that comes again after a failure may have entries twice; whoever finds them passes over the second.
     */
    private void take(MessageRecord record) throws IOException {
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

    /** The file that takes more entries; null before the first key. */
    @Nullable
    IndexFile file() {
        return file;
    }

    /** Brings its last file to the disk as it is. */
    void end() throws IOException {
        if (file != null) {
            file.seal();
        }
    }

    /** Offset of the next record to index. */
    long position() {
        return walk.at();
    }

    /** Whether its part of the log ends after an offset. */
    boolean endsAfter(long offset) {
        return until > offset;
    }
}
