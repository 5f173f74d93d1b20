package io.pharos.nameserver.fence;

import io.pharos.nameserver.route.Group;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.LiftFence;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.AbsentGroup;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates operators' fence requests against the registered brokers and applies them. It blocks on disk I/O, so do not
 * call it on an event loop. Thread-safe.
 *
 * <p>The returned stages complete when the decision is persisted and applied to the routes. A thrown
 * {@link RequestFailed} gives the problem and the remedy, and means that nothing changed. Each change writes an audit
 * line.
 */
public final class Fencing {
    private static final Logger LOG = LoggerFactory.getLogger(Fencing.class);

    private final FenceStore store;
    private final Routes routes;
    private final LogLimiter logLimiter;

    /**
     * Creates an instance for a store whose changes are applied to the routes.
     *
     * @param logLimiter rate-limits the log lines for decisions that cannot be stored
     */
    public Fencing(FenceStore store, Routes routes, LogLimiter logLimiter) {
        this.store = store;
        this.routes = routes;
        this.logLimiter = logLimiter;
    }

    /**
     * Stops writes to a broker (205). An active fence without expiry is kept unchanged, including its reason.
     *
     * @return number of the broker's topics
     */
    public CompletionStage<Integer> stopWrites(String brokerName, FenceDecision.By by) {
        String operation = "stop-write";
        FenceKey key = FenceKey.broker(registered(operation, brokerName).cluster(), brokerName);
        FenceDecision current = store.get(key);
        if (!store.holds(key) || (current != null && current.expiresAtMillis() != null)) {
            stop(operation, key, by, "", null);
        }
        return routes.topicsOn(brokerName);
    }

    /**
     * Allows writes to a broker again (327), even if it is offline. Topic fences stay active.
     *
     * @return number of the broker's topics
     */
    public CompletionStage<Integer> allowWrites(String brokerName, FenceDecision.By by) {
        String operation = "lifting a stop-write";
        List<FenceKey> keys = activeKeys("", "", brokerName);
        if (!keys.isEmpty()) {
            allow(operation, keys, by, "");
        } else if (routes.group(brokerName) == null) {
            throw unknownBroker(operation, brokerName);
        }
        return routes.topicsOn(brokerName);
    }

    /** Sets a fence, also for a member that is down, and replaces any decision for its key. See {@link SetFence} for the result. */
    public CompletionStage<Integer> set(SetFence request, FenceDecision.By by) {
        String operation = "SET_FENCE";
        String topic = orEmpty(request.topic());
        String brokerName = orEmpty(request.brokerName());
        String cluster = orEmpty(request.cluster());
        AbsentGroup down = routes.absent(brokerName);
        if (!brokerName.isEmpty()) {
            String actual = down == null ? registered(operation, brokerName).cluster() : down.cluster();
            if (!cluster.isEmpty() && !cluster.equals(actual)) {
                throw refused(
                        operation,
                        "broker[" + Quoted.bounded(brokerName) + "] is in cluster[" + actual + "] and not in cluster["
                                + Quoted.bounded(cluster) + "]");
            }
            cluster = actual;
        }
        FenceKey key = checked(operation, new FenceKey(topic, cluster, brokerName));
        if (!key.isBroker()
                && !routes.has(topic, brokerName)
                && (down == null || !down.writableQueues().containsKey(topic))) {
            throw refused(
                    operation, key.shown() + " does not exist; see 'topicRoute' for the brokers that have a topic");
        }
        checkText(operation, request.reason());
        Long expiry = request.expiresAtMillis();
        if (expiry != null && expiry <= store.nowMillis()) {
            throw refused(
                    operation,
                    "expiresAt[" + expiry + "] is not in the future: the clock of this name server says "
                            + store.nowMillis() + " (" + Instant.ofEpochMilli(store.nowMillis()) + ")");
        }
        stop(operation, key, by, request.reason(), expiry);
        return affected(key);
    }

    /** Lifts one fence; see {@link SetFence} for the result. */
    public CompletionStage<Integer> lift(LiftFence request, FenceDecision.By by) {
        String operation = "LIFT_FENCE";
        String topic = orEmpty(request.topic());
        String brokerName = orEmpty(request.brokerName());
        String cluster = orEmpty(request.cluster());
        String reason = orEmpty(request.reason());
        // A missing cluster matches any cluster, so that the fence of an offline broker can be lifted.
        boolean anyCluster = cluster.isEmpty() && !brokerName.isEmpty();
        FenceKey requested = checked(operation, new FenceKey(topic, anyCluster ? "any" : cluster, brokerName));
        checkText(operation, reason);
        List<FenceKey> keys = activeKeys(topic, cluster, brokerName);
        if (keys.isEmpty()) {
            String shown =
                    anyCluster && topic.isEmpty() ? "broker[" + Quoted.bounded(brokerName) + "]" : requested.shown();
            throw refused(operation, "no fence holds on " + shown + "; see LIST_FENCES for those that do");
        }
        allow(operation, keys, by, reason);
        return affected(keys.get(0));
    }

    /** Lists the active fences. */
    public DecisionList list() {
        return new DecisionList(store.nowMillis(), store.inForce());
    }

    private void stop(
            String operation, FenceKey key, FenceDecision.By by, String reason, @Nullable Long expiresAtMillis) {
        FenceDecision before = store.get(key);
        try {
            audit(before, store.stop(key, by, reason, expiresAtMillis));
        } catch (IOException failure) {
            throw notStored(operation + " of " + key.shown(), failure);
        }
    }

    private void allow(String operation, List<FenceKey> keys, FenceDecision.By by, String reason) {
        List<@Nullable FenceDecision> before =
                keys.stream().<@Nullable FenceDecision>map(store::get).toList();
        try {
            List<FenceDecision> lifted = store.allow(keys, by, reason);
            for (int i = 0; i < lifted.size(); i++) {
                audit(before.get(i), lifted.get(i));
            }
        } catch (IOException failure) {
            throw notStored(operation + " of " + keys.get(0).shown(), failure);
        }
    }

    /** Returns the keys of matching active fences. With a broker name, an empty cluster matches any cluster. */
    private List<FenceKey> activeKeys(String topic, String cluster, String brokerName) {
        return store.inForce().stream()
                .map(FenceDecision::key)
                .filter(key -> key.topic().equals(topic)
                        && key.brokerName().equals(brokerName)
                        && (cluster.isEmpty() || key.cluster().equals(cluster)))
                .toList();
    }

    private CompletionStage<Integer> affected(FenceKey key) {
        if (key.isBroker()) {
            return routes.topicsOn(key.brokerName());
        }
        return routes.brokersOf(key.topic())
                .thenApply(brokers ->
                        key.isEverywhere() ? brokers : (Integer) (routes.has(key.topic(), key.brokerName()) ? 1 : 0));
    }

    private Group registered(String operation, String brokerName) {
        Group group = routes.group(brokerName);
        if (group == null) {
            throw unknownBroker(operation, brokerName);
        }
        return group;
    }

    private static FenceKey checked(String operation, FenceKey key) {
        String problem = key.problem();
        if (problem != null) {
            throw refused(operation, problem);
        }
        return key;
    }

    private static void checkText(String operation, String reason) {
        String problem = FenceDecision.textProblem("reason", reason, FenceDecision.MAX_REASON);
        if (problem != null) {
            throw refused(operation, problem);
        }
    }

    private static void audit(@Nullable FenceDecision before, FenceDecision after) {
        Audit.changed(
                "fence changed",
                after.key().shown(),
                new Who(after.by().address(), after.by().credential()),
                before == null ? "nothing decided" : before.shown(),
                after.shown());
    }

    /** The I/O error goes only to the log, because it contains local paths. */
    private RequestFailed notStored(String operation, IOException failure) {
        if (logLimiter.allows()) {
            LOG.error("fence not stored request=[{}]", operation, failure);
        }
        return new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                operation + " refused: "
                        + (failure instanceof FenceStoreFull full
                                ? full.getMessage()
                                : "it could not be stored, see the log of the name server"));
    }

    private static RequestFailed unknownBroker(String operation, String brokerName) {
        return refused(
                operation,
                "broker[" + Quoted.bounded(brokerName) + "] is not registered; see 'clusterList' for the names");
    }

    private static RequestFailed refused(String operation, String why) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, operation + " refused: " + why);
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
