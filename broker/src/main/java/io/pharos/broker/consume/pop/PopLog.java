package io.pharos.broker.consume.pop;

import io.pharos.broker.core.statelog.BatchingLog;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.WayBack;
import org.jspecify.annotations.Nullable;

/** Connects the pop state to the state log. Thread-safe. */
final class PopLog extends BatchingLog<PopChange> {
    private final PopState state;

    PopLog(PopState state, StateWriter writer) {
        super(writer);
        this.state = state;
    }

    @Override
    public String name() {
        return "pop";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends(
                "Popped messages",
                "Consumers continue at their oldest unacknowledged message, so some messages repeat.");
    }

    @Override
    protected void encode(PopChange change, Encoder out) {
        change.write(out);
    }

    @Override
    protected PopChange decode(Decoder in) {
        return PopChange.read(in);
    }

    @Override
    protected boolean applyChange(PopChange change) {
        return state.apply(change);
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return state.remove(key -> key.topic().equals(topic));
    }

    @Override
    public SnapshotFormat format() {
        return PopState.FORMAT;
    }

    @Override
    public void load(@Nullable Decoder in) {
        state.load(in);
    }

    @Override
    public Snapshot snapshot() {
        return state.snapshot();
    }
}
