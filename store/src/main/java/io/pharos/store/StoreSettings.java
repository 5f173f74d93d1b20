package io.pharos.store;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.store.queue.Entries;
import io.pharos.store.recovery.StoreLayout;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a store. Immutable.
 *
 * @param root the directory of everything but the log; its {@code lock} file keeps a second process out
 * @param commitLog the directory of the log's segments, which is also locked
 * @param segmentBytes the segment size, from 64 KiB to 1 GiB; must match existing segments
 * @param queueFileEntries the entries per consume queue file; must match existing files
 * @param syncFlush whether {@link MessageStore#append} completes only after the flush
 * @param flushInterval the interval between checks for unflushed data in asynchronous flush mode
 * @param flushLeastBytes less unflushed data than this is left for a later check
 * @param flushThorough the time after which any amount of data is flushed
 * @param syncTimeout the time after which an unflushed message is reported as a flush timeout
 * @param busyAfter how long a message may wait for the disk before further messages are rejected
 * @param storeHost this broker's address, as written in records
 * @param delays the delay levels, from which the due times in consume queues are computed
 * @param keyIndex the settings of the key index
 * @param batchQueueFileEntries the entries per queue file of a batch topic; must match existing files
 */
public record StoreSettings(
        Path root,
        Path commitLog,
        int segmentBytes,
        int queueFileEntries,
        boolean syncFlush,
        Duration flushInterval,
        int flushLeastBytes,
        Duration flushThorough,
        Duration syncTimeout,
        Duration busyAfter,
        Host storeHost,
        DelayLevels delays,
        KeyIndexSettings keyIndex,
        int batchQueueFileEntries) {
    /** The size of a consume queue entry in bytes. */
    static final int ENTRY_BYTES = Entries.BYTES;

    private static final int MIN_SEGMENT = 64 * 1024;
    private static final int MAX_SEGMENT = 1 << 30;

    /** A file as large as the largest segment, rounded up to a whole entry. */
    private static final int MAX_QUEUE_ENTRIES = MAX_SEGMENT / ENTRY_BYTES + 1;

    /** Throws an {@link IllegalArgumentException} that names any value out of range. */
    public StoreSettings {
        if (segmentBytes < MIN_SEGMENT || segmentBytes > MAX_SEGMENT) {
            throw new IllegalArgumentException(
                    "segmentBytes is " + segmentBytes + "; it must be from " + MIN_SEGMENT + " to " + MAX_SEGMENT);
        }
        if (queueFileEntries < 1 || queueFileEntries > MAX_QUEUE_ENTRIES) {
            throw new IllegalArgumentException(
                    "queueFileEntries is " + queueFileEntries + "; it must be from 1 to " + MAX_QUEUE_ENTRIES);
        }
        if (batchQueueFileEntries < 1 || batchQueueFileEntries > MAX_QUEUE_ENTRIES) {
            throw new IllegalArgumentException("batchQueueFileEntries is " + batchQueueFileEntries
                    + "; it must be from 1 to " + MAX_QUEUE_ENTRIES);
        }
    }

    /** Settings whose queue files have the same number of entries for both types of topic. */
    public StoreSettings(
            Path root,
            Path commitLog,
            int segmentBytes,
            int queueFileEntries,
            boolean syncFlush,
            Duration flushInterval,
            int flushLeastBytes,
            Duration flushThorough,
            Duration syncTimeout,
            Duration busyAfter,
            Host storeHost,
            DelayLevels delays,
            KeyIndexSettings keyIndex) {
        this(
                root,
                commitLog,
                segmentBytes,
                queueFileEntries,
                syncFlush,
                flushInterval,
                flushLeastBytes,
                flushThorough,
                syncTimeout,
                busyAfter,
                storeHost,
                delays,
                keyIndex,
                queueFileEntries);
    }

    /** Returns Apache RocketMQ's defaults for a store in the given directory. */
    public static StoreSettings in(Path root, Host storeHost) {
        return new StoreSettings(
                root,
                root.resolve("commitlog"),
                MAX_SEGMENT,
                300_000,
                false,
                Duration.ofMillis(500),
                16 * 1024,
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1),
                storeHost,
                DelayLevels.DEFAULT,
                KeyIndexSettings.DEFAULT);
    }

    /** Returns a copy with another flush mode. */
    public StoreSettings withSyncFlush(boolean sync) {
        return new StoreSettings(
                root,
                commitLog,
                segmentBytes,
                queueFileEntries,
                sync,
                flushInterval,
                flushLeastBytes,
                flushThorough,
                syncTimeout,
                busyAfter,
                storeHost,
                delays,
                keyIndex,
                batchQueueFileEntries);
    }

    /** Returns a copy with other file sizes. */
    public StoreSettings withSizes(int segment, int queueEntries) {
        return new StoreSettings(
                root,
                commitLog,
                segment,
                queueEntries,
                syncFlush,
                flushInterval,
                flushLeastBytes,
                flushThorough,
                syncTimeout,
                busyAfter,
                storeHost,
                delays,
                keyIndex);
    }

    /** Returns a copy with other key index settings. */
    public StoreSettings withKeyIndex(KeyIndexSettings index) {
        return new StoreSettings(
                root,
                commitLog,
                segmentBytes,
                queueFileEntries,
                syncFlush,
                flushInterval,
                flushLeastBytes,
                flushThorough,
                syncTimeout,
                busyAfter,
                storeHost,
                delays,
                index,
                batchQueueFileEntries);
    }

    /** Longest record that a segment holds. */
    int longestRecord() {
        return segmentBytes - 8;
    }

    Path queueDirectory() {
        return layout().queueDirectory();
    }

    Path indexDirectory() {
        return layout().indexDirectory();
    }

    StoreLayout layout() {
        return new StoreLayout(
                root, commitLog, segmentBytes, queueFileEntries, batchQueueFileEntries, delays, keyIndex.layout());
    }
}
