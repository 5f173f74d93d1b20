package io.pharos.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code checkpoint}, which records up to where everything is flushed. Its first 48 bytes are Apache
 * RocketMQ's: three times and three offsets. This store's fields follow, where Apache RocketMQ does not write, with a
 * checksum of both parts. If the checksum does not match, Apache RocketMQ has written the file since, and only its part
 * is valid.
 *
 * <p>After a crash, Apache RocketMQ 5.x scans the log from the last segment that starts no later than the sixth field;
 * 4.x scans from the last segment that is older than the times. Source: its {@code StoreCheckpoint}.
 *
 * @param logMillis store time of the last flushed record
 * @param queueMillis store time of the last record whose consume queue entry is flushed
 * @param indexMillis store time of the last record in a completely flushed key index file
 * @param position everything before this log offset is in the log, the queues and the manifest; negative if unknown
 * @param indexed offset of the last record whose keys are in the key index; negative if unknown
 * @param flushedRecord offset of a record that was flushed together with all earlier ones. It is shortly before the position,
 *     or after it while queues are rebuilt. If it is missing, the disk has lost flushed data. Negative if the log had
 *     no record
 */
public record Checkpoint(
        long logMillis, long queueMillis, long indexMillis, long position, long indexed, long flushedRecord) {
    public static final Checkpoint UNKNOWN = new Checkpoint(0, 0, 0, -1, -1, -1);

    /**
     * The position while all queues are being built for a log that, as far as is known, this store did not write last.
     */
    private static final long BUILDING = -2;

    private static final int PAGE = 4096;
    private static final int APACHE_BYTES = 48;
    private static final long MAGIC = 0x5048_4152_4F53_0001L;
    private static final int CRC_AT = APACHE_BYTES + Long.BYTES * 4;

    /** Reads the file. Returns null if it does not exist, and the usable part if it is corrupt. */
    public static @Nullable Checkpoint read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        ByteBuffer page = ByteBuffer.wrap(Files.readAllBytes(file));
        if (page.remaining() < APACHE_BYTES) {
            return UNKNOWN;
        }
        Checkpoint apachePart = new Checkpoint(page.getLong(0), page.getLong(8), page.getLong(16), -1, -1, -1);
        if (page.remaining() < CRC_AT + Integer.BYTES || page.getLong(APACHE_BYTES) != MAGIC) {
            return apachePart;
        }
        boolean isValid = page.getInt(CRC_AT) == crc(page);
        return isValid
                ? new Checkpoint(
                        apachePart.logMillis,
                        apachePart.queueMillis,
                        apachePart.indexMillis,
                        page.getLong(APACHE_BYTES + 8),
                        page.getLong(APACHE_BYTES + 16),
                        page.getLong(APACHE_BYTES + 24))
                : apachePart;
    }

    /** Returns a checkpoint that covers no queue entry of a message from an offset on. */
    public Checkpoint backTo(long offset) {
        return new Checkpoint(logMillis, 0, indexMillis, offset, indexed, flushedRecord);
    }

    /** Marks all queues as being built: existing ones may lack any entry, and the log may be Apache RocketMQ's. */
    public Checkpoint building() {
        return new Checkpoint(logMillis, 0, indexMillis, BUILDING, -1, -1);
    }

    public boolean isBuilding() {
        return position == BUILDING;
    }

    /** Writes and flushes the file. */
    public void write(Path file) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PAGE);
        page.putLong(0, logMillis).putLong(8, queueMillis).putLong(16, indexMillis);
        long known = Math.max(0, position);
        page.putLong(24, known).putLong(32, known).putLong(40, known);
        page.putLong(APACHE_BYTES, MAGIC).putLong(APACHE_BYTES + 8, position).putLong(APACHE_BYTES + 16, indexed);
        page.putLong(APACHE_BYTES + 24, flushedRecord);
        page.putInt(CRC_AT, crc(page));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (page.hasRemaining()) {
                channel.write(page, page.position());
            }
            channel.force(true);
        }
    }

    /** Covers both parts, so that another program's change to either is detected. */
    private static int crc(ByteBuffer page) {
        CRC32C crc = new CRC32C();
        crc.update(page.duplicate().position(0).limit(CRC_AT));
        return (int) crc.getValue();
    }
}
