package io.pharos.broker.core.statelog;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A component that reads its snapshots, and the copies from other replicas, as a stream in one {@link SnapshotFormat}. */
public interface EncodedComponent extends StateComponent {
    /** The latest format that it reads. */
    SnapshotFormat format();

    /**
     * Replaces all state.
     *
     * @param in the fields after the header; null if there is no snapshot
     */
    void load(@Nullable Decoder in) throws IOException;

    @Override
    default void restore(byte @Nullable [] snapshot) throws IOException {
        if (snapshot == null) {
            load(null);
        } else {
            format().read(snapshot, this::load);
        }
    }

    @Override
    default void restoreFrom(InputStream snapshot) throws IOException {
        format().read(snapshot, this::load);
    }

    @Override
    default void installFrom(InputStream snapshot, Path directory) throws IOException {
        restoreFrom(snapshot);
    }
}
