package io.pharos.broker.send.timer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.remoting.LogLimiter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of the pending timers that have names, in a second {@link TimerQueue}. An entry's key is the first 8 bytes of the
 * SHA-256 of topic and name, and the timer's id. Its payload is the next 8 bytes, the due time and the born time. The heap
 * holds under 3 bytes for each entry on disk. Not thread-safe, except where a method says so.
 */
final class NameIndex implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(NameIndex.class);
    private static final int PAYLOAD_BYTES = 3 * Long.BYTES;

    /** All runs are merged when they have this many times the size of the pending entries. */
    private static final int MAX_GROWTH = 3;

    private final TimerQueue entries;
    private final long bufferBytes;
    private final MessageDigest sha;
    private volatile long size;

    /** Until then, snapshots have the form that builds without names write. */
    private boolean wasUsed;

    /** 128 bits that stand for a name. */
    record Digest(long hash, long check) {}

    /** A pending timer with a name. */
    record Named(TimerKey key, long bornMillis) {}

    NameIndex(Path directory, long bufferBytes, Executor background, LogLimiter logLimiter) {
        this.bufferBytes = bufferBytes;
        entries = new TimerQueue(directory, RunFormat.NAMES, bufferBytes, background, logLimiter);
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java runtime has SHA-256", impossible);
        }
    }

    Digest digest(TimerName name) {
        ByteBuffer bytes = ByteBuffer.wrap(sha.digest((name.topic() + ' ' + name.text()).getBytes(UTF_8)));
        return new Digest(bytes.getLong(), bytes.getLong());
    }

    /** Null if no timer has the name. */
    @Nullable
    Named find(Digest name) throws IOException {
        for (TimerEntry entry : entries.withHash(name.hash)) {
            byte[] payload = entry.payload();
            if (payload == null || payload.length != PAYLOAD_BYTES) {
                LOG.error(
                        "corrupt timer name skipped, its timer can no longer be cancelled id=[{}]",
                        entry.key().id());
                continue;
            }
            ByteBuffer fields = ByteBuffer.wrap(payload);
            if (fields.getLong() == name.check) {
                return new Named(new TimerKey(fields.getLong(), entry.key().id()), fields.getLong());
            }
        }
        return null;
    }

    /** Adds a name that no timer has. */
    void add(Digest name, Named timer) {
        ByteBuffer payload = ByteBuffer.allocate(PAYLOAD_BYTES)
                .putLong(name.check)
                .putLong(timer.key.dueMillis())
                .putLong(timer.bornMillis);
        entries.add(new TimerKey(name.hash, timer.key.id()), payload.array());
        size = size() + 1;
        wasUsed = true;
    }

    /** Removes what {@link #find} has returned. */
    void remove(Digest name, Named timer) {
        entries.remove(new TimerKey(name.hash, timer.key.id()));
        size = size() - 1;
    }

    boolean wasUsed() {
        return wasUsed;
    }

    /** Thread-safe. */
    long size() {
        return size;
    }

    /** Thread-safe. */
    boolean isBacklogged() {
        return entries.isBacklogged();
    }

    List<BackgroundJob> jobs() {
        return entries.jobs();
    }

    /** Appends the index to the snapshot of the timers. With a target, it also links or copies its files there. */
    StateComponent.Snapshot after(StateComponent.Snapshot timers, @Nullable Path target) throws IOException {
        if (!wasUsed) {
            return timers;
        }
        byte[] prefix = new Encoder().int64(size).toBytes();
        StateComponent.Snapshot own = target == null ? entries.snapshot(prefix) : entries.export(prefix, target);
        entries.compactAbove(MAX_GROWTH * size * (TimerRun.HEADER_BYTES + PAYLOAD_BYTES) + bufferBytes);
        return new StateComponent.Snapshot() {
            @Override
            public byte[] encode() throws IOException {
                return new Encoder().raw(timers.encode()).raw(own.encode()).toBytes();
            }

            @Override
            public void stored() throws IOException {
                timers.stored();
                own.stored();
            }
        };
    }

    /** Reads what follows the timers in a snapshot, or empties the index if that is null. */
    void restore(@Nullable Decoder in, boolean mayDelete) throws IOException {
        Decoder own = in != null && in.hasMore() ? in : null;
        wasUsed = own != null;
        size = own == null ? 0 : own.int64();
        entries.restore(own, mayDelete);
    }

    /** Moves the files of an export here. Call {@link #restore} and {@link #flush} next. */
    void takeFiles(Path source) throws IOException {
        entries.takeFiles(source);
    }

    void flush() throws IOException {
        entries.flush();
    }

    @Override
    public void close() throws IOException {
        entries.close();
    }
}
