package io.pharos.broker.state.internal;

import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * State that is derived from the commit log. It receives each confirmed record after its snapshot once, in log order.
 * Calls come from several threads and never overlap. They must not append, or wait for a thread that commits a change.
 */
public interface StateComponent {
    /** Names its state records and its snapshot. Letters only. */
    String name();

    /**
     * Replaces all state.
     *
     * @param snapshot null if the store has none; the component then receives the records after the log's current end
     */
    void restore(byte @Nullable [] snapshot) throws IOException;

    /** Captures the state. No record is applied meanwhile, so leave slow work to the result. */
    Snapshot snapshot() throws IOException;

    /** Applies one of its state records. The buffer is valid during the call. */
    default void apply(ByteBuffer change, long offset) {}

    /**
     * Sees an ordinary record, which is valid during the call. A master skips records that it appended without the state
     * log.
     *
     * @return whether the state changed
     */
    default boolean observe(MessageRecord record, String topic) {
        return false;
    }

    /**
     * Applies the deletion of a topic.
     *
     * @return whether the state changed
     */
    default boolean topicDeleted(String topic, long offset) {
        return false;
    }

    /** Captures the state for another replica. Further files go into the directory, named {@code NAME-*}. */
    default Snapshot export(Path directory) throws IOException {
        return snapshot();
    }

    /** Replaces all state with another replica's {@link #export}. May move its files. */
    default void install(byte[] snapshot, Path directory) throws IOException {
        restore(snapshot);
    }

    /** The state at one log offset. Its methods run while later records are applied. */
    @FunctionalInterface
    interface Snapshot {
        byte[] encode() throws IOException;

        /** Called once the snapshot is durable. */
        default void stored() throws IOException {}
    }
}
