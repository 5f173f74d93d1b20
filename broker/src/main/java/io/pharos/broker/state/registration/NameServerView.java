package io.pharos.broker.state.registration;

import io.pharos.protocol.route.DataVersion;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which of the broker's topics one name server has, judging by its responses, and which are pending. Not
 * thread-safe.
 */
final class NameServerView {
    private static final int REPETITIONS = 2;

    private PendingTopics pending = PendingTopics.ALL;
    private @Nullable DataVersion version;
    private Set<String> names = new HashSet<>();
    private int repetitions;

    /** Set when the name server reports another version; cleared when it reports the right one. Survives reconnects. */
    private boolean distrusted;

    /** The version that was registered last; null when nothing is known to be registered. */
    @Nullable
    DataVersion version() {
        return version;
    }

    boolean isComplete() {
        return pending.isNothing();
    }

    /** Adds to the pending topics. */
    void markPending(PendingTopics update) {
        pending = pending.and(update);
    }

    /** Returns and clears the pending topics, which the caller must register now. */
    PendingTopics takePending() {
        PendingTopics taken = pending;
        pending = PendingTopics.NOTHING;
        return taken;
    }

    /**
     * Records an accepted registration. A Pharos name server removes a topic when two consecutive full registrations
     * lack it, or three if partial ones came in between. Apache RocketMQ's name server keeps the topic until an
     * operator deletes it there, so the repetitions change nothing for it.
     */
    void accepted(EncodedRegistration update) {
        version = update.version();
        if (!update.full()) {
            names.addAll(update.names());
            return;
        }
        if (!update.names().containsAll(names)) {
            repetitions = REPETITIONS;
        }
        names = new HashSet<>(update.names());
        if (repetitions > 0) {
            repetitions--;
            pending = PendingTopics.ALL;
        }
    }

    /** The name server has the version that was registered. */
    void confirmed() {
        distrusted = false;
    }

    /**
     * Records that the name server has another version, or none.
     *
     * @return whether a full registration is pending again; false if the last one did not fix the mismatch, because
     *     another would not either
     */
    boolean denied() {
        if (distrusted) {
            return false;
        }
        distrusted = true;
        pending = PendingTopics.ALL;
        return true;
    }

    /** Records that the connection has closed. Nothing is known to be registered on the next one. */
    void lost() {
        pending = PendingTopics.ALL;
        version = null;
        names = new HashSet<>();
        repetitions = 0;
    }
}
