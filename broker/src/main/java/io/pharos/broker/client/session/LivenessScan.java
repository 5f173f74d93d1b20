package io.pharos.broker.client.session;

import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.util.ArrayList;
import java.util.List;

/** The periodic check of clients and of the timeouts that follow from their absence. Runs on one thread. */
final class LivenessScan {
    private final ClientSettings settings;
    private final ClientEvents events;
    private final Sessions sessions;
    private final SessionLifecycle lifecycle;
    private final ClientFailureDetector failureDetector;
    private final DuplicateClientIds duplicateIds;
    private final RestoredMembers restored;
    private final QueueLocks locks;
    private final RebalanceNotifier notifier;

    LivenessScan(
            ClientSettings settings,
            ClientEvents events,
            Sessions sessions,
            SessionLifecycle lifecycle,
            ClientFailureDetector failureDetector,
            DuplicateClientIds duplicateIds,
            RestoredMembers restored,
            QueueLocks locks,
            RebalanceNotifier notifier) {
        this.settings = settings;
        this.events = events;
        this.sessions = sessions;
        this.lifecycle = lifecycle;
        this.failureDetector = failureDetector;
        this.duplicateIds = duplicateIds;
        this.restored = restored;
        this.locks = locks;
        this.notifier = notifier;
    }

    void run() {
        checkSessions();
        checkDuplicateIds();
        restored.removeTimedOut((group, connectionId) -> sessions.member(group, connectionId) != null)
                .forEach(group -> notifier.changed(group, true));
        locks.expireOrphans().forEach(group -> notifier.changed(group, true));
        notifier.forgetOld();
        locks.forgetOld();
    }

    /** Probes idle clients, evicts unresponsive ones, and removes those whose heartbeat has expired. */
    private void checkSessions() {
        failureDetector.startScan();
        List<Session> unresponsive = new ArrayList<>();
        int monitored = 0;
        int responsive = 0;
        for (List<Session> onConnection : sessions.byConnection()) {
            for (Session session : onConnection) {
                switch (failureDetector.check(session)) {
                    case HEALTHY -> {}
                    case NEEDS_PROBE -> probe(session);
                    case UNRESPONSIVE -> unresponsive.add(session);
                    case EXPIRED -> lifecycle.expire(session);
                    case RECOVERED -> lifecycle.readmit(session);
                }
                if (failureDetector.isMonitored(session)) {
                    monitored++;
                    responsive += failureDetector.isResponsive(session) ? 1 : 0;
                }
            }
        }
        if (!failureDetector.isIsolated(responsive, monitored)) {
            unresponsive.stream()
                    .filter(session -> session.connection.heardNanos() == session.lastReadNanos)
                    .forEach(lifecycle::evict);
        }
    }

    private void checkDuplicateIds() {
        duplicateIds.scan(this::probe, pair -> {
            events.duplicate(pair.older.clientId, pair.older.connection, pair.newer.connection, pair.use.consequence);
            if (settings.refuseDuplicates() && pair.use == DuplicateClientIds.Use.CONSUMING) {
                // The older client responded too late when the newer one joined.
                lifecycle.evict(pair.older);
            }
        });
    }

    private void probe(Session session) {
        events.ask(session.connection).whenComplete((response, failure) -> {
            if (failure == null) {
                if (!session.respondsToProbes && !settings.lossWithin().isZero()) {
                    session.connection.noticeLossWithin(settings.probedConsumerTimeout());
                }
                // A probe never reaches a gRPC client: the front end responds, and detects lost clients itself.
                session.respondsToProbes = !(session.connection instanceof VerifiedConnection);
                if (session.isEvicted) {
                    lifecycle.readmit(session);
                }
            }
        });
    }
}
