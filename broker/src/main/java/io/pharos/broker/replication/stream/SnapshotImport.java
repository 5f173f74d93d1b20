package io.pharos.broker.replication.stream;

import io.pharos.base.FileOps;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.server.peer.Peers;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces a slave's state with its master's. Used by one thread, except for {@link #clearDeletedQueues}. */
public final class SnapshotImport implements SlaveState {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotImport.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ReplicaLog log;
    private final StateLog state;
    private final Peers peers;
    private final Path directory;

    /** The base of the last copy, which names deleted topics whose records may still arrive. */
    private final Path keptBase;

    /** Exists while the state may differ from what the log says. */
    private final Path staleMarker;

    /** The {@link MasterQueues} of the last copy, until they are applied. */
    private final Path keptQueues;

    /** The content of that file; guarded by this. */
    private @Nullable MasterQueues masterQueues;

    private volatile boolean stale;

    public SnapshotImport(ReplicaLog log, StateLog state, Peers peers, Path directory) {
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.directory = directory;
        keptBase = directory.resolveSibling("base");
        keptQueues = directory.resolveSibling(MasterQueues.FILE);
        staleMarker = directory.resolveSibling("stale");
        stale = Files.exists(staleMarker);
        state.onStale(() -> {
            try {
                markStale();
            } catch (IOException failure) {
                LOG.error("stale state not recorded; check the disk file=[{}]", staleMarker, failure);
            }
        });
    }

    /** The state must be copied from a master, even after a crash. */
    public void markStale() throws IOException {
        stale = true;
        Files.createDirectories(staleMarker.resolveSibling(".").normalize());
        FileOps.system().writeAndSync(staleMarker, new byte[0]);
        FileOps.system().syncFolder(staleMarker.resolveSibling("."));
    }

    @Override
    public void setMasterIsApache(boolean isApache) throws IOException {
        state.setMasterIsApache(isApache);
    }

    /** This broker's state is the group's from now on. */
    public void markCurrent() throws IOException {
        delete(staleMarker);
        stale = false;
    }

    /** Resumes an interrupted first copy. Opening a store forgets the topic deletions after its log's end. */
    public void resume() throws IOException {
        if (log.end() > log.start() && Files.exists(keptBase)) {
            log.skipDeleted(baseIn(keptBase).deletedTopics());
        }
        loadQueues();
    }

    private synchronized void loadQueues() throws IOException {
        masterQueues = Files.exists(keptQueues) ? MasterQueues.decode(Files.readAllBytes(keptQueues)) : null;
    }

    private synchronized void keepQueues(Path file) throws IOException {
        if (Files.exists(file)) {
            Files.move(file, keptQueues, StandardCopyOption.ATOMIC_MOVE);
            loadQueues();
        }
    }

    /** Once the copy has caught up, empties the queues that the master did not have. Thread-safe; blocks. */
    public synchronized void clearDeletedQueues() {
        try {
            if (masterQueues != null && masterQueues.tryApplyTo(log)) {
                forgetQueues();
            }
        } catch (IOException failure) {
            masterQueues = null;
            LOG.error("queues of deleted topics may remain; check the disk, then restart the broker", failure);
        }
    }

    private synchronized void forgetQueues() throws IOException {
        masterQueues = null;
        delete(keptQueues);
    }

    /** The broker is a master, so the rest of the copied log never arrives. */
    public void abandon() throws IOException {
        clearDeletedQueues();
        forgetQueues();
        delete(keptBase);
    }

    private static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            FileOps.system().syncFolder(file.resolveSibling("."));
        }
    }

    private static SnapshotFiles.Base baseIn(Path file) throws IOException {
        return SnapshotFiles.Base.decode(Files.readAllBytes(file));
    }

    @Override
    public void truncate(long offset) throws IOException {
        // The state thread may still be on its way to the confirm offset.
        state.catchUp();
        if (state.isAheadOf(offset)) {
            markStale();
        }
        log.truncate(offset);
        state.rewind();
    }

    @Override
    public boolean isStale() {
        return stale;
    }

    /** The log gets its first record only afterwards, so an interrupted copy is repeated. */
    @Override
    public boolean copyFrom(String master, long session) throws IOException {
        long start = log.end() > log.start() ? log.start() : 0;
        FetchSnapshot.Manifest manifest =
                FetchSnapshot.Manifest.decode(peers.get(master, new FetchSnapshot(session, "", start), TIMEOUT)
                        .body());
        if (manifest.offset() < start) {
            return false;
        }
        SnapshotFiles.delete(directory);
        Files.createDirectories(directory);
        try {
            for (FetchSnapshot.Entry file : manifest.files()) {
                download(master, session, file);
            }
            SnapshotFiles.Base base = baseIn(directory.resolve(SnapshotFiles.BASE));
            Files.move(directory.resolve(SnapshotFiles.BASE), keptBase, StandardCopyOption.ATOMIC_MOVE);
            keepQueues(directory.resolve(MasterQueues.FILE));
            FileOps.system().syncFolder(keptBase.resolveSibling("."));
            if (log.end() == log.start()) {
                log.startAt(base.log());
                state.rewind();
            }
            log.adoptDeletions(base.deletedTopics(), base.log());
            state.snapshots().install(directory, manifest.offset());
        } finally {
            SnapshotFiles.delete(directory);
        }
        markCurrent();
        LOG.info("copied the master's state offset=[{}] logStart=[{}]", manifest.offset(), log.start());
        return true;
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
