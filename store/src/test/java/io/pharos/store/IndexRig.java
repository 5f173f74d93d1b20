package io.pharos.store;

import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.index.KeyIndex;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RecordEncoder;
import io.pharos.store.log.Segment;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A log with a key index and without background tasks, so that the test controls the order of events. */
final class IndexRig {
    /** Files that a few dozen keys fill. */
    static final KeyIndexSettings SMALL = new KeyIndexSettings(true, 7, 40);

    final ManualClock clock = new ManualClock();
    private final StoreSettings settings;
    private StoreLoader.Opened opened;
    private LogWriter writer;
    private Checkpoints checkpoints;
    private long checkpointed;

    IndexRig(Path directory, KeyIndexSettings index) throws IOException {
        settings = StoreRig.settings(directory).withKeyIndex(index);
        open(false);
    }

    private void open(boolean crashed) throws IOException {
        opened = new StoreLoader(settings.layout(), crashed).open();
        writer = new LogWriter(opened, settings, clock, (topic, queue, next) -> {});
        LogFlusher flusher = new LogFlusher(opened.log(), settings, clock, writer);
        checkpoints = new Checkpoints(settings, opened, writer, flusher, clock);
    }

    /** Stores a message and returns its log offset. */
    long append(String topic, String uniqueKey, String keys, String tag) {
        StringBuilder properties = new StringBuilder();
        MessageProperties.append(properties, MessageProperties.UNIQUE_KEY, uniqueKey);
        MessageProperties.append(properties, MessageProperties.KEYS, keys);
        MessageProperties.append(properties, MessageProperties.TAGS, tag);
        Message message = new Message(
                topic, 0, 0, 0, 0, StoreRig.PRODUCER, 0, 0, properties.toString(), ByteBuffer.allocate(100));
        RecordEncoder encoder = RecordEncoder.of(message, StoreRig.BROKER, settings.delays());
        return append(PendingRecords.of(List.of(encoder)));
    }

    long append(PendingRecords records) {
        return writer.append(records, false).join().physicalOffset(0);
    }

    /** Lets the index catch up with the log and fill its gaps. */
    void work() {
        for (int i = 0; i < files().size() + 2; i++) {
            opened.keys().work();
        }
    }

    void checkpoint() {
        checkpoints.make();
        checkpointed = opened.log().end();
    }

    long checkpointed() {
        return checkpointed;
    }

    List<String> report() {
        return opened.report();
    }

    KeyIndex index() {
        return opened.keys();
    }

    /** Offsets of the messages that are found. */
    List<Long> find(KeyQuery query) {
        QueueReader reader = new QueueReader(opened.log(), opened.queues(), ReadLimits.DEFAULT, 1L << 30);
        KeySearch search = new KeySearch(reader, query, 0);
        return search.in(opened.keys(), false).messages().stream()
                .map(record -> record.physicalOffset())
                .toList();
    }

    /** Shuts down cleanly, applies a change to the files, and starts again. */
    void restart(FileChange change) throws IOException {
        opened.keys().close();
        if (!checkpoints.makeComplete(Duration.ofMinutes(1))) {
            throw new AssertionError("not closed cleanly");
        }
        checkpointed = opened.log().end();
        closeFiles();
        change.apply(files());
        open(false);
    }

    /** Stops as if killed, applies a change to the files, and starts again. */
    void crash(FileChange change) throws IOException {
        closeFiles();
        change.apply(files());
        open(true);
    }

    private void closeFiles() throws IOException {
        opened.queues().close();
        opened.log().close();
    }

    /** A change to the index files while the store is stopped. */
    @FunctionalInterface
    interface FileChange {
        void apply(List<Path> files) throws IOException;
    }

    /** Makes the log end with a message's first bytes, as a power failure may. */
    void tearLog(long offset) throws IOException {
        Path segment = settings.commitLog().resolve(Segment.name(offset - offset % StoreRig.SEGMENT));
        zero(segment, offset % StoreRig.SEGMENT + 50);
        try (Stream<Path> all = Files.list(settings.commitLog())) {
            for (Path later : all.filter(file -> file.compareTo(segment) > 0).toList()) {
                Files.delete(later);
            }
        }
    }

    /** Zeroes a file from a position on. */
    static void zero(Path file, long from) throws IOException {
        long size = Files.size(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(from);
            channel.write(ByteBuffer.allocate(1), size - 1);
        }
    }

    /** The index files by name. */
    List<Path> files() {
        try (Stream<Path> all = Files.list(settings.indexDirectory())) {
            return all.sorted().toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
