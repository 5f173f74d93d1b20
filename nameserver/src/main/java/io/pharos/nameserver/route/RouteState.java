package io.pharos.nameserver.route;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.QueueData;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data of the route state machine and the operations that its rules share. Owned by the route writer, except for
 * what {@link #view()}, {@link #live()} and {@link #reservations()} publish.
 */
final class RouteState {
    static final long MASTER = 0;

    private static final Logger LOG = LoggerFactory.getLogger(RouteState.class);

    private final RouteView view = new RouteView();
    private final QueueReservations reservations = new QueueReservations(view);
    private final LiveBrokers live = new LiveBrokers();
    private final Map<String, RegisteredTopics> topicsByGroup = new HashMap<>();
    private final BodyCacheQuota bodies;
    private final RegistrationQuota quota;
    private final RouteEffects effects;
    private final RouteLog log;
    private RouteSettings settings;
    private Fences fences = Fences.NONE;
    private long nowNanos;

    RouteState(RouteSettings settings, RouteEffects effects, RouteLog log, RouteMemory memory) {
        this.settings = settings;
        this.effects = effects;
        this.log = log;
        this.bodies = new BodyCacheQuota(memory.bodies());
        this.quota = new RegistrationQuota(view, memory.registered());
        configure(settings);
    }

    RouteView view() {
        return view;
    }

    LiveBrokers live() {
        return live;
    }

    QueueReservations reservations() {
        return reservations;
    }

    RouteLog log() {
        return log;
    }

    BodyCacheQuota bodies() {
        return bodies;
    }

    RegistrationQuota quota() {
        return quota;
    }

    /** Sets the monotonic time of the following events. */
    void at(long nanos) {
        nowNanos = nanos;
    }

    long nowNanos() {
        return nowNanos;
    }

    RouteSettings settings() {
        return settings;
    }

    final void configure(RouteSettings next) {
        settings = next;
        view.configure(next.supportActingMaster(), QueueOrder.of(next));
    }

    Fences fences() {
        return fences;
    }

    void setFences(Fences next) {
        fences = next;
        view.fence(next.topics());
        reservations.fence(next);
    }

    /** Returns the topics that a group has registered, which may be none. */
    RegisteredTopics topicsOf(String brokerName) {
        return topicsByGroup.getOrDefault(brokerName, new RegisteredTopics(brokerName));
    }

    /** Like {@link #topicsOf}, but stores a new entry so that topics can be added. */
    RegisteredTopics mutableTopicsOf(String brokerName) {
        return topicsByGroup.computeIfAbsent(brokerName, RegisteredTopics::new);
    }

    /** Publishes a group's entries for these topics. */
    void publish(Group group, RegisteredTopics topics, Set<String> names) {
        for (String name : names) {
            QueueData queue = topics.queues().get(name);
            if (queue != null) {
                view.put(view.canonical(name), group, queue, topics.mapping(name));
            }
        }
    }

    /** Publishes a new value of a group and republishes all of its topics. */
    void replace(Group changed) {
        view.putGroup(changed);
        RegisteredTopics topics = topicsOf(changed.name());
        publish(changed, topics, topics.names());
    }

    /** Removes an ended registration from its group and from the routes. */
    void remove(LiveBroker broker, RemovalReason reason) {
        BrokerIdentity identity = broker.identity();
        live.remove(broker);
        bodies.release(broker.applied().bodies());
        if (log.members().allows()) {
            LOG.info(
                    "broker removed cluster=[{}] broker=[{}] id=[{}] address=[{}] connection=[{}] reason=[{}]",
                    Quoted.bounded(identity.cluster()),
                    Quoted.bounded(identity.brokerName()),
                    identity.brokerId(),
                    Quoted.bounded(identity.address()),
                    broker.connection(),
                    reason.shown());
        }
        Group group = view.group(identity.brokerName());
        if (group == null) {
            return;
        }
        Group smaller = group.withoutMember(identity.address());
        RegisteredTopics topics = mutableTopicsOf(group.name());
        if (smaller.members().isEmpty()) {
            reservations.left(group, topics, nowNanos);
            view.removeGroup(group.name());
            topicsByGroup.remove(group.name());
            view.departures().left(new TopicRemoval.Group(group.name(), topics.size(), reason, nowNanos));
            topics.names().forEach(topic -> view.remove(topic, group.name(), reason, nowNanos));
            return;
        }
        replace(smaller);
        forgetBodies(smaller);
        if (settings.notifyMinBrokerIdChanged()
                && group.isFirst(identity.brokerId())
                && group.data().enableActingMaster()) {
            notifyMembers(MinBrokerIdChange.afterLeave(smaller, identity.address()));
        }
    }

    /** Requests the notification, unless it is null. */
    void notifyMembers(@Nullable MinBrokerIdChange change) {
        if (change != null) {
            effects.minBrokerIdChanged(change);
        }
    }

    /** The next body of each of the group's brokers is applied in full. */
    void forgetBodies(Group group) {
        for (RouteMember member : group.members()) {
            LiveBroker broker = live.find(group.cluster(), member.address());
            if (broker != null) {
                bodies.release(broker.applied().bodies());
                broker.forgetBodies();
            }
        }
    }

    /** Removes a group's entry for a topic from the routes. */
    void remove(String topic, Group group, RemovalReason reason) {
        view.remove(topic, group.name(), reason, nowNanos);
    }

    @Nullable
    LiveBroker masterOf(Group group) {
        RouteMember master = group.withId(MASTER);
        return master == null ? null : live.find(group.cluster(), master.address());
    }
}
