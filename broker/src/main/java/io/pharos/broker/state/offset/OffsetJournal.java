package io.pharos.broker.state.offset;

import io.pharos.base.FileOps;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.frame.RequestFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code consumerOffset.journal}, which has the changes that were made after the offset table was written. A broker writes
 * no journal, but the store of an early build can have one. Callers must synchronize.
 *
 * <p>Each entry is a line that ends with LF, such as {@code 1a2b3c4d 5e6f7a8b {"offsetTable":{"T@G":{0:12}}}}.
 *
 * <p>The first number is the CRC32C of the table's bytes, so that the entry is never applied to another table, such as
 * one that Apache RocketMQ has written since. The second is the CRC32C of the rest of the line. Corrupt lines, such as
 * an incomplete last line, are ignored.
 */
final class OffsetJournal {
    private static final int CHECKSUM_WIDTH = 9;

    private final Path file;
    private final FileOps files;
    private long bytes;

    /**
     * Does not access the file yet.
     *
     * @param table the file of the offset table
     */
    OffsetJournal(Path table, FileOps files) {
        String name = String.valueOf(table.getFileName()).replaceFirst("\\.json$", "");
        this.file = table.resolveSibling(name + ".journal");
        this.files = files;
    }

    Path path() {
        return file;
    }

    /**
     * Replays a table's changes in order. Each is passed on as soon as it is read, because together they need several
     * times the file's size in memory.
     *
     * @return the number of entries
     */
    int load(int table, Consumer<ConsumerOffsets> changes) throws IOException {
        byte[] content;
        try {
            content = files.read(file);
        } catch (NoSuchFileException none) {
            return 0;
        } catch (IOException failure) {
            throw new IOException(
                    "cannot read " + file + ": " + failure + "; make it readable or move it away", failure);
        }
        bytes = content.length;
        int entries = 0;
        int start = 0;
        for (int end = 0; end < content.length; end++) {
            if (content[end] == '\n') {
                ByteBuffer body =
                        bodyOf(ByteBuffer.wrap(content, start, end - start).slice(), table);
                if (body != null) {
                    changes.accept(decoded(body));
                    entries++;
                }
                start = end + 1;
            }
        }
        return entries;
    }

    /** Returns the changes in a line; null if it is corrupt or belongs to another table. */
    private static @Nullable ByteBuffer bodyOf(ByteBuffer line, int table) {
        if (line.remaining() <= 2 * CHECKSUM_WIDTH) {
            return null;
        }
        String numbers = StandardCharsets.US_ASCII
                .decode(line.slice(0, 2 * CHECKSUM_WIDTH))
                .toString();
        ByteBuffer body = line.slice(2 * CHECKSUM_WIDTH, line.remaining() - 2 * CHECKSUM_WIDTH);
        return numbers.equals(formatChecksum(table) + formatChecksum(checksum(body.duplicate()))) ? body : null;
    }

    private static ConsumerOffsets decoded(ByteBuffer body) {
        try {
            return ConsumerOffsets.decode(body);
        } catch (RequestFailed foreign) {
            throw new IllegalStateException("a line with a valid checksum is not an offset table", foreign);
        }
    }

    /** Deletes the journal, once the table includes its changes. */
    void clear() throws IOException {
        if (bytes > 0) {
            files.delete(file);
            bytes = 0;
        }
    }

    private static String formatChecksum(int value) {
        return String.format("%08x ", value);
    }

    static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
