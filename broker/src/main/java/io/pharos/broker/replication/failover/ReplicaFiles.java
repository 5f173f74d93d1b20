package io.pharos.broker.replication.failover;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.replication.stream.EpochHistory;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.Wire;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * What a replica keeps beside its log: {@code identity} (token, incarnation, and the log's end after a clean stop) and
 * {@code epochs}. Both are checksummed.
 */
public final class ReplicaFiles {
    private static final int GENERATIONS = 2;
    private static final long RUNNING = -1;

    private final GenerationalFile identity;
    private final String token;
    private final long intactSince;
    private final EpochHistory epochs;

    private volatile long incarnation;

    private record Stored(String token, long incarnation, long cleanEnd) {}

    /** Loads the files, and durably starts a new incarnation. */
    public ReplicaFiles(Path directory, ReplicaLog log, FileOps ops, Clock clock) throws IOException {
        identity = GenerationalFile.sealed(directory.resolve("identity"), GENERATIONS, ops);
        GenerationalFile epochFile = epochFile(directory, ops);
        GenerationalFile.Loaded loadedIdentity = identity.load();
        GenerationalFile.Loaded loadedEpochs = epochFile.load();
        Stored before = loadedIdentity
                .content()
                .map(bytes -> Wire.decode(
                        "identity",
                        ByteBuffer.wrap(bytes),
                        in -> new Stored(in.readUTF(), in.readLong(), in.readLong())))
                .orElseGet(() -> new Stored(UUID.randomUUID().toString(), 0, RUNNING));
        epochs = history(epochFile, loadedEpochs);
        if (log.end() == log.start()) {
            epochs.forget();
        }
        boolean intact = before.cleanEnd == log.end()
                && !log.crashed()
                && log.firstCorrupt() < 0
                && loadedIdentity.problems().isEmpty()
                && loadedEpochs.problems().isEmpty()
                && !epochs.all().isEmpty();
        token = before.token;
        intactSince = intact ? before.incarnation : 0;
        // The clock keeps it growing when a store is restored from a backup.
        incarnation = Math.max(before.incarnation + 1, clock.wallMillis());
        write(RUNNING);
    }

    /** Loads only the epochs. A store that has never been in controller mode has none. */
    public static EpochHistory epochsIn(Path directory, FileOps ops) throws IOException {
        GenerationalFile file = epochFile(directory, ops);
        return history(file, file.load());
    }

    private static GenerationalFile epochFile(Path directory, FileOps ops) {
        return GenerationalFile.sealed(directory.resolve("epochs"), GENERATIONS, ops);
    }

    private static EpochHistory history(GenerationalFile epochFile, GenerationalFile.Loaded loadedEpochs) {
        return new EpochHistory(
                loadedEpochs
                        .content()
                        .map(bytes ->
                                Wire.decode("epochs", ByteBuffer.wrap(bytes), in -> Wire.readList(in, Epoch::read)))
                        .orElse(List.of()),
                list -> epochFile.write(Wire.encode(list, (all, out) -> Wire.writeList(all, out, Epoch::write))));
    }

    public ReplicaHeartbeat.Identity identity(BrokerIdentity self, int minInSync, int timeoutMillis) {
        return new ReplicaHeartbeat.Identity(
                self.cluster(), self.name(), token, self.address(), incarnation, intactSince, minInSync, timeoutMillis);
    }

    public EpochHistory epochs() {
        return epochs;
    }

    /** Durably starts a new incarnation. */
    public long nextIncarnation() throws IOException {
        long next = incarnation + 1;
        incarnation = next;
        write(RUNNING);
        return next;
    }

    /** The store was closed with its whole log flushed. */
    public void closedCleanly(long logEnd) throws IOException {
        write(logEnd);
    }

    private void write(long cleanEnd) throws IOException {
        identity.write(Wire.encode(new Stored(token, incarnation, cleanEnd), (stored, out) -> {
            out.writeUTF(stored.token);
            out.writeLong(stored.incarnation);
            out.writeLong(stored.cleanEnd);
        }));
    }
}
