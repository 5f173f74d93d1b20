package io.pharos.broker.offset;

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
 * What has changed since the table of offsets was written, in {@code consumerOffset.journal} beside it. It is never synced:
 * it is there for the end of this process, not for a loss of power. Each entry is a line:
 *
 * <pre>
 * 1a2b3c4d 5e6f7a8b {"offsetTable":{"T@G":{0:12}}} LF
 * </pre>
 *
 * <p>The first number is the CRC32C of the table's bytes, so that nothing is added to another table, such as one that the
 * original has written since; the second that of the rest of the line. Damaged lines, of which the last may be one, count for
 * nothing. Callers exclude each other.
 */
final class OffsetJournal {
    private static final int NUMBER = 9;

    private final Path file;
    private final FileOps files;
    private final long limit;
    private long bytes;

    /**
     * Touches nothing yet.
     *
     * @param table file of the table
     * @param limit bytes that it may have; what is beyond is not taken
     */
    OffsetJournal(Path table, FileOps files, long limit) {
        String name = String.valueOf(table.getFileName()).replaceFirst("\\.json$", "");
        this.file = table.resolveSibling(name + ".journal");
        this.files = files;
        this.limit = limit;
    }

    Path path() {
        return file;
    }

    /**
     * Hands on the changes of a table, in order, each as soon as it is read: together they take up several times what the file
     * does.
     *
     * @return how many there are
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

    /** The changes that a line has; null when it is damaged or belongs to another table. */
    private static @Nullable ByteBuffer bodyOf(ByteBuffer line, int table) {
        if (line.remaining() <= 2 * NUMBER) {
            return null;
        }
        String numbers =
                StandardCharsets.US_ASCII.decode(line.slice(0, 2 * NUMBER)).toString();
        ByteBuffer body = line.slice(2 * NUMBER, line.remaining() - 2 * NUMBER);
        return numbers.equals(number(table) + number(checksum(body.duplicate()))) ? body : null;
    }

    private static ConsumerOffsets decoded(ByteBuffer body) {
        try {
            return ConsumerOffsets.decode(body);
        } catch (RequestFailed foreign) {
            throw new IllegalStateException("a line with a valid checksum is not an offset table", foreign);
        }
    }

    /** Adds changes; false when it is full. */
    boolean append(int table, ConsumerOffsets changes) throws IOException {
        byte[] body = changes.encode();
        // The first LF ends what a failure may have left.
        byte[] start =
                ("\n" + number(table) + number(checksum(ByteBuffer.wrap(body)))).getBytes(StandardCharsets.US_ASCII);
        int size = start.length + body.length + 1;
        if (bytes + size > limit) {
            return false;
        }
        bytes += size;
        files.append(
                file,
                ByteBuffer.allocate(size).put(start).put(body).put((byte) '\n').array());
        return true;
    }

    /** Forgets everything: the table has it. */
    void clear() throws IOException {
        if (bytes > 0) {
            files.delete(file);
            bytes = 0;
        }
    }

    private static String number(int value) {
        return String.format("%08x ", value);
    }

    static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
