package io.pharos.nameserver.route;

import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.route.QueueMapping;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory of all registrations. Without it, anyone who can reach the port could crash the name server
 * with fake brokers and topics. A registration that needs no additional memory is never rejected. Brokers stop their
 * large creators at the capacity, so only the end of a reserve above it rejects a registration. Owned by the route writer.
 */
final class RegistrationQuota {
    private static final int MEGABYTE_BITS = 20;

    /** Half of the reserve is for small creators. The other half is for new brokers, and for creations on several at once. */
    private static final int RESERVE_DIVISOR = 8;

    private static final long UNIT_BYTES = Topic.ENTRY_BYTES + Topic.ownBytes("x".repeat(64));

    private final RouteView view;
    private final long capacityBytes;
    private final long maxBytes;

    RegistrationQuota(RouteView view, long capacityBytes) {
        this.view = view;
        this.capacityBytes = capacityBytes;
        maxBytes = capacityBytes + capacityBytes / RESERVE_DIVISOR;
    }

    /** Thread-safe. */
    RouteUsage usage(long absentBytes) {
        return new RouteUsage((view.registeredBytes() + absentBytes) / UNIT_BYTES, capacityBytes / UNIT_BYTES);
    }

    /** Whether the limit is exceeded, for example after a restart with a smaller heap. */
    boolean isExceeded() {
        return view.registeredBytes() > maxBytes;
    }

    /** Returns the additional bytes that the changed group needs. */
    static long extraBytes(@Nullable Group before, Group after) {
        return after.bytes() - (before == null ? 0 : before.bytes());
    }

    /**
     * Returns the additional bytes that the topics of a registration need.
     *
     * @param updated the new or changed topics of that registration
     */
    long extraBytes(RegisteredTopics held, Registration registration, List<TopicConfig> updated) {
        long extra = 0;
        for (TopicConfig topic : updated) {
            extra += held.has(topic.name()) ? 0 : entry(topic.name());
        }
        for (Map.Entry<String, QueueMapping> mapping : registration.mappings().entrySet()) {
            extra += Topic.bytes(mapping.getValue()) - Topic.bytes(held.mapping(mapping.getKey()));
        }
        return extra;
    }

    /** Returns the additional bytes needed to add a topic to these groups. */
    long extraBytes(String topic, Collection<RegisteredTopics> groups) {
        long fresh = groups.stream().filter(held -> !held.has(topic)).count();
        return fresh == 0 ? 0 : entry(topic) + (fresh - 1) * Topic.ENTRY_BYTES;
    }

    /** Returns an error message if the additional bytes exceed the limit, otherwise null. */
    @Nullable
    String problem(long extra) {
        long taken = view.registeredBytes();
        return extra <= 0 || taken + extra <= maxBytes
                ? null
                : "what brokers have registered takes " + (taken >> MEGABYTE_BITS) + " MB of the "
                        + (maxBytes >> MEGABYTE_BITS) + " that there are for it, and this would take "
                        + ((extra >> MEGABYTE_BITS) + 1)
                        + " more; take out brokers that are not yours (clusterList), or raise PHAROS_HEAP";
    }

    private long entry(String topic) {
        return Topic.ENTRY_BYTES + (view.topic(topic) == null ? Topic.ownBytes(topic) : 0);
    }
}
