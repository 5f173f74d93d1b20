package io.pharos.broker.pop.internal;

import io.pharos.broker.state.internal.StateWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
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
    public void restore(byte @Nullable [] snapshot) throws IOException {
        state.restore(snapshot == null ? null : new ByteArrayInputStream(snapshot));
    }

    @Override
    public void restoreFrom(InputStream snapshot) throws IOException {
        state.restore(snapshot);
    }

    @Override
    public void installFrom(InputStream snapshot, Path directory) throws IOException {
        state.restore(snapshot);
    }

    @Override
    public Snapshot snapshot() {
        return state.snapshot();
    }
}
