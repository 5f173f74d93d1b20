package io.pharos.nameserver.route;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.KnownBody;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The route state machine. It applies events sequentially and publishes the result in a {@link RouteView}. All methods
 * run on the route writer. It does no I/O and reads a clock only to rate-limit log lines. A rejected event throws
 * {@link RequestFailed} and changes nothing. {@link RegistrationRules} handles registrations, and
 * {@link BrokerFailureDetector} handles unresponsive brokers.
 */
final class RouteTable {
    private static final Logger LOG = LoggerFactory.getLogger(RouteTable.class);

    private final RouteState state;
    private final RegistrationRules registrations;
    private final BrokerFailureDetector liveness;

    RouteTable(RouteSettings settings, RouteEffects effects, RouteLog log, RouteMemory memory, long nowNanos) {
        this.state = new RouteState(settings, effects, log, memory);
        this.registrations = new RegistrationRules(state);
        this.liveness = new BrokerFailureDetector(state, effects, nowNanos);
    }

    RouteView view() {
        return state.view();
    }

    LiveBrokers live() {
        return state.live();
    }

    QueueReservations reservations() {
        return state.reservations();
    }

    /** Thread-safe. */
    RouteUsage usage() {
        return state.quota().usage(state.reservations().absentBytes());
    }

    /** Sets the monotonic time of the following events. */
    void at(long nowNanos) {
        state.at(nowNanos);
    }

    void configure(RouteSettings next) {
        state.configure(next);
    }

    /** Applies a broker registration. */
    RegistrationResult register(
            RegistrationHeader header,
            Registration registration,
            @Nullable KnownBody body,
            EventSource origin,
            long nowNanos) {
        return registrations.register(header, registration, body, origin, nowNanos);
    }

    /** Records that a body of this broker was rejected, here or earlier. It may have listed topics. */
    void refused(BrokerIdentity identity, long connectionId) {
        registrations.refused(identity, connectionId);
    }

    /** Unregisters brokers, except those that have since registered over a newer connection. */
    void unregister(List<BrokerIdentity> brokersToRemove, long connectionId) {
        for (BrokerIdentity leaving : brokersToRemove) {
            LiveBroker broker = state.live().find(leaving.cluster(), leaving.address());
            if (broker != null && broker.identity().equals(leaving) && broker.accepts(connectionId)) {
                broker.end();
                state.remove(broker, RemovalReason.UNREGISTERED);
            }
        }
    }

    /** Ends all registrations of a closed connection. */
    void connectionClosed(long connectionId) {
        liveness.connectionClosed(connectionId);
        for (LiveBroker broker : state.live().over(connectionId)) {
            broker.end();
            state.remove(broker, RemovalReason.CONNECTION_CLOSED);
        }
    }

    /** Handles a connection that was lost without a close from the peer. */
    void connectionLost(long connectionId, long nowNanos) {
        liveness.connectionLost(connectionId, nowNanos);
    }

    /** Handles a probe response. */
    void answered(long connectionId) {
        liveness.onProbeResponse(connectionId);
    }

    /** Checks for unresponsive brokers; see {@link BrokerFailureDetector#scan}. */
    void scan(long nowNanos, Duration period) {
        liveness.scan(nowNanos, period);
        state.reservations().followRoster(nowNanos);
    }

    /** Whether this server assumes that it is isolated. Thread-safe. */
    boolean isIsolated() {
        return liveness.isIsolated();
    }

    /** Replaces the fences. Unaffected routes keep their revision. */
    void fence(Fences next) {
        state.setFences(next);
        for (Group group : state.view().groups()) {
            boolean fenced = next.holds(group.cluster(), group.name());
            if (group.fenced() != fenced) {
                state.replace(group.withFence(fenced));
            }
        }
    }

    /** Number of topics that a broker group has. */
    int topicsOn(String brokerName) {
        return state.topicsOf(brokerName).size();
    }

    /** Number of broker groups that have a topic. */
    int brokersOf(String topic) {
        Topic known = state.view().topic(topic);
        return known == null ? 0 : known.size();
    }

    /**
     * Deletes a topic for an operator. A broker that still has the topic restores it with its next registration.
     *
     * @param cluster restricts the deletion to this cluster; null or empty for all clusters
     * @return names of the brokers that had it
     */
    List<String> deleteTopic(String topic, @Nullable String cluster) {
        state.reservations().topicDeleted(topic, cluster, state.nowNanos());
        Topic known = state.view().topic(topic);
        if (known == null) {
            return List.of();
        }
        List<String> brokers = new ArrayList<>();
        for (int i = 0; i < known.size(); i++) {
            Group group = known.group(i);
            if (cluster == null || cluster.isEmpty() || cluster.equals(group.cluster())) {
                brokers.add(group.name());
                state.mutableTopicsOf(group.name()).remove(topic);
                state.remove(topic, group, RemovalReason.DELETED);
                state.forgetBodies(group);
                LiveBroker master = state.masterOf(group);
                if (master != null) {
                    master.rule().deleted(topic);
                }
            }
        }
        return brokers;
    }

    /** Registers a single topic atomically. If a broker is listed more than once, its last entry wins. */
    void registerTopic(String topic, List<QueueData> queues) {
        RegistrationCheck.checkTopic("REGISTER_TOPIC_IN_NAMESRV", topic, queues);
        Map<Group, QueueData> byGroup = new HashMap<>();
        for (QueueData queue : queues) {
            Group group = state.view().group(queue.brokerName());
            if (group == null) {
                throw unknownBroker("registering topic[" + Quoted.bounded(topic) + "]", queue.brokerName());
            }
            byGroup.put(group, queue);
        }
        List<RegisteredTopics> groups = byGroup.keySet().stream()
                .map(group -> state.topicsOf(group.name()))
                .toList();
        String full = state.quota().problem(state.quota().extraBytes(topic, groups));
        if (full != null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "registering topic[" + Quoted.bounded(topic) + "] refused: " + full);
        }
        byGroup.forEach((group, queue) -> {
            RegisteredTopics topics = state.mutableTopicsOf(group.name());
            if (topics.put(state.view().canonical(topic), queue)) {
                state.publish(group, topics, Set.of(topic));
                state.forgetBodies(group);
            }
            LiveBroker master = state.masterOf(group);
            if (master != null) {
                master.rule().announced(topic);
            }
        });
    }

    /** Loads the content of the route snapshot. The table must be empty. */
    void restore(RouteSnapshot snapshot, long nowNanos, Duration timeout) {
        if (!state.view().groups().isEmpty()) {
            throw new IllegalStateException("routes are restored before the first registration only");
        }
        for (RestoredGroup restored : snapshot.groups()) {
            Group group = new Group(
                    restored.cluster(),
                    restored.brokerName(),
                    restored.members(),
                    state.fences().holds(restored.cluster(), restored.brokerName()),
                    false);
            state.view().putGroup(group);
            for (RouteMember member : group.members()) {
                state.live().put(restoredBroker(group, member, nowNanos, timeout.toNanos()));
            }
            RegisteredTopics topics = state.mutableTopicsOf(group.name());
            restored.queues().forEach((topic, queue) -> topics.put(state.view().canonical(topic), queue));
            restored.mappings()
                    .forEach((topic, mapping) -> topics.putMapping(state.view().canonical(topic), mapping));
            state.publish(group, topics, topics.names());
        }
        snapshot.absent().forEach(absent -> state.reservations().adopt(absent, nowNanos));
        if (state.quota().isExceeded()) {
            LOG.warn(
                    "restored routes leave no room for further topics and brokers bytes=[{}] remedy=[raise PHAROS_HEAP]",
                    state.view().registeredBytes());
        }
    }

    private static LiveBroker restoredBroker(Group group, RouteMember member, long nowNanos, long timeoutNanos) {
        BrokerIdentity identity = new BrokerIdentity(group.cluster(), group.name(), member.id(), member.address());
        RegistrationHeader header = new RegistrationHeader(
                identity, member.haServerAddress(), group.data().zoneName(), null, null, 0);
        return new LiveBroker(
                identity,
                LiveBroker.NO_CONNECTION,
                nowNanos + timeoutNanos,
                new LiveBroker.Applied(header, DataVersion.NONE, timeoutNanos, List.of()),
                new RemovalRule());
    }

    private static RequestFailed unknownBroker(String what, String brokerName) {
        return new RequestFailed(
                ResponseCode.SYSTEM_ERROR,
                what + " refused: broker[" + Quoted.bounded(brokerName)
                        + "] is not registered; see 'clusterList' for the names");
    }
}
