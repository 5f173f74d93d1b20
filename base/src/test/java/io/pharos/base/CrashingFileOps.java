package io.pharos.base;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * An in-memory directory that loses power at a chosen operation. A write in progress is torn at a random byte. Of the
 * renames and deletions since the last directory sync, a random prefix survives.
 */
final class CrashingFileOps implements FileOps {
    private final Random random;
    private Map<Path, byte[]> visible = new HashMap<>();
    private Map<Path, byte[]> durable = new HashMap<>();
    private final List<Map<Path, byte[]>> sinceSync = new ArrayList<>();
    private int operationsLeft = Integer.MAX_VALUE;
    private boolean failOnly;

    CrashingFileOps(long seed) {
        this.random = new Random(seed);
    }

    /** Loses power after the given number of successful operations. */
    void losePowerAfter(int operations) {
        operationsLeft = operations;
        failOnly = false;
    }

    /** Fails one operation, without effect, after the given number of successful ones. Later operations succeed. */
    void failOnceAfter(int operations) {
        operationsLeft = operations;
        failOnly = true;
    }

    /** Restores power. A random prefix of the unsynced changes survives. */
    void restart() {
        int survivors = random.nextInt(sinceSync.size() + 1);
        visible = new HashMap<>(survivors == 0 ? durable : sinceSync.get(survivors - 1));
        durable = new HashMap<>(visible);
        sinceSync.clear();
        operationsLeft = Integer.MAX_VALUE;
    }

    /** Replaces a file directly, as corruption or another program would. */
    void overwrite(Path file, byte[] content) {
        visible.put(file, content);
        durable.put(file, content);
    }

    List<Path> files() {
        return visible.keySet().stream().sorted().toList();
    }

    @Override
    public byte[] read(Path file) throws IOException {
        byte[] content = visible.get(file);
        if (content == null) {
            throw new NoSuchFileException(file.toString());
        }
        return content.clone();
    }

    @Override
    public void writeAndSync(Path file, byte[] content) throws IOException {
        if (operationsLeft == 0 && !failOnly) {
            visible.put(file, Arrays.copyOf(content, random.nextInt(content.length + 1)));
            sinceSync.add(new HashMap<>(visible));
        }
        step();
        visible.put(file, content.clone());
        // As in POSIX, the bytes are now durable, but the name of a new file is not.
        sinceSync.add(new HashMap<>(visible));
    }

    @Override
    public void append(Path file, byte[] content) {
        throw new UnsupportedOperationException("nothing that survives a loss of power is appended to");
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        step();
        byte[] content = visible.remove(from);
        if (content == null) {
            throw new NoSuchFileException(from.toString());
        }
        visible.put(to, content);
        sinceSync.add(new HashMap<>(visible));
    }

    @Override
    public void syncFolder(Path directory) throws IOException {
        step();
        durable = new HashMap<>(visible);
        sinceSync.clear();
    }

    @Override
    public List<Path> list(Path directory) {
        return List.copyOf(visible.keySet());
    }

    @Override
    public void delete(Path file) throws IOException {
        step();
        visible.remove(file);
        sinceSync.add(new HashMap<>(visible));
    }

    @Override
    public void createFolders(Path directory) throws IOException {
        step();
    }

    private void step() throws IOException {
        if (operationsLeft == 0) {
            if (failOnly) {
                operationsLeft = Integer.MAX_VALUE;
                throw new IOException("disk full");
            }
            throw new IOException("power lost");
        }
        operationsLeft--;
    }
}
