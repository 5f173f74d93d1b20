package io.pharos.simulation.internal.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The disk of one machine. Its files are real, and it records which of their pages are allocated and flushed. Changes of
 * directories and writes through a mapping always survive a power failure.
 */
public final class Disk {
    /** The size that it reports. */
    public static final long TOTAL_BYTES = 100L << 30;

    private static final long USUAL_FREE_BYTES = TOTAL_BYTES / 5 * 4;

    private final NavigableMap<Path, FileState> files = new TreeMap<>();
    private final LongSupplier nanos;
    private final Runnable flushDelay;
    private long freeBytes = USUAL_FREE_BYTES;
    private boolean isFailing;
    private int powerFailures;

    /** The delay blocks for as long as a flush takes. */
    public Disk(LongSupplier nanos, Runnable flushDelay) {
        this.nanos = nanos;
        this.flushDelay = flushDelay;
    }

    /** As {@link FileChannel#open(Path, OpenOption...)}. */
    public FileChannel open(Path path, OpenOption... options) throws IOException {
        Set<OpenOption> all = new HashSet<>(List.of(options));
        boolean appends = all.contains(StandardOpenOption.APPEND);
        boolean isSynchronous = all.removeAll(Set.of(StandardOpenOption.SYNC, StandardOpenOption.DSYNC));
        if (Files.isDirectory(path)) {
            return FileChannel.open(path, all);
        }
        if (!Files.exists(path)) {
            files.remove(path.normalize());
        }
        if (!appends) {
            // The first write to a page saves its flushed content.
            all.add(StandardOpenOption.READ);
        }
        FileChannel real = FileChannel.open(path, all);
        FileState state = files.get(path.normalize());
        if (state == null) {
            state = new FileState(real.size());
            files.put(path.normalize(), state);
        }
        release(state.truncate(real.size()));
        return new DiskChannel(this, real, state, appends, isSynchronous);
    }

    /** Frees the space of a file that is about to be deleted or replaced. */
    public void deleting(Path path) throws IOException {
        FileState state = files.remove(path.normalize());
        if (Files.isRegularFile(path)) {
            release((state == null ? new FileState(Files.size(path)) : state).truncate(0));
        }
    }

    /** Follows a file or a directory to its new name. */
    public void moved(Path from, Path to) {
        Path source = from.normalize();
        for (Path path : List.copyOf(files.tailMap(source).keySet())) {
            if (path.startsWith(source)) {
                files.put(to.normalize().resolve(source.relativize(path)), files.remove(path));
            }
        }
    }

    /** Forgets all files, after something outside the machine has replaced them. */
    public void forgetFiles() {
        files.clear();
    }

    /** Undoes all, some or none of the unflushed writes. No process of the machine may run. */
    public void losePower(SplittableRandom random) throws IOException {
        powerFailures++;
        int survivalPercent = new int[] {0, 0, 0, random.nextInt(100), random.nextInt(100), 100}[random.nextInt(6)];
        for (Map.Entry<Path, FileState> file : files.entrySet()) {
            if (Files.isRegularFile(file.getKey())) {
                file.getValue().losePower(file.getKey(), nanos(), () -> random.nextInt(100) < survivalPercent);
            }
        }
    }

    /** How often {@link #losePower} was called. */
    public int powerFailures() {
        return powerFailures;
    }

    /** The space that is left. */
    public long freeBytes() {
        return freeBytes;
    }

    /** Lets other files take all but so many bytes. Space that the machine's programs free afterwards is theirs. */
    public void fill(long bytesLeft) {
        freeBytes = bytesLeft;
    }

    /** Lets every write and flush return an error. */
    public void fail() {
        isFailing = true;
    }

    /** Ends {@link #fill} and {@link #fail}. */
    public void repair() {
        freeBytes = USUAL_FREE_BYTES;
        isFailing = false;
    }

    /** Takes space for a write, or throws what the operating system would. */
    public void allocate(long bytes) throws IOException {
        requireWorking();
        if (bytes > freeBytes) {
            throw new IOException("No space left on device");
        }
        freeBytes -= bytes;
    }

    void release(long bytes) {
        freeBytes += bytes;
    }

    /** Blocks for as long as a flush takes. */
    public void flush() throws IOException {
        flushDelay.run();
        requireWorking();
    }

    private void requireWorking() throws IOException {
        if (isFailing) {
            throw new IOException("Input/output error");
        }
    }

    long nanos() {
        return nanos.getAsLong();
    }
}
