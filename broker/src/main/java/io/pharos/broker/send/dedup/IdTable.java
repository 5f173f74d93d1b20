package io.pharos.broker.send.dedup;

import io.pharos.broker.core.memory.OwnerCounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.function.LongConsumer;

/**
 * A hash table in a mapped file, from the hashes of ids to commit log offsets. A slot has 24 bits of the hash and 40 bits of
 * the offset, so a match is only a candidate. Slots are written once, which keeps the file usable after any crash. Not
 * thread-safe.
 */
final class IdTable {
    static final int MIN_SLOTS = 1 << 14;
    static final int MAX_SLOTS = 1 << 23;

    private static final int OFFSET_BITS = 40;
    private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;
    private static final int ZERO_BYTES = 64 * 1024;

    final Path file;
    final Header header;

    /** The ids that were added since startup. */
    final OwnerCounts byTopic = new OwnerCounts();

    private final MappedByteBuffer slots;
    private int count;
    private long checksum;
    private long expiresMillis;

    /**
     * The immutable fields of a table.
     *
     * @param number names the file
     * @param slots a power of two
     * @param baseOffset slots count their offsets from here
     * @param windowClass tables keep short and long windows apart, so that each expires in time
     * @param firstMillis the store time of its first message
     */
    record Header(long number, int slots, long baseOffset, int windowClass, long firstMillis) {
        static long baseFor(long physicalOffset) {
            return physicalOffset - OFFSET_MASK / 2;
        }
    }

    /** A table's contents at one moment. */
    record Summary(Header header, int count, long checksum, long expiresMillis) {}

    private IdTable(Path file, Header header, FileChannel channel) throws IOException {
        this.file = file;
        this.header = header;
        slots = channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) header.slots * Long.BYTES);
    }

    /** Writes the whole file, so that a full disk fails here and not in the mapping. */
    static IdTable create(Path directory, Header header) throws IOException {
        Path file = fileOf(directory, header);
        Files.createDirectories(directory);
        try (FileChannel channel = FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(ZERO_BYTES);
            while (channel.position() < (long) header.slots * Long.BYTES) {
                zeros.clear().limit(ZERO_BYTES - (int) (channel.position() % ZERO_BYTES));
                channel.write(zeros);
            }
            return new IdTable(file, header, channel);
        } catch (IOException failure) {
            Files.deleteIfExists(file);
            throw failure;
        }
    }

    /** Opens a table and verifies it. After a crash it may have more ids than its summary. */
    static IdTable open(Path directory, Summary summary) throws IOException {
        Path file = fileOf(directory, summary.header);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            if (channel.size() != (long) summary.header.slots * Long.BYTES) {
                throw new IOException(file + " has the wrong size");
            }
            IdTable table = new IdTable(file, summary.header, channel);
            table.expiresMillis = summary.expiresMillis;
            table.recount(channel);
            boolean intact = table.count == summary.count
                    ? table.checksum == summary.checksum
                    : table.count > summary.count && table.count <= table.capacity();
            if (!intact) {
                throw new IOException(file + " is corrupt");
            }
            return table;
        }
    }

    /** Reads the file and not the mapping, where a disk error would be an internal JVM error. */
    private void recount(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(ZERO_BYTES);
        long[] values = new long[ZERO_BYTES / Long.BYTES];
        for (int done = 0; done < header.slots; done += values.length) {
            for (bytes.clear(); bytes.hasRemaining(); ) {
                if (channel.read(bytes) < 0) {
                    throw new IOException(file + " is truncated");
                }
            }
            bytes.flip().asLongBuffer().get(values);
            for (long value : values) {
                count += (int) ((value | -value) >>> (Long.SIZE - 1));
                checksum += value;
            }
        }
    }

    static Path fileOf(Path directory, Header header) {
        return directory.resolve(String.format(Locale.ROOT, "%020d", header.number));
    }

    private int capacity() {
        return header.slots / 10 * 7;
    }

    boolean isFull() {
        return count >= capacity();
    }

    boolean canAddress(long physicalOffset) {
        return physicalOffset > header.baseOffset && physicalOffset - header.baseOffset <= OFFSET_MASK;
    }

    /** Adds an id, unless a replay has added it before. The table must not be full. */
    void add(long hash, long physicalOffset, long idExpiresMillis) {
        expiresMillis = Math.max(expiresMillis, idExpiresMillis);
        long entry = (hash & ~OFFSET_MASK) | (physicalOffset - header.baseOffset);
        int mask = header.slots - 1;
        for (int slot = (int) hash & mask; ; slot = (slot + 1) & mask) {
            long present = slots.getLong(slot * Long.BYTES);
            if (present == 0) {
                slots.putLong(slot * Long.BYTES, entry);
                count++;
                checksum += entry;
            }
            if (present == 0 || present == entry) {
                return;
            }
        }
    }

    /** Visits the offsets of the records that may have an id. */
    void find(long hash, LongConsumer candidates) {
        int mask = header.slots - 1;
        for (int slot = (int) hash & mask; ; slot = (slot + 1) & mask) {
            long present = slots.getLong(slot * Long.BYTES);
            if (present == 0) {
                return;
            }
            if ((present ^ hash) >>> OFFSET_BITS == 0) {
                candidates.accept(header.baseOffset + (present & OFFSET_MASK));
            }
        }
    }

    int count() {
        return count;
    }

    /** From this time on, all its ids have expired. */
    long expiresMillis() {
        return expiresMillis;
    }

    Summary summary() {
        return new Summary(header, count, checksum, expiresMillis);
    }

    /** Thread-safe. Does nothing if the table was deleted. */
    void flush() throws IOException {
        synchronized (file) {
            if (Files.exists(file)) {
                try {
                    slots.force();
                } catch (UncheckedIOException failure) {
                    throw failure.getCause();
                }
            }
        }
    }

    /** The table must be out of use. The truncation frees the space, which the mapping would hold until it is collected. */
    void delete() throws IOException {
        synchronized (file) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                Files.delete(file);
                channel.truncate(0);
            } catch (NoSuchFileException gone) {
                // Nothing is left to free.
            }
        }
    }
}
