package io.pharos.store.queue;

import io.pharos.store.log.PendingRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/**
 * Maps the offsets of a queue to the entries of an {@link EntryLog}, whose rules for threads apply. All offsets here
 * are queue offsets. The methods that {@link ConsumeQueue} passes on are described there.
 */
sealed interface QueueIndex permits MessageIndex, BatchIndex {
    EntryLog entries();

    long first();

    long next();

    long synced();

    /** Returns false if there is no file. */
    boolean loadFromFiles() throws IOException;

    void begin(long offset);

    /** Adds the entry of a record or a hole. Returns whether the caller must register the queue for writing. */
    boolean append(long physical, int size, long tagsCode, long storeMillis, int messages);

    boolean append(PendingRecords records, long physical, long storeMillis);

    /** The most messages that one entry can stand for. */
    int maxEntryMessages();

    void read(long from, long to, Entries into) throws IOException;

    /** The first offset from {@code from} on that is at or after a log offset; -1 if that needs a file. */
    long endInMemory(long from, long physical) throws IOException;

    void sync(Set<Path> directories) throws IOException;

    void markUnsynced(long offset, long physical) throws IOException;

    void truncate(long offset) throws IOException;

    void dropBefore(long offset) throws IOException;

    boolean lacksFiles(Queues.Extent known, long logStart) throws IOException;
}
