package io.pharos.nameserver.fence;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.nameserver.route.Fences;
import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.Stamp;
import io.pharos.protocol.frame.RequestFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores fence decisions. A decision is persisted before it becomes visible or is acknowledged.
 *
 * <p>Thread-safe. Reads use an immutable snapshot and never wait. Changes are mutually exclusive and block on disk I/O.
 * A failed write changes nothing. The size is limited by {@link #MAX_DECISIONS} and {@link #MAX_BYTES}.
 */
public final class FenceStore {
    /** The maximum number of decisions, including those lifted or expired within {@link FenceDecisions#MEMORY}. */
    public static final int MAX_DECISIONS = 5_000;

    /** The maximum size of the encoded decisions. It is below the smallest default frame limit of a peer. */
    public static final int MAX_BYTES = 8 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(FenceStore.class);
    private static final int GENERATIONS = 5;

    private final GenerationalFile file;
    private final Clock clock;
    private final List<String> corruptFiles;
    private final Object writing = new Object();

    private final FenceClock stamps;

    /** Replaced under {@link #writing}. */
    private volatile FenceDecisions decisions;

    private Consumer<Fences> listener = fences -> {};
    private Fences lastNotified = Fences.NONE;

    private FenceStore(
            GenerationalFile file, Clock clock, String node, FenceDecisions decisions, List<String> corruptFiles) {
        this.file = file;
        this.clock = clock;
        this.decisions = decisions;
        this.stamps = new FenceClock(node);
        this.corruptFiles = List.copyOf(corruptFiles);
    }

    /**
     * Loads the newest valid generation of the store. Corrupt files are moved aside and logged.
     *
     * @param directory the directory of {@code fences.json}; created at the first change
     * @param node an id that is unique among name servers: 1 to 32 lower-case letters and digits
     * @throws IOException if existing files cannot be read at all; the message names the file and the reason
     */
    public static FenceStore open(Path directory, FileOps ops, Clock clock, String node) throws IOException {
        GenerationalFile file = GenerationalFile.sealed(directory.resolve("fences.json"), GENERATIONS, ops);
        GenerationalFile.Loaded loaded = file.load();
        String source = loaded.source().map(Path::toString).orElse("nothing");
        for (String problem : loaded.problems()) {
            LOG.error("fence file corrupt problem=[{}] used=[{}]", problem, source);
        }
        FenceDecisions decisions = FenceDecisions.NONE;
        if (loaded.content().isPresent()) {
            try {
                decisions = FenceDecisions.of(
                        DecisionList.decode(ByteBuffer.wrap(loaded.content().get()))
                                .decisions());
            } catch (RequestFailed unreadable) {
                throw new IOException(
                        "cannot read " + source + ": " + unreadable.remark()
                                + "; start the version that wrote it, or move it away, which forgets all fences",
                        unreadable);
            }
        }
        FenceStore store = new FenceStore(file, clock, node, decisions.forget(clock.wallMillis()), loaded.problems());
        LOG.info(
                "fences loaded file=[{}] used=[{}] decisions=[{}] inForce=[{}]",
                file.path(),
                source,
                store.size(),
                store.inForce().size());
        return store;
    }

    /** One message for each corrupt file found during loading. */
    public List<String> damage() {
        return corruptFiles;
    }

    /** The id of this name server among its peers. */
    public String node() {
        return stamps.node();
    }

    /**
     * Sets the change listener and notifies it of the active fences.
     *
     * @param value receives the active fences after each change, in order and before the changing call returns
     */
    public void onChange(Consumer<Fences> value) {
        synchronized (writing) {
            listener = value;
            lastNotified = Fences.NONE;
            notifyListener();
        }
    }

    /** Returns the latest decision for a key, or null if none is retained. */
    public @Nullable FenceDecision get(FenceKey key) {
        return decisions.get(key);
    }

    /** Whether the fence with this key is active. */
    public boolean holds(FenceKey key) {
        FenceDecision decision = decisions.get(key);
        return decision != null && decision.holdsAt(clock.wallMillis());
    }

    /** The active fences, in key order. */
    public List<FenceDecision> inForce() {
        return decisions.inForce(clock.wallMillis());
    }

    /** All retained decisions in key order, including lifted and expired fences. */
    public List<FenceDecision> all() {
        return decisions.all();
    }

    /** The time used for expiry, in milliseconds since the epoch. */
    public long nowMillis() {
        return clock.wallMillis();
    }

    /** The number of retained decisions. */
    public int size() {
        return decisions.size();
    }

    /**
     * Stops writes.
     *
     * @param reason must pass {@link FenceDecision#textProblem}
     * @param expiresAtMillis see {@link FenceDecision#expiresAtMillis()}
     * @return the new, active decision
     * @throws FenceStoreFull if there are too many decisions; nothing is changed
     * @throws IOException if the write fails; nothing is changed, and the message names the file and the reason
     */
    public FenceDecision stop(FenceKey key, FenceDecision.By by, String reason, @Nullable Long expiresAtMillis)
            throws IOException {
        synchronized (writing) {
            FenceDecision decision =
                    new FenceDecision(key, nextStamp(key), true, clock.wallMillis(), by, reason, expiresAtMillis);
            replace(List.of(decision));
            return decision;
        }
    }

    /**
     * Allows writes again. The size limits never reject this.
     *
     * @param keys the fences to lift atomically
     * @return the decisions, in the order of the keys
     * @throws IOException if the write fails; nothing is changed, and the message names the file and the reason
     */
    public List<FenceDecision> allow(Collection<FenceKey> keys, FenceDecision.By by, String reason) throws IOException {
        synchronized (writing) {
            List<FenceDecision> lifted = new ArrayList<>();
            for (FenceKey key : keys) {
                lifted.add(new FenceDecision(key, nextStamp(key), false, clock.wallMillis(), by, reason, null));
            }
            replace(lifted);
            return lifted;
        }
    }

    /**
     * Merges the newer decisions of a peer.
     *
     * @return the decisions that were new to this store
     * @throws FenceStoreFull if there would be too many decisions; nothing is changed
     * @throws IOException if the write fails; nothing is changed, and the message names the file and the reason
     */
    public List<FenceDecision> merge(List<FenceDecision> others) throws IOException {
        synchronized (writing) {
            FenceDecisions before = decisions;
            replace(others);
            return others.stream()
                    .filter(other -> other.equals(decisions.get(other.key())) && !other.equals(before.get(other.key())))
                    .toList();
        }
    }

    /** Removes expired fences. Call it about once per second. */
    public void tick() {
        synchronized (writing) {
            decisions = decisions.forget(clock.wallMillis());
            notifyListener();
        }
    }

    private Stamp nextStamp(FenceKey key) {
        FenceDecision before = decisions.get(key);
        return stamps.next(clock.wallMillis(), before == null ? null : before.stamp());
    }

    private void replace(List<FenceDecision> updates) throws IOException {
        FenceDecisions next = decisions.merge(updates).forget(clock.wallMillis());
        if (!next.equals(decisions)) {
            byte[] bytes = new DecisionList(clock.wallMillis(), next.all()).encode();
            if (next.size() > decisions.size() && (next.size() > MAX_DECISIONS || bytes.length > MAX_BYTES)) {
                throw new FenceStoreFull(next.size(), bytes.length);
            }
            file.write(bytes);
            decisions = next;
        }
        notifyListener();
    }

    private void notifyListener() {
        Fences now = Fences.of(inForce().stream().map(FenceDecision::key).toList());
        if (!now.equals(lastNotified)) {
            lastNotified = now;
            listener.accept(now);
        }
    }
}
