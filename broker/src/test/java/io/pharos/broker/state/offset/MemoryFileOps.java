package io.pharos.broker.state.offset;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A directory in memory, whose writes can be made to fail after a number of operations. */
public final class MemoryFileOps implements FileOps {
    private final Map<Path, byte[]> content = new ConcurrentHashMap<>();
    private int operationsLeft = Integer.MAX_VALUE;
    private boolean once;
    /** The number of files written. */
    public int writes;

    /** Runs while a file is written. */
    public Runnable whileWriting = () -> {};

    /** Fails every operation after the given number of successful ones. */
    public void failAfter(int operations) {
        operationsLeft = operations;
        once = false;
    }

    /** Fails one operation after the given number of successful ones. */
    public void failOnceAfter(int operations) {
        operationsLeft = operations;
        once = true;
    }

    /** Ends all failures. */
    public void repair() {
        operationsLeft = Integer.MAX_VALUE;
    }

    /** Creates a file. */
    public void put(Path file, String text) {
        content.put(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The content of a file. */
    public String text(Path file) {
        return new String(content.get(file), StandardCharsets.UTF_8);
    }

    /** Corrupts all files. */
    public void corruptAll() {
        content.replaceAll((file, bytes) -> "damaged".getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public byte[] read(Path file) throws IOException {
        byte[] bytes = content.get(file);
        if (bytes == null) {
            throw new NoSuchFileException(file.toString());
        }
        return bytes.clone();
    }

    @Override
    public void writeAndSync(Path file, byte[] bytes) throws IOException {
        step();
        whileWriting.run();
        writes++;
        content.put(file, bytes.clone());
    }

    @Override
    public void append(Path file, byte[] bytes) throws IOException {
        step();
        byte[] before = content.getOrDefault(file, new byte[0]);
        byte[] after = Arrays.copyOf(before, before.length + bytes.length);
        System.arraycopy(bytes, 0, after, before.length, bytes.length);
        content.put(file, after);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        step();
        byte[] bytes = content.remove(from);
        if (bytes == null) {
            throw new NoSuchFileException(from.toString());
        }
        content.put(to, bytes);
    }

    @Override
    public void syncFolder(Path directory) throws IOException {
        step();
    }

    @Override
    public List<Path> list(Path directory) {
        return List.copyOf(content.keySet());
    }

    @Override
    public void delete(Path file) throws IOException {
        step();
        content.remove(file);
    }

    @Override
    public void createFolders(Path directory) throws IOException {
        step();
    }

    private void step() throws IOException {
        if (operationsLeft == 0) {
            operationsLeft = once ? Integer.MAX_VALUE : 0;
            throw new IOException("disk full");
        }
        operationsLeft--;
    }
}
