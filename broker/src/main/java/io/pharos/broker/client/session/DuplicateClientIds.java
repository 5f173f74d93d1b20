package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects client ids that two live connections use, separately for consuming and producing. A client that reconnects is
 * not a duplicate even if its old connection is still open here, because nothing more arrives on that connection.
 * Thread-safe.
 */
final class DuplicateClientIds {
    /** Data that was in flight on the old connection when the new one opened has arrived after this time. */
    private static final long MARGIN_NANOS = Duration.ofMillis(200).toNanos();

    private static final int MAX_FINDINGS = 10;

    private final Clock clock;
    private final Map<String, List<Session>> sessions = new HashMap<>();
    private final List<Pair> pairs = new ArrayList<>();

    DuplicateClientIds(Clock clock) {
        this.clock = clock;
    }

    /** What a client id is used for, and the effect of a duplicate. */
    enum Use {
        /** Group members with the same id are assigned the same queues. */
        CONSUMING("both get the same queues"),

        /** Consumers' replies to a producer go to the newest client with the producer's id. */
        PRODUCING("both produce, and replies to the older go to the newer");

        /** The effect of a duplicate, as part of a sentence. */
        final String consequence;

        Use(String consequence) {
            this.consequence = consequence;
        }

        private boolean isOf(Session session) {
            return switch (this) {
                case CONSUMING -> session.sharesQueues();
                case PRODUCING -> session.produces();
            };
        }
    }

    /** Two clients with one id. */
    static final class Pair {
        final Session older;
        final Session newer;
        final Use use;
        private final long sinceNanos;
        private boolean probed;
        private boolean found;

        private Pair(Session older, Session newer, Use use, long sinceNanos) {
            this.older = older;
            this.newer = newer;
            this.use = use;
            this.sinceNanos = sinceNanos;
        }

        private boolean isInUse() {
            return use.isOf(older) && use.isOf(newer);
        }

        private boolean isOf(String group) {
            return switch (use) {
                case CONSUMING -> older.members.containsKey(group) && newer.members.containsKey(group);
                case PRODUCING -> older.producers.contains(group) || newer.producers.contains(group);
            };
        }
    }

    synchronized void add(Session session) {
        List<Session> same = sessions.computeIfAbsent(session.clientId, id -> new ArrayList<>(1));
        if (!same.isEmpty()) {
            pair(same.getLast(), session);
        }
        same.add(session);
    }

    private void pair(Session older, Session newer) {
        for (Use use : Use.values()) {
            pairs.add(new Pair(older, newer, use, clock.monotonicNanos()));
        }
    }

    synchronized void remove(Session session) {
        List<Session> same = sessions.get(session.clientId);
        int index = same == null ? -1 : same.indexOf(session);
        if (same != null && index >= 0) {
            same.remove(index);
            pairs.removeIf(pair -> pair.older == session || pair.newer == session);
            if (index > 0 && index < same.size()) {
                // Its two neighbours have not been compared with each other yet.
                pair(same.get(index - 1), same.get(index));
            }
            if (same.isEmpty()) {
                sessions.remove(session.clientId);
            }
        }
    }

    /** Returns another connection whose client has the id and is assigned queues by it; null if there is none. */
    synchronized @Nullable Connection find(String clientId, long otherThanConnection) {
        for (Session session : sessions.getOrDefault(clientId, List.of())) {
            if (session.connection.id() != otherThanConnection && session.sharesQueues()) {
                return session.connection;
            }
        }
        return null;
    }

    /** The connections with that id, oldest first. */
    synchronized List<Connection> connections(String clientId) {
        return sessions.getOrDefault(clientId, List.of()).stream()
                .map(session -> session.connection)
                .toList();
    }

    /**
     * Checks whether both clients of each pair are alive. No lock is held when a callback runs.
     *
     * @param probe receives the sessions to probe
     * @param found receives each pair whose clients are both alive, once
     */
    void scan(Consumer<Session> probe, Consumer<Pair> found) {
        List<Session> toProbe = new ArrayList<>();
        List<Pair> alive = new ArrayList<>();
        synchronized (this) {
            long now = clock.monotonicNanos();
            for (Pair pair : pairs) {
                if (pair.found || !pair.isInUse() || now - pair.sinceNanos < MARGIN_NANOS) {
                    continue;
                }
                if (pair.older.connection.heardNanos() - pair.sinceNanos >= MARGIN_NANOS) {
                    pair.found = true;
                    alive.add(pair);
                } else if (!pair.probed) {
                    pair.probed = true;
                    toProbe.add(pair.older);
                }
            }
        }
        toProbe.forEach(probe);
        alive.forEach(found);
    }

    private synchronized List<Pair> found() {
        return pairs.stream().filter(pair -> pair.found && pair.isInUse()).toList();
    }

    /** The number of confirmed duplicate ids whose clients are still connected. */
    int count() {
        return (int)
                found().stream().map(pair -> pair.older.clientId).distinct().count();
    }

    /** Describes the first ten confirmed duplicates of a group, one sentence each. */
    List<String> findings(Use use, String group) {
        return found().stream()
                .filter(pair -> pair.use == use && pair.isOf(group))
                .limit(MAX_FINDINGS)
                .map(pair -> "client id[" + Quoted.bounded(pair.older.clientId) + "] is used by "
                        + pair.older.connection.peer() + " and " + pair.newer.connection.peer() + ": " + use.consequence
                        + "; give each process an instanceName of its own")
                .toList();
    }
}
