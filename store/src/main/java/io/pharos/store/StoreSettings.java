package io.pharos.store;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.store.internal.queue.Entries;
import io.pharos.store.internal.recovery.StoreLayout;
import java.nio.file.Path;
import java.time.Duration;

/**
 * How a store keeps its messages. Immutable.
 *
 * @param root folder of everything else; its {@code lock} keeps a second process out
 * @param commitLog folder of the log's segments; locked as well
 * @param segmentBytes size of each; 64 KiB to 1 GiB; must be that of the segments that are there
 * @param queueFileEntries entries in each file of a consume queue; must be that of the files that are there
 * @param syncFlush whether {@link MessageStore#append} completes when a message is on the disk
 * @param flushInterval between looks for what has to be brought to the disk, when nobody waits for it
 * @param flushLeastBytes less than this is left for a later look
 * @param flushThorough after which even the least is brought to the disk
 * @param syncTimeout after which a message that is not on the disk yet is answered as such
 * @param busyAfter how long the disk may keep a message waiting before further ones are refused
 * @param storeHost the address of this broker, as records say it
 * @param delays how long delayed messages wait, which their queues hold
 * @param keyIndex how messages are found by their keys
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
        KeyIndexSettings keyIndex) {
    /** Bytes of a consume queue's entry. */
    static final int ENTRY_BYTES = Entries.BYTES;

    private static final int MIN_SEGMENT = 64 * 1024;
    private static final int MAX_SEGMENT = 1 << 30;

    /** A file of as many bytes as the largest segment, and the rest of its last entry. */
    private static final int MAX_QUEUE_ENTRIES = MAX_SEGMENT / ENTRY_BYTES + 1;

    /** Checks the ranges; a value outside is named in an {@link IllegalArgumentException}. */
    public StoreSettings {
        if (segmentBytes < MIN_SEGMENT || segmentBytes > MAX_SEGMENT) {
            throw new IllegalArgumentException(
                    "segmentBytes is " + segmentBytes + "; it must be from " + MIN_SEGMENT + " to " + MAX_SEGMENT);
        }
        if (queueFileEntries < 1 || queueFileEntries > MAX_QUEUE_ENTRIES) {
            throw new IllegalArgumentException(
                    "queueFileEntries is " + queueFileEntries + "; it must be from 1 to " + MAX_QUEUE_ENTRIES);
        }
    }

    /** The original's defaults, in a folder. */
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

    /** The same with another flush. */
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
                keyIndex);
    }

    /** The same with files of another size. */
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

    /** The same with another key index. */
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
                index);
    }

    /** Longest record that a segment holds. */
    int longestRecord() {
        return segmentBytes - 8;
    }

    Path queueFolder() {
        return layout().queueDirectory();
    }

    Path indexFolder() {
        return layout().indexDirectory();
    }

    StoreLayout layout() {
        return new StoreLayout(root, commitLog, segmentBytes, queueFileEntries, delays, keyIndex.layout());
    }
}
