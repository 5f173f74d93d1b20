package io.pharos.broker.timer.internal;

import io.pharos.protocol.extension.TimerKey;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Writes the file of a {@link TimerRun}. */
final class TimerRunWriter {
    private static final int BUFFER_BYTES = 256 * 1024;

    /** Replaces a corrupt payload. It is no record, so the timer is dropped and reported when it is due. */
    private static final int PLACEHOLDER_BYTES = 1;

    private TimerRunWriter() {}

    /**
     * Writes all entries of a merge, without flushing them.
     *
     * @throws IOException also when it is cancelled; the file is deleted
     */
    static TimerRun.Layout write(Path file, TimerMerge entries, BooleanSupplier cancelled) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES)) {
            return write(out, entries, cancelled);
        } catch (IOException failure) {
            Files.deleteIfExists(file);
            throw failure;
        }
    }

    private static TimerRun.Layout write(OutputStream out, TimerMerge entries, BooleanSupplier cancelled)
            throws IOException {
        ByteArrayOutputStream index = new ByteArrayOutputStream();
        ByteBuffer header = ByteBuffer.allocate(TimerRun.HEADER_BYTES);
        TimerKey last = TimerKey.FIRST;
        long position = 0;
        long indexed = 0;
        for (TimerEntry entry = entries.next(); entry != null; entry = entries.next()) {
            last = entry.key();
            if (position - indexed >= TimerRun.BLOCK_BYTES) {
                if (cancelled.getAsBoolean()) {
                    throw new IOException("cancelled");
                }
                last.write(header.clear());
                index.write(header.putLong(position).array(), 0, TimerRun.INDEX_ENTRY_BYTES);
                indexed = position;
            }
            byte[] payload = Objects.requireNonNullElseGet(entry.payload(), () -> new byte[PLACEHOLDER_BYTES]);
            last.write(header.clear());
            header.putInt(payload.length).putInt(TimerRun.crc(ByteBuffer.wrap(payload)));
            out.write(header.putInt(TimerRun.headerCrc(header, 0, position)).array());
            out.write(payload);
            position += TimerRun.HEADER_BYTES + payload.length;
        }
        index.writeTo(out);
        out.write(
                header.clear()
                        .putInt(TimerRun.crc(ByteBuffer.wrap(index.toByteArray())))
                        .array(),
                0,
                Integer.BYTES);
        return new TimerRun.Layout(position, index.size() / TimerRun.INDEX_ENTRY_BYTES, last);
    }
}
