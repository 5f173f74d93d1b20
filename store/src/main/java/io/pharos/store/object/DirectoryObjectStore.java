package io.pharos.store.object;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Objects as files. Several processes may share the directory, because an object appears by an atomic rename. */
final class DirectoryObjectStore implements ObjectStore {
    /** Holds files while they are written. Its name is not a valid key. */
    private static final String INCOMING = ".incoming";

    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
    private static final int MAX_MOVE_ATTEMPTS = 10;

    /** The JDK keeps a direct buffer of each transfer's size per thread. */
    private static final int MAX_TRANSFER_BYTES = 1 << 20;

    private final Path root;

    DirectoryObjectStore(Path root) {
        this.root = root;
    }

    static ObjectStore open(Path root) throws IOException {
        try {
            FileOps.system().createFolders(root);
        } catch (IOException failure) {
            throw new IOException(
                    "the directory " + root + " cannot be created: " + failure + "; check the path and its permissions",
                    failure);
        }
        return new DirectoryObjectStore(root);
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        write(key, out -> {
            for (int at = 0; at < content.length; at += MAX_TRANSFER_BYTES) {
                out.write(content, at, Math.min(MAX_TRANSFER_BYTES, content.length - at));
            }
        });
    }

    @Override
    public void put(String key, Path file) throws IOException {
        write(key, out -> Files.copy(file, out));
    }

    private void write(String key, FileOps.Content content) throws IOException {
        Path target = file(key);
        requireRoot();
        Path incoming = root.resolve(INCOMING);
        createBelowRoot(incoming);
        Path temporary = incoming.resolve(UUID.randomUUID().toString());
        try {
            try (FileChannel channel = FileChannel.open(temporary, CREATE_NEW, WRITE);
                    OutputStream out = Channels.newOutputStream(channel)) {
                deleteAbandoned(incoming, Files.getLastModifiedTime(temporary).toMillis());
                content.writeTo(out);
                channel.force(true);
            }
            move(temporary, target);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void move(Path temporary, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createBelowRoot(parent(target));
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
                break;
            } catch (NoSuchFileException pruned) {
                // A concurrent delete removed the directory while it was empty.
                if (attempt == MAX_MOVE_ATTEMPTS) {
                    throw pruned;
                }
            }
        }
        for (Path path = target; !path.equals(root); path = parent(path)) {
            FileOps.system().syncFolder(parent(path));
        }
    }

    /** Never creates the root, because objects would then go to the wrong disk after an unmount. */
    private void createBelowRoot(Path directory) throws IOException {
        if (!directory.equals(root) && !Files.isDirectory(directory)) {
            createBelowRoot(parent(directory));
            try {
                Files.createDirectory(directory);
            } catch (FileAlreadyExistsException concurrent) {
                if (Files.isRegularFile(directory)) {
                    throw concurrent;
                }
            }
        }
    }

    /** Deletes what killed writers have left. */
    private static void deleteAbandoned(Path incoming, long nowMillis) throws IOException {
        for (Path file : children(incoming)) {
            long modifiedMillis =
                    attributes(file).map(it -> it.lastModifiedTime().toMillis()).orElse(nowMillis);
            if (nowMillis - modifiedMillis > ABANDONED_AFTER.toMillis()) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        ObjectKeys.checkRange(position, length);
        try (FileChannel channel = openForReading(key)) {
            return read(channel, key, position, length);
        }
    }

    @Override
    public byte[] get(String key) throws IOException {
        try (FileChannel channel = openForReading(key)) {
            return read(channel, key, 0, Math.toIntExact(channel.size()));
        }
    }

    private FileChannel openForReading(String key) throws IOException {
        try {
            return FileChannel.open(file(key));
        } catch (NoSuchFileException missing) {
            requireRoot();
            throw new NoSuchObjectException(url(), key);
        }
    }

    private byte[] read(FileChannel channel, String key, long position, int length) throws IOException {
        if (channel.size() < position + length) {
            throw ObjectKeys.tooShort(url(), key, position + length);
        }
        byte[] bytes = new byte[length];
        for (int at = 0; at < length; ) {
            int read =
                    channel.read(ByteBuffer.wrap(bytes, at, Math.min(MAX_TRANSFER_BYTES, length - at)), position + at);
            if (read < 0) {
                throw ObjectKeys.tooShort(url(), key, position + length);
            }
            at += read;
        }
        return bytes;
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws IOException {
        Optional<BasicFileAttributes> found = attributes(file(key));
        requireRoot();
        return found.filter(BasicFileAttributes::isRegularFile).map(it -> info(key, it));
    }

    @Override
    public List<ObjectInfo> list(String prefix) throws IOException {
        String directory = ObjectKeys.checkedPrefix(prefix).substring(0, prefix.lastIndexOf('/') + 1);
        List<ObjectInfo> found = new ArrayList<>();
        collect(directory, prefix, found);
        requireRoot();
        found.sort(Comparator.comparing(ObjectInfo::key));
        return found;
    }

    private void collect(String directory, String prefix, List<ObjectInfo> found) throws IOException {
        for (Path child : children(root.resolve(directory))) {
            String key = directory + child.getFileName();
            if (key.startsWith(prefix) && ObjectKeys.isValid(key)) {
                BasicFileAttributes attributes = attributes(child).orElse(null);
                if (attributes != null && attributes.isDirectory()) {
                    collect(key + "/", prefix, found);
                } else if (attributes != null) {
                    found.add(info(key, attributes));
                }
            }
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Path path = file(key);
        requireRoot();
        try {
            for (; !path.equals(root); path = parent(path)) {
                Files.deleteIfExists(path);
            }
        } catch (DirectoryNotEmptyException inUse) {
            syncIfPresent(path);
            return;
        }
        syncIfPresent(root);
    }

    private void syncIfPresent(Path directory) throws IOException {
        try {
            FileOps.system().syncFolder(directory);
        } catch (NoSuchFileException prunedMeanwhile) {
            requireRoot();
        }
    }

    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(
                    "the directory " + root + " does not exist; check the URL, and that its disk is mounted");
        }
    }

    private Path file(String key) {
        return root.resolve(ObjectKeys.checked(key));
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        } catch (NoSuchFileException | NotDirectoryException missing) {
            return List.of();
        } catch (UncheckedIOException failure) {
            throw new IOException("listing " + directory + " failed: " + failure.getMessage(), failure);
        }
    }

    private static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    private static ObjectInfo info(String key, BasicFileAttributes attributes) {
        return new ObjectInfo(
                key, attributes.size(), attributes.lastModifiedTime().toMillis());
    }

    @Override
    public String url() {
        return "file://" + root;
    }

    @Override
    public void close() {}
}
