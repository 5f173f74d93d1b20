package io.pharos.store.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds space on the commit log's disk for the writes that consuming needs. It shrinks only when such a write has
 * failed, and by little, because the program that has filled the disk may take whatever is left free. Its content has no
 * meaning. Thread-safe.
 */
public final class DiskReserve implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
    private static final int MIB = 1 << 20;
    private static final long MAX_BYTES = 256L * MIB;
    private static final int MAX_PART_OF_DISK = 32;

    /** The records of a pop and of its acknowledgement can be several times as large as a small message. */
    private static final int BYTES_PER_LOG_BYTE = 4;

    private static final long MAX_GROWTH = 16L * MIB;
    private static final int CHUNK = 64 * 1024;
    private static final long FIRST_RELEASE = 16 * 1024;

    /** What a startup needs for its small files. The reserve never grows into it. */
    private static final long HEADROOM = 256 * 1024;

    /** Some file systems refuse writes before they report that nothing is free. */
    private static final long NEARLY_FULL = 16L * MIB;

    private final Path log;
    private final long minBytes;

    @GuardedBy("this")
    private @Nullable FileChannel file;

    @GuardedBy("this")
    private boolean isInUse;

    @GuardedBy("this")
    private boolean closed;

    private volatile long held;
    private volatile long wanted;

    /** Does not access the disk yet. */
    public DiskReserve(Path logDirectory, int segmentBytes) {
        log = logDirectory;
        minBytes = Math.min(MIB, segmentBytes);
    }

    /** A write that can be repeated after a failure. */
    @FunctionalInterface
    public interface Write<T> {
        T run() throws IOException;
    }

    /** As {@link Write}, without a result. */
    @FunctionalInterface
    public interface Action {
        void run() throws IOException;
    }

    /** Runs a write, and repeats it with more and more of the reserve while it fails for lack of space. */
    public <T> T supply(Write<T> write) throws IOException {
        for (long bytes = FIRST_RELEASE; ; bytes *= 2) {
            try {
                return write.run();
            } catch (IOException failure) {
                if (held == 0 || usableBytes() > NEARLY_FULL || !release(bytes)) {
                    throw failure;
                }
            }
        }
    }

    /** As {@link #supply}. */
    public void run(Action write) throws IOException {
        Boolean unused = supply(() -> {
            write.run();
            return true;
        });
    }

    /** For small files that are written rarely, such as those that an election needs. */
    public FileOps forSmallFiles() {
        return new ReserveFileOps(FileOps.system(), this, false);
    }

    /** For a journal. Its table does not use the reserve, because each of its versions would take more. */
    public FileOps forJournal() {
        return new ReserveFileOps(FileOps.system(), this, true);
    }

    /** Whether half of the reserve would remain after a write, so that pops and acknowledgements could go on. */
    public boolean canSpare(long bytes) {
        return held - bytes >= wanted / 2;
    }

    /** Takes over the reserve of the previous run, and frees what a startup needs. */
    public void open() {
        try {
            held = file().size();
        } catch (IOException failure) {
            LOG.warn("disk reserve not opened, retrying folder=[{}] reason=[{}]", log, failure.toString());
        }
        long missing = HEADROOM - usableBytes();
        if (missing > 0) {
            boolean unused = release(Math.min(missing, held / 2));
        }
    }

    /** Moves the reserve's size a step toward what a log of this size needs. Only one thread may call this. */
    public void grow(long logBytes, DiskSpace.Use disk) {
        long max = Math.min(MAX_BYTES, (disk.usedBytes() + disk.usableBytes()) / MAX_PART_OF_DISK);
        wanted = Math.max(minBytes, Math.min(max, logBytes * BYTES_PER_LOG_BYTE));
        long bytes = Math.min(Math.min(wanted - held, MAX_GROWTH), disk.usableBytes() - HEADROOM);
        if (bytes < CHUNK) {
            return;
        }
        // A file system with compression would need no space for zeros.
        SplittableRandom random = new SplittableRandom(held);
        byte[] chunk = new byte[CHUNK];
        try {
            for (; bytes >= CHUNK; bytes -= CHUNK) {
                random.nextBytes(chunk);
                append(ByteBuffer.wrap(chunk));
            }
        } catch (IOException failure) {
            LOG.debug("disk reserve not grown, retrying folder=[{}]", log, failure);
        }
    }

    private synchronized void append(ByteBuffer chunk) throws IOException {
        FileChannel channel = file();
        FileWrites.write(channel, chunk, channel.size());
        held = channel.size();
        isInUse = false;
    }

    private synchronized boolean release(long bytes) {
        long before = held;
        try {
            FileChannel channel = file();
            held = channel.truncate(Math.max(0, channel.size() - bytes)).size();
        } catch (IOException failure) {
            LOG.debug("disk reserve not released folder=[{}]", log, failure);
            return false;
        }
        if (held == 0 && before > 0) {
            LOG.error("disk reserve used up, pops fail until you free space folder=[{}]", log);
        } else if (!isInUse) {
            LOG.warn("no disk space left, consumers use the reserve; free space folder=[{}] bytes=[{}]", log, held);
        }
        isInUse = true;
        return held < before;
    }

    private long usableBytes() {
        try {
            return DiskSpace.system().of(log).usableBytes();
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }

    /** An interrupt of one user closes the channel, so it is opened again. */
    private synchronized FileChannel file() throws IOException {
        if (closed) {
            throw new IOException("the store is closed");
        }
        if (file == null || !file.isOpen()) {
            file = openFile(log.toRealPath());
        }
        return file;
    }

    /**
     * Apache RocketMQ would mistake a file in the log's directory for a corrupt segment. So the reserve lies beside that
     * directory. If that place is on another disk or is not writable, the reserve has no name, and ends with the process.
     */
    private static FileChannel openFile(Path log) throws IOException {
        Path parent = log.getParent();
        if (parent != null && Files.isWritable(parent) && isOnSameDisk(parent, log)) {
            return FileChannel.open(parent.resolve(log.getFileName() + ".reserve"), CREATE, WRITE);
        }
        return FileChannel.open(log.resolve("reserve"), CREATE, WRITE, DELETE_ON_CLOSE);
    }

    private static boolean isOnSameDisk(Path one, Path other) throws IOException {
        try {
            return Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
        } catch (UnsupportedOperationException | IllegalArgumentException notUnix) {
            return true;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (file != null) {
            file.close();
        }
    }
}
