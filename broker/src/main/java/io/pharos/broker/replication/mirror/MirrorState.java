package io.pharos.broker.replication.mirror;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.replication.mirror.MirrorFacts.Known;
import io.pharos.broker.replication.mirror.MirrorFacts.Seal;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@link MirrorFacts} as replicated state. Thread-safe. */
final class MirrorState implements EncodedComponent {
    private static final int FEATURE_LEVEL = 4;
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("the regions", 1);
    private static final int SEAL = 1;
    private static final int STARTED = 2;
    private static final int SYNCED = 3;
    private static final int PUT_STANDBY = 4;
    private static final int REMOVE_STANDBY = 5;

    private final Runnable onSeal;
    private volatile MirrorFacts facts = MirrorFacts.NONE;

    /** {@code onSeal} runs after a seal is applied, and must not block. */
    MirrorState(Runnable onSeal) {
        this.onSeal = onSeal;
    }

    MirrorFacts facts() {
        return facts;
    }

    static byte[] seal(ActiveRegion next) {
        return new Encoder().int8(SEAL).text(next.name()).number(next.term()).toBytes();
    }

    static byte[] started(long term) {
        return new Encoder().int8(STARTED).number(term).toBytes();
    }

    static byte[] synced(long term) {
        return new Encoder().int8(SYNCED).number(term).toBytes();
    }

    static byte[] putStandby(String address, Known standby) {
        return write(new Encoder().int8(PUT_STANDBY), address, standby).toBytes();
    }

    static byte[] removeStandby(String address) {
        return new Encoder().int8(REMOVE_STANDBY).text(address).toBytes();
    }

    private static Encoder write(Encoder out, String address, Known standby) {
        return out.text(address).text(standby.region()).int32(standby.featureLevel());
    }

    private static void readStandby(Decoder in, Map<String, Known> into) {
        into.put(in.text(), new Known(in.text(), in.int32()));
    }

    @Override
    public String name() {
        return "mirror";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.resumes("Regions", "There is no standby.");
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        int kind = in.kind("mirror", SEAL, STARTED, SYNCED, PUT_STANDBY, REMOVE_STANDBY);
        MirrorFacts old = facts;
        SortedMap<String, Known> standbys = new TreeMap<>(old.standbys());
        if (kind == PUT_STANDBY) {
            readStandby(in, standbys);
        } else if (kind == REMOVE_STANDBY) {
            standbys.remove(in.text());
        }
        facts = new MirrorFacts(
                kind == SEAL ? new Seal(new ActiveRegion(in.text(), in.number()), offset) : old.seal(),
                kind == STARTED ? in.number() : old.startedTerm(),
                kind == SYNCED ? in.number() : old.syncedTerm(),
                Collections.unmodifiableSortedMap(standbys));
        if (kind == SEAL) {
            onSeal.run();
        }
    }

    @Override
    public void load(@Nullable Decoder in) {
        if (in == null) {
            facts = MirrorFacts.NONE;
            return;
        }
        Seal seal = in.bool() ? new Seal(new ActiveRegion(in.text(), in.number()), in.number()) : null;
        long started = in.number();
        long synced = in.number();
        SortedMap<String, Known> standbys = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            readStandby(in, standbys);
        }
        facts = new MirrorFacts(seal, started, synced, Collections.unmodifiableSortedMap(standbys));
    }

    @Override
    public StateComponent.Snapshot snapshot() {
        MirrorFacts now = facts;
        return FORMAT.snapshot(out -> {
            Seal seal = now.seal();
            out.bool(seal != null);
            if (seal != null) {
                out.text(seal.next().name()).number(seal.next().term()).number(seal.offset());
            }
            out.number(now.startedTerm())
                    .number(now.syncedTerm())
                    .number(now.standbys().size());
            now.standbys().forEach((address, standby) -> write(out, address, standby));
        });
    }
}
