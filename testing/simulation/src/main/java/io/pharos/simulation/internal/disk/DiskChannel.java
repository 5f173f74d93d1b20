package io.pharos.simulation.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/** A real file whose writes and flushes pass through a {@link Disk}. */
public final class DiskChannel extends FileChannel {
    private static final int TRANSFER_BYTES = 64 * 1024;

    private final Disk disk;
    private final FileChannel real;
    private final FileState state;
    private final boolean appends;
    private final boolean isSynchronous;

    private interface Operation<T> {
        T run() throws IOException;
    }

    DiskChannel(Disk disk, FileChannel real, FileState state, boolean appends, boolean isSynchronous) {
        this.disk = disk;
        this.real = real;
        this.state = state;
        this.appends = appends;
        this.isSynchronous = isSynchronous;
    }

    /** An interrupt closes the real channel, and programs ask this one whether it is open. */
    private <T> T call(Operation<T> operation) throws IOException {
        try {
            return operation.run();
        } catch (ClosedChannelException closed) {
            close();
            throw closed;
        }
    }

    @Override
    public int write(ByteBuffer bytes, long position) throws IOException {
        if (!bytes.hasRemaining()) {
            return 0;
        }
        // A full disk accepts the part that fits, and refuses the next write.
        int fitting = Math.max(1, state.fitting(position, bytes.remaining(), disk.freeBytes()));
        disk.allocate(state.missingBytes(position, fitting));
        int written = call(() -> {
            state.writing(real, position, fitting, appends, disk.nanos());
            return real.write(bytes.slice(bytes.position(), fitting), position);
        });
        bytes.position(bytes.position() + written);
        if (isSynchronous) {
            force(false);
        }
        return written;
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        long position = position();
        int written = write(bytes, position);
        position(position + written);
        return written;
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
        long written = 0;
        for (int i = offset; i < offset + length; i++) {
            while (buffers[i].hasRemaining()) {
                written += write(buffers[i]);
            }
        }
        return written;
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
        source.read(bytes);
        bytes.flip();
        while (bytes.hasRemaining()) {
            write(bytes, position + bytes.position());
        }
        return bytes.limit();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        call(() -> real.truncate(size));
        disk.release(state.truncate(size));
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        long flush = state.startFlush();
        disk.flush();
        state.flushed(flush);
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return call(() -> real.read(into));
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        return call(() -> real.read(into, offset, length));
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return call(() -> real.read(into, position));
    }

    @Override
    public long position() throws IOException {
        return call(real::position);
    }

    @Override
    public FileChannel position(long position) throws IOException {
        call(() -> real.position(position));
        return this;
    }

    @Override
    public long size() throws IOException {
        return call(real::size);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        return call(() -> real.transferTo(position, count, target));
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
        return call(() -> real.map(mode, position, size));
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        return real.lock(position, size, shared);
    }

    @Override
    public @Nullable FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return real.tryLock(position, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }
}
