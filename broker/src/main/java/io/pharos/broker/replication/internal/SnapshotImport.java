package io.pharos.broker.replication.internal;

import io.pharos.broker.state.internal.StateLog;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.server.internal.Peers;
import io.pharos.store.internal.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces a slave's state with its master's. Used by one thread. */
public final class SnapshotImport implements SlaveState {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotImport.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ReplicaLog log;
    private final StateLog state;
    private final Peers peers;
    private final Path directory;
    private boolean stale;

    public SnapshotImport(ReplicaLog log, StateLog state, Peers peers, Path directory) {
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.directory = directory;
    }

    @Override
    public void truncated() throws IOException {
        stale |= state.rewind();
    }

    @Override
    public boolean isStale() {
        return stale;
    }

    /** The log gets its first record only afterwards, so an interrupted copy is repeated. */
    @Override
    public void copyFrom(String master, long session) throws IOException {
        FetchSnapshot.Manifest manifest = FetchSnapshot.Manifest.decode(
                peers.get(master, new FetchSnapshot(session, "", 0), TIMEOUT).body());
        SnapshotFiles.delete(directory);
        Files.createDirectories(directory);
        try {
            for (FetchSnapshot.Entry file : manifest.files()) {
                download(master, session, file);
            }
            SnapshotFiles.Base base =
                    SnapshotFiles.Base.decode(Files.readAllBytes(directory.resolve(SnapshotFiles.BASE)));
            if (log.end() == log.start()) {
                log.startAt(base.log());
                state.rewind();
            }
            log.skipDeleted(base.deletedTopics());
            state.snapshots().install(directory, manifest.offset());
        } finally {
            SnapshotFiles.delete(directory);
        }
        stale = false;
        LOG.info("copied the master's state offset=[{}] logStart=[{}]", manifest.offset(), log.start());
    }

    private void download(String master, long session, FetchSnapshot.Entry file) throws IOException {
        if (!SnapshotFiles.isFileName(file.name())) {
            throw new IOException("the master's snapshot has a file named " + Quoted.bounded(file.name()));
        }
        try (FileChannel out =
                FileChannel.open(directory.resolve(file.name()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (out.position() < file.value()) {
                ByteBuffer chunk = peers.get(master, new FetchSnapshot(session, file.name(), out.position()), TIMEOUT)
                        .body();
                if (!chunk.hasRemaining()) {
                    throw new IOException("the master's snapshot file " + file.name() + " ends early");
                }
                while (chunk.hasRemaining()) {
                    out.write(chunk);
                }
            }
            // A component may keep the file.
            out.force(true);
        }
    }
}
