package io.pharos.store.queue;

import io.pharos.store.log.PendingRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The index of an ordinary queue, where an entry's index is its queue offset. An entry has 20 bytes, as in Apache
 * RocketMQ: physical offset 8, size 4, tags code 8.
 */
record MessageIndex(EntryLog entries) implements QueueIndex {
    @Override
    public long first() {
        return entries.first();
    }

    @Override
    public long next() {
        return entries.next();
    }

    @Override
    public long synced() {
        return entries.synced();
    }

    @Override
    public boolean loadFromFiles() throws IOException {
        return entries.loadFromFiles();
    }

    @Override
    public void begin(long offset) {
        entries.begin(offset);
    }

    @Override
    public boolean append(long physical, int size, long tagsCode, long storeMillis, int messages) {
        return entries.append(1, tail -> tail.putLong(physical).putInt(size).putLong(tagsCode));
    }

    @Override
    public boolean append(PendingRecords records, long physical, long storeMillis) {
        return entries.append(records.count(), tail -> {
            long at = physical;
            for (int i = 0; i < records.count(); i++) {
                if (records.isQueued(i)) {
                    tail.putLong(at).putInt(records.size(i)).putLong(records.queueCode(i, storeMillis));
                }
                at += records.size(i);
            }
        });
    }

    @Override
    public int maxEntryMessages() {
        return 1;
    }

    @Override
    public void read(long from, long to, Entries into) throws IOException {
        entries.read(from, to, into.begin(from));
        into.end();
    }

    @Override
    public long endInMemory(long from, long physical) {
        return entries.endInMemory(from, physical);
    }

    @Override
    public void sync(Set<Path> directories) throws IOException {
        entries.sync(directories);
    }

    @Override
    public void markUnsynced(long offset, long physical) throws IOException {
        entries.markUnsynced(offset, physical);
    }

    @Override
    public void truncate(long offset) throws IOException {
        entries.truncate(offset);
    }

    @Override
    public void dropBefore(long offset) throws IOException {
        entries.dropBefore(offset);
    }

    @Override
    public boolean lacksFiles(Queues.Extent known, long logStart) throws IOException {
        QueueFiles files = entries.files();
        List<Long> starts = files.starts();
        long last = known.next() - 1;
        if (starts.isEmpty() || starts.getLast() < files.start(last)) {
            return true;
        }
        long begin = starts.get(0);
        if (entries.hasGap() || (begin <= last && entries.lastEntry(files.start(last)) <= last)) {
            return true;
        }
        return begin > known.first() && (logStart == 0 || entries.isAfterLogStart(begin, logStart));
    }
}
