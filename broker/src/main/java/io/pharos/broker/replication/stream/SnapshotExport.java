package io.pharos.broker.replication.stream;

import io.pharos.broker.core.statelog.StateLog;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.store.replica.LogBase;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a slave the master's state. Blocks on the disk. Thread-safe. */
public final class SnapshotExport {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotExport.class);
    private static final int CHUNK_BYTES = 1024 * 1024;

    private final ReplicaLog log;
    private final StateLog state;
    private final Path root;
    private final Set<Long> exported = ConcurrentHashMap.newKeySet();

    /** Deletes what an earlier run has left in its directory. */
    public SnapshotExport(ReplicaLog log, StateLog state, Path root) throws IOException {
        this.log = log;
        this.state = state;
        this.root = root;
        SnapshotFiles.delete(root);
    }

    private Path directoryOf(long session) {
        return root.resolve(Long.toHexString(session));
    }

    /** The response's body. The session must have been checked. */
    byte[] fetch(FetchSnapshot request) {
        try {
            return request.file().isEmpty() ? export(request.session(), request.position()) : read(request);
        } catch (IOException failure) {
            LOG.error("snapshot for a slave failed", failure);
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "the master cannot make a snapshot; see its log");
        }
    }

    private byte[] export(long session, long slaveStart) throws IOException {
        Path directory = directoryOf(session);
        SnapshotFiles.delete(directory);
        Files.createDirectories(directory);
        exported.add(session);
        LogBase base = log.baseFor(slaveStart);
        long offset = state.snapshots().export(directory);
        Files.write(directory.resolve(SnapshotFiles.BASE), new SnapshotFiles.Base(base, log.deletedTopics()).encode());
        Files.write(directory.resolve(MasterQueues.FILE), MasterQueues.of(log).encode());
        List<FetchSnapshot.Entry> files = new ArrayList<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.toList()) {
                files.add(new FetchSnapshot.Entry(String.valueOf(file.getFileName()), Files.size(file)));
            }
        }
        return new FetchSnapshot.Manifest(offset, files).encode();
    }

    private byte[] read(FetchSnapshot request) throws IOException {
        if (!SnapshotFiles.isFileName(request.file()) || request.position() < 0) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER, "no such part of the snapshot; ask for its manifest");
        }
        try (FileChannel file = FileChannel.open(directoryOf(request.session()).resolve(request.file()))) {
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
            file.read(chunk, request.position());
            return Arrays.copyOf(chunk.array(), chunk.position());
        }
    }

    /** The sessions that have a snapshot on the disk. */
    Set<Long> sessions() {
        return exported;
    }

    void discard(long session) {
        try {
            SnapshotFiles.delete(directoryOf(session));
            exported.remove(session);
        } catch (IOException failure) {
            LOG.warn("snapshot of a slave not deleted directory=[{}]", directoryOf(session), failure);
        }
    }
}
