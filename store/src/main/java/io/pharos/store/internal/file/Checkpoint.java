package io.pharos.store.internal.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code checkpoint}: up to where everything is on the disk. Its first 48 bytes are the original's (three times and
 * three offsets); behind them, which the original leaves alone, is what this store needs, with a checksum of both parts: when it
 * does not match, the original has written since and only its own part counts. After a crash 5.x reads the log from the last
 * segment that begins no later than the sixth of them, 4.x from the last that is older than the times. Source: its {@code
 * StoreCheckpoint}.
 *
 * @param logMillis store time of the last record on the disk
 * @param queueMillis store time of the last record whose consume queue entry is on the disk
 * @param indexMillis store time of the last record in a file of the key index that is whole on the disk
 * @param position everything before this offset of the log is in the log, the queues and the manifest; negative when
 *     not known
 * @param indexed offset of the last record whose keys are in the key index; negative when not known
 * @param witness offset of a record that the disk had, as all before it, shortly before the position, or behind it while
 *     queues are built again: when it is not there, the disk has lost what it said it had; negative when the log had none
 */
public record Checkpoint(
        long logMillis, long queueMillis, long indexMillis, long position, long indexed, long witness) {
    public static final Checkpoint UNKNOWN = new Checkpoint(0, 0, 0, -1, -1, -1);

    /** Position while all queues of a log are built that this store did not write last, as far as it knows. */
    private static final long BUILDING = -2;

    private static final int PAGE = 4096;
    private static final int THEIRS = 48;
    private static final long MAGIC = 0x5048_4152_4F53_0001L;
    private static final int CRC_AT = THEIRS + Long.BYTES * 4;

    /** Reads the file; null when there is none, and what is known of it when it is damaged. */
    public static @Nullable Checkpoint read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        ByteBuffer page = ByteBuffer.wrap(Files.readAllBytes(file));
        if (page.remaining() < THEIRS) {
            return UNKNOWN;
        }
        Checkpoint theirs = new Checkpoint(page.getLong(0), page.getLong(8), page.getLong(16), -1, -1, -1);
        if (page.remaining() < CRC_AT + Integer.BYTES || page.getLong(THEIRS) != MAGIC) {
            return theirs;
        }
        boolean whole = page.getInt(CRC_AT) == crc(page);
        return whole
                ? new Checkpoint(
                        theirs.logMillis,
                        theirs.queueMillis,
                        theirs.indexMillis,
                        page.getLong(THEIRS + 8),
                        page.getLong(THEIRS + 16),
                        page.getLong(THEIRS + 24))
                : theirs;
    }

    /** Vouches for no queue entry of a message from an offset on. */
    public Checkpoint backTo(long offset) {
        return new Checkpoint(logMillis, 0, indexMillis, offset, indexed, witness);
    }

    /** Says that all queues are built: those that are there may lack any entry, and the log may be the original's. */
    public Checkpoint building() {
        return new Checkpoint(logMillis, 0, indexMillis, BUILDING, -1, -1);
    }

    public boolean isBuilding() {
        return position == BUILDING;
    }

    /** Puts it on the disk. */
    public void write(Path file) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PAGE);
        page.putLong(0, logMillis).putLong(8, queueMillis).putLong(16, indexMillis);
        long known = Math.max(0, position);
        page.putLong(24, known).putLong(32, known).putLong(40, known);
        page.putLong(THEIRS, MAGIC).putLong(THEIRS + 8, position).putLong(THEIRS + 16, indexed);
        page.putLong(THEIRS + 24, witness);
        page.putInt(CRC_AT, crc(page));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (page.hasRemaining()) {
                channel.write(page, page.position());
            }
            channel.force(true);
        }
    }

    /** Of both parts: a change of either by somebody else shows. */
    private static int crc(ByteBuffer page) {
        CRC32C crc = new CRC32C();
        crc.update(page.duplicate().position(0).limit(CRC_AT));
        return (int) crc.getValue();
    }
}
