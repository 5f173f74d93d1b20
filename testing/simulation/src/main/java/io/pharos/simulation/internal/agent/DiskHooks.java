package io.pharos.simulation.internal.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.pharos.simulation.internal.disk.Disk;
import io.pharos.simulation.internal.disk.DiskChannel;
import io.pharos.simulation.internal.runtime.Simulator;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.CopyOption;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What rewritten code calls for files. They are real, but their times, flushes, errors and free space are the machine's. */
public final class DiskHooks {
    private static final Simulator SIMULATOR = Simulator.get();
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final AtomicReference<@Nullable FileStore> ANY_STORE = new AtomicReference<>();

    private DiskHooks() {}

    private static Disk disk() {
        return SIMULATOR.currentProcess().machine().disk();
    }

    /** Replaces {@link FileChannel#open(Path, OpenOption...)}. A kill closes the file. */
    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        return SIMULATOR.isSimulated() ? owned(disk().open(path, options)) : FileChannel.open(path, options);
    }

    /** Replaces {@link FileChannel#tryLock()}, so that a kill releases the lock however its file was opened. */
    public static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        return (SIMULATOR.isSimulated() ? owned(channel) : channel).tryLock();
    }

    private static FileChannel owned(FileChannel channel) {
        SIMULATOR.currentProcess().own(channel, channel::isOpen);
        return channel;
    }

    /** Replaces {@link Files#newOutputStream}. */
    public static OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
        List<OpenOption> all =
                new ArrayList<>(options.length == 0 ? List.of(CREATE, TRUNCATE_EXISTING) : List.of(options));
        all.add(WRITE);
        return Channels.newOutputStream(open(path, all.toArray(OpenOption[]::new)));
    }

    /** Replaces {@link Files#write(Path, byte[], OpenOption...)}. */
    public static Path write(Path path, byte[] bytes, OpenOption... options) throws IOException {
        try (OutputStream out = newOutputStream(path, options)) {
            out.write(bytes);
        }
        return path;
    }

    /** Replaces {@link Files#write(Path, Iterable, OpenOption...)}. */
    public static Path write(Path path, Iterable<? extends CharSequence> lines, OpenOption... options)
            throws IOException {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line).append('\n'));
        return writeString(path, text, options);
    }

    /** Replaces {@link Files#writeString(Path, CharSequence, OpenOption...)}. */
    public static Path writeString(Path path, CharSequence text, OpenOption... options) throws IOException {
        return write(path, text.toString().getBytes(UTF_8), options);
    }

    /** Replaces {@link Files#copy(Path, Path, CopyOption...)}. The copy needs space, and is flushed at once. */
    public static Path copy(Path from, Path to, CopyOption... options) throws IOException {
        if (SIMULATOR.isSimulated()) {
            disk().allocate(Files.size(from));
            replacing(to, options);
        }
        return Files.copy(from, to, options);
    }

    /** Replaces {@link Files#move}. */
    public static Path move(Path from, Path to, CopyOption... options) throws IOException {
        if (!SIMULATOR.isSimulated() || !Files.exists(from)) {
            return Files.move(from, to, options);
        }
        replacing(to, options);
        Files.move(from, to, options);
        disk().moved(from, to);
        return to;
    }

    private static void replacing(Path target, CopyOption... options) throws IOException {
        Set<CopyOption> all = Set.copyOf(List.of(options));
        if (all.contains(StandardCopyOption.REPLACE_EXISTING) || all.contains(StandardCopyOption.ATOMIC_MOVE)) {
            disk().deleting(target);
        }
    }

    /** Replaces {@link Files#delete}. */
    public static void delete(Path path) throws IOException {
        if (SIMULATOR.isSimulated()) {
            disk().deleting(path);
        }
        Files.delete(path);
    }

    /** Replaces {@link Files#deleteIfExists}. */
    public static boolean deleteIfExists(Path path) throws IOException {
        if (SIMULATOR.isSimulated()) {
            disk().deleting(path);
        }
        return Files.deleteIfExists(path);
    }

    /** Replaces {@link Files#readString(Path)}, so that a machine has another boot id after a power failure. */
    public static String readString(Path path) throws IOException {
        return SIMULATOR.isSimulated() && path.equals(BOOT_ID)
                ? SIMULATOR.currentProcess().machine().name() + "-" + disk().powerFailures()
                : Files.readString(path);
    }

    /** Replaces {@link FileChannel#force}. No flush reaches the real disk. */
    public static void force(FileChannel channel, boolean metadata) throws IOException {
        if (!channel.isOpen()) {
            throw new ClosedChannelException();
        }
        if (channel instanceof DiskChannel) {
            channel.force(metadata);
        } else if (SIMULATOR.isSimulated()) {
            disk().flush();
        }
    }

    /** Replaces {@link MappedByteBuffer#force()}. */
    public static MappedByteBuffer force(MappedByteBuffer buffer) {
        try {
            if (SIMULATOR.isSimulated()) {
                disk().flush();
            }
            return buffer;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Replaces {@link MappedByteBuffer#force(int, int)}. */
    public static MappedByteBuffer force(MappedByteBuffer buffer, int index, int length) {
        return force(buffer);
    }

    /** Replaces {@link Files#getFileStore}, which reads the table of mounts each time. */
    public static FileStore getFileStore(Path path) throws IOException {
        path.getFileSystem().provider().checkAccess(path);
        if (ANY_STORE.get() == null) {
            ANY_STORE.set(Files.getFileStore(path));
        }
        return requireNonNull(ANY_STORE.get());
    }

    /** Replaces {@link FileStore#getTotalSpace}. */
    public static long getTotalSpace(FileStore store) {
        return Disk.TOTAL_BYTES;
    }

    /** Replaces {@link FileStore#getUsableSpace}. */
    public static long getUsableSpace(FileStore store) {
        return SIMULATOR.isSimulated() ? disk().freeBytes() : Disk.TOTAL_BYTES;
    }

    /** Replaces {@link FileStore#getUnallocatedSpace}. */
    public static long getUnallocatedSpace(FileStore store) {
        return getUsableSpace(store);
    }

    /** Replaces {@link Files#getLastModifiedTime} by what the machine's wall clock showed then. */
    public static FileTime getLastModifiedTime(Path path, LinkOption... options) throws IOException {
        FileTime real = Files.getLastModifiedTime(path, options);
        return SIMULATOR.isSimulated()
                ? FileTime.fromMillis(
                        SIMULATOR.currentProcess().machine().wallMillis(SIMULATOR.nanosAt(real.toMillis())))
                : real;
    }
}
