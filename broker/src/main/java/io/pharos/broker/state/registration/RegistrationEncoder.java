package io.pharos.broker.state.registration;

import io.pharos.base.Clock;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.TopicConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the broker's state into registrations, each encoded once for all name servers. Not thread-safe.
 *
 * <p>Apache RocketMQ's name server updates a known topic only if the data version differs from the last one. One
 * version must therefore never stand for two contents. A change without its own version gets one with a later
 * timestamp. That applies to the broker's permission, and to a topic whose version was sent with an earlier change.
 */
final class RegistrationEncoder {
    private static final int READ_AND_WRITE = Permission.READ | Permission.WRITE;

    private final Supplier<BrokerState> state;
    private final Clock clock;
    private final RegistrationBodies bodies;
    private final int partsFrom;
    private @Nullable Snapshot latest;
    private @Nullable EncodedRegistration full;
    private @Nullable EncodedRegistration part;
    private boolean changed;

    RegistrationEncoder(Supplier<BrokerState> state, Clock clock, RegistrarSettings.Size size) {
        this.state = state;
        this.clock = clock;
        this.bodies = new RegistrationBodies(size);
        this.partsFrom = size.partsFrom();
    }

    /**
     * The registered state at one time.
     *
     * @param own the broker's state
     * @param registered the same with combined permissions and the version to register
     */
    private record Snapshot(BrokerState own, Registration registered) {}

    /** Records that something has changed since the last snapshot, even if the version is the same. */
    void changed() {
        changed = true;
    }

    /** Encodes the pending change: a single topic if it exists and the table is large, otherwise all topics. */
    EncodedRegistration of(PendingTopics pending) {
        Registration registered = snapshot();
        String name = pending.topic();
        TopicConfig topic = name == null || registered.topics().size() < partsFrom
                ? null
                : registered.topics().get(name);
        return topic == null ? full(registered) : part(registered, topic);
    }

    private EncodedRegistration full(Registration registered) {
        EncodedRegistration cached = full;
        if (cached == null) {
            cached = encode(true, registered, registered);
            full = cached;
        }
        return cached;
    }

    private EncodedRegistration part(Registration registered, TopicConfig topic) {
        EncodedRegistration cached = part;
        if (cached == null || !cached.names().contains(topic.name())) {
            cached = encode(false, registration(registered.dataVersion(), Map.of(topic.name(), topic)), registered);
            part = cached;
        }
        return cached;
    }

    private EncodedRegistration encode(boolean all, Registration registered, Registration table) {
        return new EncodedRegistration(
                all,
                registered.dataVersion(),
                registered.topics().keySet(),
                table.topics().size(),
                bodies.of(registered));
    }

    /** Returns the state to register. It is the same object as long as nothing has changed. */
    private Registration snapshot() {
        BrokerState own = state.get();
        DataVersion version = own.topics().dataVersion();
        Snapshot before = latest;
        if (before != null && before.own.topics().dataVersion().equals(version)) {
            if (!changed && before.own.permission() == own.permission()) {
                return before.registered;
            }
            version = later(before.registered.dataVersion());
        }
        Registration registered = registration(version, combined(own.topics().topics(), own.permission()));
        latest = new Snapshot(own, registered);
        changed = false;
        full = null;
        part = null;
        return registered;
    }

    private static Registration registration(DataVersion version, Map<String, TopicConfig> topics) {
        return new Registration(version, topics, Map.of(), List.of());
    }

    private DataVersion later(DataVersion previous) {
        return new DataVersion(
                previous.stateVersion(), Math.max(previous.timestamp() + 1, clock.wallMillis()), previous.counter());
    }

    /**
     * Limits each topic's permission by the broker's, and keeps its other settings. As in Apache RocketMQ, a readable
     * and writable broker changes nothing, not even the inherit bit. Any other broker clears the bits that it lacks.
     */
    static Map<String, TopicConfig> combined(Map<String, TopicConfig> topics, int brokerPermission) {
        if ((brokerPermission & READ_AND_WRITE) == READ_AND_WRITE) {
            return topics;
        }
        Map<String, TopicConfig> combined = new LinkedHashMap<>(topics.size() * 2);
        topics.forEach(
                (name, topic) -> combined.put(name, topic.withPermission(topic.permission() & brokerPermission)));
        return combined;
    }
}
