package io.pharos.client.consumer;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.base.FolderLock;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.UnavailableException;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.ResetOffsets;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.KvTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The offsets of a broadcast consumer in {@code offsets.json}, in the format of Apache's client, and their generations. */
final class FileOffsetStore implements OffsetStore {
    private static final Logger LOG = LoggerFactory.getLogger(FileOffsetStore.class);
    private static final String GENERATIONS = "generations.json";

    private final Path file;
    private final FolderLock lock;
    private final MemoryOffsetStore offsets;
    private final EventLoop writer = new EventLoop("pharos-offsets");
    private ResetOffsets written;
    private Map<String, String> writtenGenerations;

    private FileOffsetStore(
            Path file, FolderLock lock, Map<MessageQueue, Long> stored, Map<String, String> generations) {
        this.file = file;
        this.lock = lock;
        offsets = new MemoryOffsetStore(stored, generations);
        writtenGenerations = generations;
        written = offsets.snapshot();
    }

    static FileOffsetStore open(Path directory) {
        Path file = directory.resolve("offsets.json");
        try {
            Map<MessageQueue, Long> stored = Files.exists(file)
                    ? ResetOffsets.decode(ByteBuffer.wrap(Files.readAllBytes(file)))
                            .offsets()
                    : Map.of();
            Map<String, String> generations =
                    stored.isEmpty() ? Map.of() : readGenerations(directory.resolve(GENERATIONS));
            FolderLock lock = FolderLock.take(Files.createDirectories(directory));
            if (lock == null) {
                throw new InvalidArgumentException(
                        "offset directory " + directory + " is in use; give each broadcast consumer its own");
            }
            return new FileOffsetStore(file, lock, stored, generations);
        } catch (IOException failure) {
            throw new InvalidArgumentException(
                    "offset directory " + directory + " cannot be used: " + failure + "; check its permissions",
                    failure);
        } catch (RequestFailed corrupt) {
            throw new InvalidArgumentException(
                    file + " is corrupt; restore it, or delete it to resume at the start position", corrupt);
        }
    }

    private static Map<String, String> readGenerations(Path file) throws IOException {
        try {
            return Files.exists(file)
                    ? KvTable.decode(ByteBuffer.wrap(Files.readAllBytes(file))).table()
                    : Map.of();
        } catch (RequestFailed corrupt) {
            throw new InvalidArgumentException(
                    file + " is corrupt; restore it, or delete it to resume at the stored offsets unchecked", corrupt);
        }
    }

    @Override
    public CompletableFuture<OptionalLong> load(MessageQueue queue) {
        return offsets.load(queue);
    }

    @Override
    public @Nullable String generation(MessageQueue queue) {
        return offsets.generation(queue);
    }

    @Override
    public CompletableFuture<?> store(MessageQueue queue, long offset, @Nullable String generation) {
        return offsets.store(queue, offset, generation).thenRunAsync(this::write, writer);
    }

    /** An offset is never older than its generation, so a crash between the two files can only repeat messages. */
    private void write() {
        Map<String, String> generations = offsets.generations();
        ResetOffsets snapshot = offsets.snapshot();
        if (!snapshot.equals(written)) {
            replace(file, snapshot.encode());
            written = snapshot;
        }
        if (!generations.equals(writtenGenerations)) {
            replace(file.resolveSibling(GENERATIONS), new KvTable(new TreeMap<>(generations)).encode());
            writtenGenerations = generations;
        }
    }

    private static void replace(Path file, byte[] content) {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            FileOps.system().writeAndSync(temporary, content);
            FileOps.system().rename(temporary, file);
        } catch (IOException failure) {
            throw new UnavailableException("cannot write " + file + ": " + failure + "; check the disk", failure);
        }
    }

    @Override
    public void close() {
        writer.close();
        try {
            lock.close();
        } catch (IOException failure) {
            LOG.warn("offset directory was not unlocked file=[{}]", file, failure);
        }
    }
}
