package io.pharos.broker.send.timer;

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
import org.jspecify.annotations.Nullable;

/** Writes the file of a {@link TimerRun}. */
final class TimerRunWriter {
    private static final int BUFFER_BYTES = 256 * 1024;

    /** Replaces a corrupt payload. It is no record, so the timer is dropped and reported when it is due. */
    private static final int PLACEHOLDER_BYTES = 1;

    private TimerRunWriter() {}

    /**
     * Writes all entries of a merge, without flushing them.
     *
     * @param maxBytes about the size of the entries, or more
     * @throws IOException also when it is cancelled; the file is deleted
     */
    static TimerRun.Layout write(
            Path file, RunFormat format, TimerMerge entries, long maxBytes, BooleanSupplier cancelled)
            throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES)) {
            HashFilter filter = format.isHashed() ? HashFilter.forRunOf(maxBytes) : null;
            TimerRun.Layout layout = write(out, format, entries, filter, cancelled);
            if (filter != null) {
                writeChecked(out, filter.bytes());
            }
            return layout;
        } catch (IOException failure) {
            Files.deleteIfExists(file);
            throw failure;
        }
    }

    private static TimerRun.Layout write(
            OutputStream out,
            RunFormat format,
            TimerMerge entries,
            @Nullable HashFilter filter,
            BooleanSupplier cancelled)
            throws IOException {
        ByteArrayOutputStream index = new ByteArrayOutputStream();
        ByteBuffer header = ByteBuffer.allocate(TimerRun.HEADER_BYTES);
        TimerKey last = TimerKey.FIRST;
        long position = 0;
        long indexed = 0;
        for (TimerEntry entry = entries.next(); entry != null; entry = entries.next()) {
            last = entry.key();
            if (filter != null) {
                filter.add(last.dueMillis());
            }
            if (position - indexed >= format.blockBytes()) {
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
        writeChecked(out, index.toByteArray());
        return new TimerRun.Layout(position, index.size() / TimerRun.INDEX_ENTRY_BYTES, last);
    }

    private static void writeChecked(OutputStream out, byte[] bytes) throws IOException {
        out.write(bytes);
        out.write(ByteBuffer.allocate(Integer.BYTES)
                .putInt(TimerRun.crc(ByteBuffer.wrap(bytes)))
                .array());
    }
}
