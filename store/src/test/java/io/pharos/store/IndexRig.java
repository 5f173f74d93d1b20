package io.pharos.store;

import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.internal.index.KeyIndex;
import io.pharos.store.internal.log.PendingRecords;
import io.pharos.store.internal.log.RecordEncoder;
import io.pharos.store.internal.log.Segment;
import io.pharos.store.internal.recovery.StoreLoader;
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

/** A log with a key index and nothing that runs by itself: whoever holds it says when what happens. */
final class IndexRig {
    /** Files that a few dozen keys fill. */
    static final KeyIndexSettings SMALL = new KeyIndexSettings(true, 7, 40);

    final ManualClock clock = new ManualClock();
    private final StoreSettings settings;
    private StoreLoader.Opened opened;
    private LogWriter writer;
    private Checkpoints checkpoints;
    private long checkpointed;

    IndexRig(Path folder, KeyIndexSettings index) throws IOException {
        settings = StoreRig.settings(folder).withKeyIndex(index);
        open(false);
    }

    private void open(boolean crashed) throws IOException {
        opened = new StoreLoader(settings.layout(), crashed).open();
        writer = new LogWriter(opened, settings, clock, (topic, queue, next) -> {});
        LogFlusher flusher = new LogFlusher(opened.log(), settings, clock, writer);
        checkpoints = new Checkpoints(settings, opened, writer, flusher, clock);
    }

    /** Stores a message; gives its offset in the log. */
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

    /** Lets the index follow the log, and fill what it lacks. */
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
        opened.keys().find(query.hash(), query.fromMillis(), query.toMillis(), search);
        return search.finish(null).messages().stream()
                .map(record -> record.physicalOffset())
                .toList();
    }

    /** Ends as a broker does that is told to, does something to the files, and begins again. */
    void restart(Meanwhile meanwhile) throws IOException {
        opened.keys().close();
        if (!checkpoints.makeWhole(Duration.ofMinutes(1))) {
            throw new AssertionError("not closed cleanly");
        }
        checkpointed = opened.log().end();
        letGo();
        meanwhile.happens(files());
        open(false);
    }

    /** Ends as a broker does that is killed, does something to the files, and begins again. */
    void crash(Meanwhile meanwhile) throws IOException {
        letGo();
        meanwhile.happens(files());
        open(true);
    }

    private void letGo() throws IOException {
        opened.queues().close();
        opened.log().close();
    }

    /** What happens to the files of the index while nobody uses them. */
    @FunctionalInterface
    interface Meanwhile {
        void happens(List<Path> files) throws IOException;
    }

    /** Makes the log end with a message's first bytes, as a loss of power may. */
    void tearLog(long offset) throws IOException {
        Path segment = settings.commitLog().resolve(Segment.name(offset - offset % StoreRig.SEGMENT));
        zero(segment, offset % StoreRig.SEGMENT + 50);
        try (Stream<Path> all = Files.list(settings.commitLog())) {
            for (Path later : all.filter(file -> file.compareTo(segment) > 0).toList()) {
                Files.delete(later);
            }
        }
    }

    /** Makes zeros of all that a file has from a place on. */
    static void zero(Path file, long from) throws IOException {
        long size = Files.size(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(from);
            channel.write(ByteBuffer.allocate(1), size - 1);
        }
    }

    /** The index files by name. */
    List<Path> files() {
        try (Stream<Path> all = Files.list(settings.indexFolder())) {
            return all.sorted().toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
