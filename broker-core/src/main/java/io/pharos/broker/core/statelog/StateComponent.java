package io.pharos.broker.core.statelog;

import io.pharos.base.FileOps;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.message.MessageRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * State that is derived from the commit log. It receives each confirmed record after its snapshot once, in log order.
 * Calls come from several threads and never overlap. They must not append, or wait for a thread that commits a change.
 */
public interface StateComponent {
    /** Names its state records and its snapshot. Letters only. */
    String name();

    /**
     * The feature level that its records need. A new component returns a level that no released build supports. Its first
     * record raises the group's level, and is refused while a replica is too old.
     */
    default int featureLevel() {
        return Build.BASE_LEVEL;
    }

    /** What it means for this state that Apache RocketMQ takes over the store. Its feature may add checks to the result. */
    WayBack wayBack();

    /**
     * Whether an older build may run the group without this state. Its records are then stored in a form that such a build
     * skips, and do not raise the group's level.
     */
    default boolean isOptional() {
        return false;
    }

    /** The group's confirmed feature level has changed. At startup, it is the lowest one until this is called. */
    default void groupLevelChanged(int level) {}

    /**
     * Replaces all state.
     *
     * @param snapshot null if the store has none; the component then receives the records after the log's current end
     */
    void restore(byte @Nullable [] snapshot) throws IOException;

    /** As {@link #restore}. A component with large state overrides it. */
    default void restoreFrom(InputStream snapshot) throws IOException {
        restore(snapshot.readAllBytes());
    }

    /** Captures the state. No record is applied meanwhile, so leave slow work to the result. */
    Snapshot snapshot() throws IOException;

    /**
     * Applies one of its state records. The buffer is valid during the call. A component without records knows no kind.
     *
     * @throws UnknownStateException for a kind that this build does not know; no later record is applied. After any
     *     other exception, the rest of the record is logged and skipped
     */
    default void apply(ByteBuffer change, long offset) {
        throw new UnknownStateException(
                "the commit log has a " + name() + " record of an unknown kind; upgrade this broker");
    }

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
     * The topics that one of its records deletes. Asked instead of {@link #apply} if its own snapshot covers the record,
     * because after a crash the snapshots of other components can be older.
     */
    default List<String> deletedTopics(ByteBuffer change) {
        return List.of();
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

    /** As {@link #install}. A component with large state overrides it. */
    default void installFrom(InputStream snapshot, Path directory) throws IOException {
        install(snapshot.readAllBytes(), directory);
    }

    /** The state at one log offset. Its methods run while later records are applied. */
    @FunctionalInterface
    interface Snapshot {
        byte[] encode() throws IOException;

        /** Writes the bytes of {@link #encode}. */
        default void writeTo(OutputStream out) throws IOException {
            out.write(encode());
        }

        /** A snapshot that is written without holding its bytes in memory. */
        static Snapshot streamed(FileOps.Content content) {
            return new Snapshot() {
                @Override
                public byte[] encode() throws IOException {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    content.writeTo(bytes);
                    return bytes.toByteArray();
                }

                @Override
                public void writeTo(OutputStream out) throws IOException {
                    content.writeTo(out);
                }
            };
        }

        /** Called once the snapshot is durable. */
        default void stored() throws IOException {}
    }
}
