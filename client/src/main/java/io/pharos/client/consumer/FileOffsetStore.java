package io.pharos.client.consumer;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.base.FolderLock;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.UnavailableException;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.ResetOffsets;
import io.pharos.protocol.frame.RequestFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The offsets of a broadcast consumer in {@code offsets.json}, in the format of Apache's client. */
final class FileOffsetStore implements OffsetStore {
    private static final Logger LOG = LoggerFactory.getLogger(FileOffsetStore.class);

    private final Path file;
    private final FolderLock lock;
    private final MemoryOffsetStore offsets;
    private final EventLoop writer = new EventLoop("pharos-offsets");
    private ResetOffsets written;

    private FileOffsetStore(Path file, FolderLock lock, Map<MessageQueue, Long> stored) {
        this.file = file;
        this.lock = lock;
        offsets = new MemoryOffsetStore(stored);
        written = offsets.snapshot();
    }

    static FileOffsetStore open(Path directory) {
        Path file = directory.resolve("offsets.json");
        try {
            Map<MessageQueue, Long> stored = Files.exists(file)
                    ? ResetOffsets.decode(ByteBuffer.wrap(Files.readAllBytes(file)))
                            .offsets()
                    : Map.of();
            FolderLock lock = FolderLock.take(Files.createDirectories(directory));
            if (lock == null) {
                throw new InvalidArgumentException(
                        "offset directory " + directory + " is in use; give each broadcast consumer its own");
            }
            return new FileOffsetStore(file, lock, stored);
        } catch (IOException failure) {
            throw new InvalidArgumentException(
                    "offset directory " + directory + " cannot be used: " + failure + "; check its permissions",
                    failure);
        } catch (RequestFailed corrupt) {
            throw new InvalidArgumentException(
                    file + " is corrupt; restore it, or delete it to resume at the start position", corrupt);
        }
    }

    @Override
    public CompletableFuture<OptionalLong> load(MessageQueue queue) {
        return offsets.load(queue);
    }

    @Override
    public CompletableFuture<?> store(MessageQueue queue, long offset) {
        return offsets.store(queue, offset).thenRunAsync(this::write, writer);
    }

    private void write() {
        ResetOffsets snapshot = offsets.snapshot();
        if (snapshot.equals(written)) {
            return;
        }
        Path temporary = file.resolveSibling("offsets.json.tmp");
        try {
            FileOps.system().writeAndSync(temporary, snapshot.encode());
            FileOps.system().rename(temporary, file);
            written = snapshot;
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
