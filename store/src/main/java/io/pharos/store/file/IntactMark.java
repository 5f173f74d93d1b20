package io.pharos.store.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code intact}, which proves after a crash that the log still has every record that was readable. That holds if the
 * page cache has survived, or if records were flushed before they became readable. Thread-safe.
 *
 * <p>The file has the log's end as 8 bytes, and two lines: the kernel's boot id or {@code flushed}, and the identity of this
 * run's {@code abort} file, which a copy or another run changes. The end is written through a mapping, so an append needs no
 * further system call.
 */
public final class IntactMark {
    private static final Logger LOG = LoggerFactory.getLogger(IntactMark.class);

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String FLUSHED = "flushed";
    private static final long NONE = -1;

    private final Path root;
    private final Path file;
    private final Path bootId;
    private final long previousEnd;
    private @Nullable MappedByteBuffer end;
    private volatile boolean isSet;

    /** Reads and removes the previous run's mark. Must precede {@link StoreDirectory#markInUse}. */
    public IntactMark(Path root) {
        this(root, BOOT_ID);
    }

    IntactMark(Path root, Path bootId) {
        this.root = root;
        this.bootId = bootId;
        file = root.resolve("intact");
        previousEnd = takePrevious();
    }

    private long takePrevious() {
        try {
            ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
            Files.delete(file);
            long logEnd = content.remaining() < Long.BYTES ? NONE : content.getLong();
            List<String> lines = UTF_8.decode(content).toString().lines().toList();
            boolean holds = lines.size() == 2
                    && lines.get(1).equals(runIdentity())
                    && (lines.get(0).equals(FLUSHED) || lines.get(0).equals(boot()));
            return holds ? logEnd : NONE;
        } catch (IOException noProof) {
            return NONE;
        }
    }

    private String boot() throws IOException {
        return Files.readString(bootId).strip();
    }

    private String runIdentity() throws IOException {
        try {
            Map<String, Object> attributes = Files.readAttributes(root.resolve("abort"), "unix:dev,ino,ctime");
            return new TreeMap<>(attributes).toString();
        } catch (UnsupportedOperationException | IllegalArgumentException unknown) {
            throw new IOException("the file system has no inodes", unknown);
        }
    }

    /** Whether a log that recovery has left with this end has every record that the previous run made readable. */
    public boolean proves(long recoveredEnd) {
        return previousEnd != NONE && recoveredEnd >= previousEnd;
    }

    public boolean isSet() {
        return isSet;
    }

    /**
     * Sets the mark, unless this system cannot give the proof. Blocks.
     *
     * @param isFlushed whether records are flushed before they are readable
     */
    public synchronized void set(long logEnd, boolean isFlushed) {
        if (isSet) {
            return;
        }
        isSet = true;
        try {
            if (end == null && (isFlushed || Files.exists(bootId))) {
                end = create(isFlushed ? FLUSHED : boot());
            }
            store(logEnd);
        } catch (IOException | UncheckedIOException failure) {
            LOG.warn("store not marked as intact, a crash will count as a loss file=[{}]", file, failure);
        }
    }

    private MappedByteBuffer create(String scope) throws IOException {
        byte[] lines = (scope + "\n" + runIdentity() + "\n").getBytes(UTF_8);
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES + lines.length);
        FileOps.system().writeAndSync(file, content.putLong(NONE).put(lines).array());
        FileOps.system().syncFolder(root);
        try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
        }
    }

    private void store(long logEnd) {
        if (end != null) {
            end.putLong(0, logEnd);
            end.force();
        }
    }

    /** The log has grown to this end. */
    public void advance(long logEnd) {
        if (isSet) {
            synchronized (this) {
                if (isSet && end != null && logEnd > end.getLong(0)) {
                    end.putLong(0, logEnd);
                }
            }
        }
    }

    /** Withdraws the mark, so that a crash counts as a loss. Blocks. */
    public synchronized void clear() {
        if (isSet) {
            isSet = false;
            store(NONE);
        }
    }
}
