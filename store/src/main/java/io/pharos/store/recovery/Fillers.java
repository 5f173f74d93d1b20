package io.pharos.store.recovery;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.file.FileWrites;
import io.pharos.store.log.RecordEncoder;
import io.pharos.store.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Replaces corrupt ranges of the log with records that are never delivered. */
public final class Fillers {
    /** As short as any topic, because Apache RocketMQ truncates its log at a range that could not be replaced. */
    private static final String TOPIC = "-";

    private static final int EMPTY_BYTES = RecordFormat.size(Host.V4_BYTES * 2, 0, TOPIC.length(), 0);

    private final Path directory;
    private final DelayLevels delays;

    /** Keeps the corrupt bytes in a directory. */
    public Fillers(Path directory, DelayLevels delays) {
        this.directory = directory;
        this.delays = delays;
    }

    public static boolean isFiller(MessageRecord record) {
        return record.queueOffset() == Long.MAX_VALUE && record.topic().equals(TOPIC);
    }

    /** Copies a range of a segment to a file of its own, and returns the file. */
    public Path keep(Segment segment, long from, long to) throws IOException {
        Files.createDirectories(directory);
        Path copy = directory.resolve(Segment.name(from));
        try (FileChannel file = FileChannel.open(copy, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Not through the heap: the range may be a whole segment.
            FileWrites.write(file, segment.map().slice(segment.index(from), (int) (to - from)), 0);
        }
        return copy;
    }

    /** Durably overwrites a range: with the segment's end marker if it reaches that far, otherwise with one record. */
    public void fill(Segment segment, long from, long to, long storeMillis) throws IOException {
        int bytes = (int) (to - from);
        if (to == segment.end()) {
            ByteBuffer blank = ByteBuffer.allocate(RecordFormat.BLANK_BYTES);
            segment.write(
                    blank.putInt(0, bytes).putInt(RecordFormat.MAGIC_AT, RecordFormat.BLANK), segment.index(from));
        } else if (bytes >= EMPTY_BYTES) {
            Host noHost = Host.parse("0.0.0.0:0");
            Message filler = new Message(
                    TOPIC, 0, 0, SysFlag.ROLLBACK, 0, noHost, 0, 0, "", ByteBuffer.allocate(bytes - EMPTY_BYTES));
            ByteBuffer record = ByteBuffer.allocate(bytes);
            RecordEncoder.of(filler, noHost, delays).write(record, 0, Long.MAX_VALUE, from, storeMillis);
            segment.write(record, segment.index(from));
        }
        segment.sync();
    }
}
