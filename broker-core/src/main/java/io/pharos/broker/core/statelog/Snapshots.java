package io.pharos.broker.core.statelog;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.core.statelog.Components.Slot;
import io.pharos.store.replica.ReplicaLog;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components' snapshots. Each has a checksummed file with its log offset (8 bytes) and its state. The file {@code
 * checkpoint} holds the offset up to which no component has changed since its file was written. Thread-safe.
 */
public final class Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
    private static final String CHECKPOINT = "checkpoint";
    private static final int GENERATIONS = 2;

    /** Snapshots take at most one part in this many of the time. */
    private static final int DUTY_CYCLE = 20;

    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final BackgroundJob job = new BackgroundJob("state snapshots");
    private final Components components;
    private final ReplicaLog log;
    private final Path directory;
    private final FileOps ops;
    private final Clock clock;
    private final CatchUp catchUp;
    private final LongConsumer rewind;
    private final Map<String, GenerationalFile> files = new HashMap<>();
    private volatile long replayFrom;
    private volatile boolean urgent;
    private boolean missing;
    private long lastNanos;
    private long pauseNanos;

    @FunctionalInterface
    interface CatchUp {
        long run() throws IOException;
    }

    Snapshots(
            Components components,
            ReplicaLog log,
            Path directory,
            FileOps ops,
            Clock clock,
            CatchUp catchUp,
            LongConsumer rewind) {
        this.rewind = rewind;
        this.components = components;
        this.log = log;
        this.directory = directory;
        this.ops = ops;
        this.clock = clock;
        this.catchUp = catchUp;
        lastNanos = clock.monotonicNanos();
    }

    /** The offset from which a restart would replay the log. */
    long replayFrom() {
        return replayFrom;
    }

    /** Restores each component, and returns the offset to replay from. */
    long restore(boolean isFromApache) throws IOException {
        byte[] checkpoint = logged(file(CHECKPOINT).load()).content().orElse(null);
        long unchangedTo = checkpoint == null ? 0 : ByteBuffer.wrap(checkpoint).getLong();
        long from = log.end();
        boolean lost = false;
        for (Slot slot : components.all()) {
            if (isFromApache && checkpoint != null && slot.component.wayBack().fate() != WayBack.Fate.RESUMES) {
                // A slave copies the state from its master.
                lost = true;
                startEmpty(slot, log.end());
                continue;
            }
            String name = slot.component.name();
            GenerationalFile.Loaded loaded = logged(file(name).verify());
            if (loaded.isLost()) {
                throw new IOException("the snapshot " + directory.resolve(name) + " is corrupt; restore it, start with"
                        + " an empty store as a slave, or delete its files to start without this state");
            }
            Path source = loaded.source().orElse(null);
            if (source == null) {
                // An older build has written no snapshot of state that the group has never used.
                boolean unused = checkpoint != null
                        && (slot.component.isOptional() || slot.component.featureLevel() > components.level.inUse());
                lost |= !unused;
                startEmpty(slot, unused ? unchangedTo : log.end());
            } else {
                try (DataInputStream in = new DataInputStream(file(name).openContent(source))) {
                    long offset = in.readLong();
                    // The checkpoint does not describe an older generation.
                    slot.from = loaded.problems().isEmpty() ? Math.max(offset, unchangedTo) : offset;
                    slot.component.restoreFrom(in);
                }
            }
            from = Math.min(from, slot.from);
        }
        if (log.end() > log.start() && (lost || from < log.start())) {
            components.onStale.run();
        }
        replayFrom = from;
        return from;
    }

    private void startEmpty(Slot slot, long from) throws IOException {
        slot.from = from;
        slot.dirty = true;
        missing = true;
        slot.component.restore(null);
    }

    private static GenerationalFile.Loaded logged(GenerationalFile.Loaded loaded) {
        loaded.problems().forEach(problem -> LOG.error("snapshot is corrupt problem=[{}]", problem));
        return loaded;
    }

    private GenerationalFile file(String name) {
        return files.computeIfAbsent(name, key -> GenerationalFile.sealed(directory.resolve(key), GENERATIONS, ops));
    }

    /** Without a first snapshot, a restart would skip the records of this run. */
    void writeMissing() throws IOException {
        if (missing) {
            write();
        }
    }

    /** Marks a component that has changed without a record. */
    public void touch(StateComponent component) {
        components.all().stream()
                .filter(slot -> slot.component.equals(component))
                .forEach(slot -> slot.dirty = true);
    }

    /** Requests snapshots before the period ends. */
    void writeSoon() {
        urgent = true;
    }

    public BackgroundJob job() {
        return job;
    }

    /** Writes the snapshots if they are due. Large state gets a longer period. */
    public synchronized void writeIfDue(Duration period) {
        long began = clock.monotonicNanos();
        if (began - lastNanos < Math.max(pauseNanos, urgent ? 0 : period.toNanos())) {
            return;
        }
        urgent = false;
        try {
            write();
            job.succeeded();
        } catch (IOException | RuntimeException | Error failure) {
            job.failed(failure);
            LOG.error("snapshots not written, the commit log still has the changes reason=[{}]", failure.toString());
        }
        lastNanos = clock.monotonicNanos();
        pauseNanos = Math.min(MAX_PAUSE.toNanos(), (lastNanos - began) * DUTY_CYCLE);
    }

    /** Writes the snapshots of changed components. Writes nothing on an idle broker. */
    public synchronized void write() throws IOException {
        Map<Slot, Captured> captured = new LinkedHashMap<>();
        long offset;
        components.lock.lock();
        try {
            offset = catchUp.run();
            for (Slot slot : components.all()) {
                if (slot.dirty) {
                    captured.put(slot, new Captured(Math.max(offset, slot.from), slot.component.snapshot()));
                }
            }
            captured.keySet().forEach(slot -> slot.dirty = false);
        } finally {
            components.lock.unlock();
        }
        if (captured.isEmpty() && offset == replayFrom) {
            return;
        }
        try {
            // After a power loss, no snapshot may be newer than the log.
            log.flush();
            for (Map.Entry<Slot, Captured> entry : captured.entrySet()) {
                Captured state = entry.getValue();
                file(entry.getKey().component.name()).writeStreamed(out -> {
                    out.write(bytesOf(state.offset));
                    state.snapshot.writeTo(out);
                });
                state.snapshot.stored();
            }
            file(CHECKPOINT).write(bytesOf(offset));
        } catch (IOException | RuntimeException failure) {
            captured.keySet().forEach(slot -> slot.dirty = true);
            throw failure;
        }
        replayFrom = offset;
    }

    private record Captured(long offset, StateComponent.Snapshot snapshot) {}

    private static byte[] bytesOf(long offset) {
        return ByteBuffer.allocate(Long.BYTES).putLong(offset).array();
    }

    /** Writes all state into a directory, for another replica, and returns its log offset. */
    public synchronized long export(Path target) throws IOException {
        Map<String, StateComponent.Snapshot> captured = new LinkedHashMap<>();
        long offset;
        components.lock.lock();
        try {
            offset = catchUp.run();
            for (Slot slot : components.all()) {
                captured.put(slot.component.name(), slot.component.export(target));
            }
        } finally {
            components.lock.unlock();
        }
        for (Map.Entry<String, StateComponent.Snapshot> entry : captured.entrySet()) {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(target.resolve(entry.getKey())))) {
                entry.getValue().writeTo(out);
            }
        }
        return offset;
    }

    /** Replaces all state with another replica's {@link #export}. Only records after its offset are applied to it. */
    public synchronized void install(Path source, long offset) throws IOException {
        components.lock.lock();
        try {
            for (Slot slot : components.all()) {
                Path file = source.resolve(slot.component.name());
                if (Files.exists(file)) {
                    try (InputStream state = new BufferedInputStream(Files.newInputStream(file))) {
                        slot.component.installFrom(state, source);
                    }
                } else {
                    slot.component.restore(null);
                }
                slot.from = offset;
                slot.dirty = true;
            }
            rewind.accept(offset);
        } finally {
            components.lock.unlock();
        }
        write();
    }
}
