package io.pharos.broker.client;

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
 * Finds client ids that two living connections use, each use by itself. A client that lost its connection and comes over a
 * new one is none, though the old one may not have ended here yet: nothing more is heard over that. Thread-safe.
 */
final class Namesakes {
    /** What was under way over the old connection when the new one came has arrived by then. */
    private static final long MARGIN_NANOS = Duration.ofMillis(200).toNanos();

    private static final int MOST_FINDINGS = 10;

    private final Clock clock;
    private final Map<String, List<Session>> sessions = new HashMap<>();
    private final List<Pair> pairs = new ArrayList<>();

    Namesakes(Clock clock) {
        this.clock = clock;
    }

    /** What an id is used for, and what comes of it when two clients have the same. */
    enum Use {
        /** Members of a group with one id are given the same queues. */
        CONSUMING("both get the same queues"),

        /** What consumers answer to a producer is sent to the newest client with its id. */
        PRODUCING("both produce, and replies to the older go to the newer");

        /** What comes of it, as a part of a sentence. */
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
        private boolean asked;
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
            pair(same.get(same.size() - 1), session);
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
        int at = same == null ? -1 : same.indexOf(session);
        if (same != null && at >= 0) {
            same.remove(at);
            pairs.removeIf(pair -> pair.older == session || pair.newer == session);
            if (at > 0 && at < same.size()) {
                // Those before and after it have not been compared with each other.
                pair(same.get(at - 1), same.get(at));
            }
            if (same.isEmpty()) {
                sessions.remove(session.clientId);
            }
        }
    }

    /** The connection of another client with that id that is given queues by it; null for none. */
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
     * Looks whether both of a pair live.
     *
     * @param ask is given whom to ask for a sign of life
     * @param found is given each pair that was found to live, once; neither is called with a lock held
     */
    void look(Consumer<Session> ask, Consumer<Pair> found) {
        List<Session> toAsk = new ArrayList<>();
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
                } else if (!pair.asked) {
                    pair.asked = true;
                    toAsk.add(pair.older);
                }
            }
        }
        toAsk.forEach(ask);
        alive.forEach(found);
    }

    private synchronized List<Pair> found() {
        return pairs.stream().filter(pair -> pair.found && pair.isInUse()).toList();
    }

    /** Ids of which two users were found that are still there. */
    int count() {
        return (int)
                found().stream().map(pair -> pair.older.clientId).distinct().count();
    }

    /** A sentence for each pair that was found in a group, the first ten of them. */
    List<String> findings(Use use, String group) {
        return found().stream()
                .filter(pair -> pair.use == use && pair.isOf(group))
                .limit(MOST_FINDINGS)
                .map(pair -> "client id[" + Quoted.bounded(pair.older.clientId) + "] is used by "
                        + pair.older.connection.peer() + " and " + pair.newer.connection.peer() + ": " + use.consequence
                        + "; give each process an instanceName of its own")
                .toList();
    }
}
