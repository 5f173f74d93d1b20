package io.pharos.controller;

import io.pharos.base.FileOps;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.replication.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/** Connects {@link ControllerState} to Ratis. A log entry is one encoded {@link ControllerState.Entry}. */
final class RatisStateMachine extends BaseStateMachine {
    private final ControllerState state;
    private final Consumer<ControllerList> rosters;
    private final Runnable leaderReady;
    private final AtomicReference<@Nullable Throwable> logFailure = new AtomicReference<>();
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

    RatisStateMachine(ControllerState state, Consumer<ControllerList> rosters, Runnable leaderReady) {
        this.rosters = rosters;
        this.state = state;
        this.leaderReady = leaderReady;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, raftStorage);
                            storage.init(raftStorage);
                            load();
                        },
                        IOException.class);
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
        if (snapshot != null) {
            Path file = snapshot.getFile().getPath();
            if (snapshot.getFile().getFileDigest() != null) {
                MD5FileUtil.verifySavedMD5(file.toFile(), MD5FileUtil.computeMd5ForFile(file.toFile()));
            }
            state.restore(ByteBuffer.wrap(Files.readAllBytes(file)));
            rosters.accept(state.roster());
            setLastAppliedTermIndex(snapshot.getTermIndex());
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        ByteBuffer bytes = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        state.apply(Wire.decode("Raft log entry", bytes, ControllerState.Entry::read));
        rosters.accept(state.roster());
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last == null || last.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        Path file = storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
        Path partial = file.resolveSibling("partial");
        FileOps ops = FileOps.system();
        ops.writeAndSync(partial, state.encode());
        ops.rename(partial, file);
        MD5Hash digest = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        ops.syncFolder(Objects.requireNonNull(file.getParent(), "directory"));
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, digest), last));
        return last.getIndex();
    }

    /** Ratis keeps running after this, but never writes its log again. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        logFailure.compareAndSet(null, cause);
    }

    /** The first failure of the Raft log; null if there was none. */
    @Nullable
    Throwable logFailure() {
        return logFailure.get();
    }

    @Override
    public void notifyLeaderReady() {
        leaderReady.run();
    }
}
