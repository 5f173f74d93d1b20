package io.pharos.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.CopyOption;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.jspecify.annotations.Nullable;

/**
 * A directory of the real file system that tracks what was flushed. {@link #losePower} produces what a power failure
 * might leave: each unflushed sector and directory entry may or may not survive. The disk can also be full, or fail to
 * flush. As in Linux, the data of a failed flush then counts as clean until it is rewritten. Thread-safe.
 */
final class FaultyDisk extends FilterFileSystemProvider {
    private static final int SECTOR = 512;

    private final Path real;

    /** The current node of each path; guarded by this. */
    private final Map<Path, Node> now = new HashMap<>();

    private volatile boolean full;
    private volatile boolean failing;

    /**
     * Starts with the directory's content, all of it flushed.
     *
     * @param real must exist
     */
    FaultyDisk(Path real) throws IOException {
        super("faulty://", FileSystems.getDefault());
        this.real = real;
        try (Stream<Path> all = Files.walk(real)) {
            for (Path path : all.toList()) {
                Node node = new Node(Files.isDirectory(path));
                node.synced = node.isDirectory ? new byte[0] : Files.readAllBytes(path);
                now.put(path, node);
            }
        }
        for (Map.Entry<Path, Node> entry : now.entrySet()) {
            entry.getValue().names = namesIn(entry.getKey());
        }
    }

    /** The directory, for access through this disk. */
    Path root() {
        return wrapPath(real);
    }

    /** Sets whether writes fail. */
    void setFull(boolean isFull) {
        full = isFull;
    }

    /** Sets whether flushes fail. */
    void setFailing(boolean isFailing) {
        failing = isFailing;
    }

    /**
     * Creates the state that a power failure at this instant might leave.
     *
     * @param target does not exist yet
     */
    synchronized void losePower(SplittableRandom random, Path target) throws IOException {
        // None, all or some of the unflushed data survives.
        int odds = new int[] {0, 100, random.nextInt(100), random.nextInt(100)}[random.nextInt(4)];
        leave(real, node(real), target, odds, random);
    }

    private void leave(Path path, Node node, Path target, int odds, SplittableRandom random) throws IOException {
        if (!node.isDirectory) {
            Files.write(
                    target, mix(node.synced, node.last == null ? Files.readAllBytes(path) : node.last, odds, random));
            return;
        }
        Files.createDirectory(target);
        Map<String, Node> current = namesIn(path);
        Set<String> names = new TreeSet<>(current.keySet());
        names.addAll(node.names.keySet());
        for (String name : names) {
            Node before = node.names.get(name);
            Node after = current.get(name);
            Node left = before == after || random.nextInt(100) < odds ? after : before;
            if (left != null) {
                leave(path.resolve(name), left, target.resolve(name), odds, random);
            }
        }
    }

    /** Returns what a flush puts on disk when part of the content counts as clean. */
    private static byte[] written(byte[] content, byte[] clean, byte[] before) {
        byte[] written = content.clone();
        for (int at = 0; at < Math.min(content.length, clean.length); at++) {
            if (content[at] == clean[at]) {
                written[at] = at < before.length ? before[at] : 0;
            }
        }
        return written;
    }

    private static byte[] mix(byte[] synced, byte[] current, int odds, SplittableRandom random) {
        int length = random.nextInt(100) < odds ? current.length : synced.length;
        byte[] mixed = Arrays.copyOf(synced, length);
        for (int at = 0; at < length; at += SECTOR) {
            if (random.nextInt(100) < odds && at < current.length) {
                System.arraycopy(current, at, mixed, at, Math.min(SECTOR, Math.min(length, current.length) - at));
            }
        }
        return mixed;
    }

    private Map<String, Node> namesIn(Path directory) {
        Map<String, Node> names = new HashMap<>();
        now.forEach((path, node) -> {
            if (directory.equals(path.getParent())) {
                names.put(String.valueOf(path.getFileName()), node);
            }
        });
        return names;
    }

    private Node node(Path path) {
        Node node = now.get(path);
        if (node == null) {
            throw new IllegalStateException(path + " is not of this disk");
        }
        return node;
    }

    @Override
    public synchronized FileChannel newFileChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        Path file = toDelegate(path);
        // A flush reads back what was written.
        Set<OpenOption> readable = new HashSet<>(options);
        readable.add(StandardOpenOption.READ);
        FileChannel channel = FileChannel.open(file, readable, attributes);
        return new Channel(channel, file, now.computeIfAbsent(file, none -> new Node(false)));
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
        Set<OpenOption> all = options.length == 0
                ? Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)
                : Set.of(options);
        return Channels.newOutputStream(newByteChannel(path, all));
    }

    @Override
    public synchronized void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        super.createDirectory(path, attributes);
        now.put(toDelegate(path), new Node(true));
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        Path file = toDelegate(path);
        Node node = now.get(file);
        if (node == null) {
            throw new NoSuchFileException(file.toString());
        }
        byte[] last = node.isDirectory ? new byte[0] : Files.readAllBytes(file);
        super.delete(path);
        node.last = last;
        now.remove(file);
    }

    @Override
    public synchronized boolean deleteIfExists(Path path) throws IOException {
        boolean exists = now.containsKey(toDelegate(path));
        if (exists) {
            delete(path);
        }
        return exists;
    }

    @Override
    public synchronized void move(Path from, Path to, CopyOption... options) throws IOException {
        super.move(from, to, options);
        Node node = now.remove(toDelegate(from));
        Node replaced = node == null ? null : now.put(toDelegate(to), node);
        if (replaced != null) {
            replaced.last = replaced.synced;
        }
    }

    /** A file or directory, independent of its name. */
    private static final class Node {
        private final boolean isDirectory;

        /** The content at the last flush. */
        private byte[] synced = new byte[0];

        /** A directory's entries at the last flush. */
        private Map<String, Node> names = Map.of();

        /** The content that counts as clean since a failed flush; null if none failed. */
        private byte @Nullable [] clean;

        /** The content at deletion; null while the file exists. */
        private byte @Nullable [] last;

        Node(boolean isDirectory) {
            this.isDirectory = isDirectory;
        }
    }

    private final class Channel extends FilterFileChannel {
        private final Path file;
        private final Node node;

        Channel(FileChannel channel, Path file, Node node) {
            super(channel);
            this.file = file;
            this.node = node;
        }

        @Override
        public void force(boolean metaData) throws IOException {
            synchronized (FaultyDisk.this) {
                if (node.isDirectory) {
                    node.names = namesIn(file);
                } else if (node.last == null) {
                    byte[] content = new byte[(int) delegate.size()];
                    ByteBuffer into = ByteBuffer.wrap(content);
                    while (into.hasRemaining() && delegate.read(into, into.position()) >= 0) {}
                    if (failing) {
                        node.clean = content;
                        throw new IOException("Input/output error");
                    }
                    node.synced = node.clean == null ? content : written(content, node.clean, node.synced);
                }
            }
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            synchronized (FaultyDisk.this) {
                refuseWhenFull();
                return super.write(bytes);
            }
        }

        @Override
        public int write(ByteBuffer bytes, long position) throws IOException {
            synchronized (FaultyDisk.this) {
                if (full && bytes.remaining() > 1) {
                    // Part of the data still fits.
                    super.write(bytes.slice(bytes.position(), bytes.remaining() / 2), position);
                }
                refuseWhenFull();
                byte[] clean = node.clean;
                for (long at = position;
                        clean != null && at < Math.min(clean.length, position + bytes.remaining());
                        at++) {
                    // Any value that differs from the written one makes the byte dirty again.
                    clean[(int) at] = (byte) ~bytes.get(bytes.position() + (int) (at - position));
                }
                return super.write(bytes, position);
            }
        }

        @Override
        public FileChannel truncate(long size) throws IOException {
            synchronized (FaultyDisk.this) {
                return super.truncate(size);
            }
        }

        private void refuseWhenFull() throws IOException {
            if (full) {
                throw new IOException("No space left on device");
            }
        }
    }
}
