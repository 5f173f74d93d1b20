package io.pharos.broker.core.statelog;

import io.pharos.protocol.internal.replication.Build;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The feature level that a group uses. It rises by a state record, which precedes the first record that needs the level. The
 * record and the snapshot are the level as 4 bytes. Thread-safe.
 */
public final class GroupLevel implements EncodedComponent {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLevel.class);
    private static final int FIRST_RECORDED_LEVEL = 2;

    private final IntConsumer listener;
    private volatile Supplier<List<Peer>> peers = List::of;
    private volatile int applied = Build.BASE_LEVEL;

    /** The level that this master has appended, which may not be confirmed yet. */
    private volatile int appended = Build.BASE_LEVEL;

    /**
     * Another replica of the group.
     *
     * @param name identifies it to an operator
     * @param featureLevel the last one that it reported
     * @param removal tells an operator how to remove it from the group
     */
    public record Peer(String name, int featureLevel, String removal) {}

    GroupLevel(IntConsumer listener) {
        this.listener = listener;
    }

    /** Sets the source of the other replicas, including those that are down. */
    public void peers(Supplier<List<Peer>> source) {
        peers = source;
    }

    /** Whether the group is known to have other replicas. */
    public boolean hasPeers() {
        return !peers.get().isEmpty();
    }

    /** The level that every replica must support. */
    public int inUse() {
        return Math.max(applied, appended);
    }

    /** Runs the admission of a replica with the level in use, which does not rise meanwhile. */
    public synchronized void admit(IntConsumer admission) {
        admission.accept(inUse());
    }

    /** Appends the record of a level that is not in use yet. Throws {@link StoreRefused} if a replica is too old. */
    void raiseTo(int level, Consumer<byte[]> append) {
        if (level <= inUse()) {
            return;
        }
        synchronized (this) {
            if (level <= inUse()) {
                return;
            }
            for (Peer peer : peers.get()) {
                // A lower record is stale, or is that of a replica that cannot return before its upgrade.
                if (Math.max(peer.featureLevel, Build.OLDEST_SUPPORTED_LEVEL) < level) {
                    throw new StoreRefused(
                            StoreRefused.Reason.UNAVAILABLE,
                            "this needs feature level " + level + ", but " + peer.name + " last reported level "
                                    + peer.featureLevel + "; upgrade and start it, or if it is gone for good, "
                                    + peer.removal);
                }
            }
            append.accept(encode(level));
            appended = level;
        }
    }

    /** The mastership has ended, so an unconfirmed record may be truncated. */
    synchronized void forgetAppended() {
        appended = Build.BASE_LEVEL;
    }

    private static byte[] encode(int level) {
        return new Encoder().int32(level).toBytes();
    }

    @Override
    public String name() {
        return "level";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.resumes("The feature level", "It is ignored.");
    }

    @Override
    public int featureLevel() {
        return FIRST_RECORDED_LEVEL;
    }

    @Override
    public SnapshotFormat format() {
        return SnapshotFormat.unversioned("the feature level");
    }

    @Override
    public void load(@Nullable Decoder in) throws IOException {
        int level = in == null ? Build.BASE_LEVEL : in.int32();
        if (level > Build.MAX_LEVEL) {
            throw new IOException(tooNew(level));
        }
        set(level);
    }

    @Override
    public Snapshot snapshot() {
        byte[] level = encode(applied);
        return () -> level;
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        int level = new Decoder(change).int32();
        if (level > Build.MAX_LEVEL) {
            throw new UnknownStateException(tooNew(level));
        }
        if (level > applied) {
            LOG.info("feature level raised, older builds can no longer run this group level=[{}]", level);
            set(level);
        }
    }

    private void set(int level) {
        if (level != applied) {
            applied = level;
            listener.accept(level);
        }
    }

    private static String tooNew(int level) {
        return "the store uses feature level " + level + ", and this build supports level " + Build.MAX_LEVEL
                + "; upgrade this broker";
    }
}
