package io.pharos.broker.client.session;

import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.Language;
import io.pharos.remoting.Connection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One client on one connection. Its memberships change under the lock of {@link Memberships}, and any thread may read them.
 * Its liveness is tracked by the single thread of {@link ClientFailureDetector}.
 */
final class Session {
    private static final String INNER_PRODUCER = "CLIENT_INNER_PRODUCER";

    /** The ordinal of Apache RocketMQ 5.0.0. */
    private static final int VERSION_5 = 413;

    final Connection connection;
    final String clientId;
    final @Nullable Language language;
    final int version;

    /** By group. */
    final Map<String, Member> members = new ConcurrentHashMap<>(2);

    /** The client's producer groups; immutable. */
    volatile Set<String> producers = Set.of();

    /** The memberships lost by eviction. The client gets them back as soon as it sends anything. */
    final Map<String, Member> evicted = new HashMap<>(2);

    /** Whether {@link #evicted} has entries, for threads that do not hold the lock. */
    volatile boolean isEvicted;

    /** The heap size that {@link HeartbeatQuota} charges for this client. */
    long bytes;

    /** Whether the client was ever probed. The first probe shows whether it responds to probes at all. */
    boolean wasEverProbed;

    /** The creation time by the monotonic clock, because {@link ClientFailureDetector} time stops between scans. */
    long createdNanos;

    /** The time of the last heartbeat by the clock of {@link ClientFailureDetector}. */
    volatile long heartbeatNanos;

    /** The time of the last heartbeat by the wall clock. */
    volatile long heartbeatMillis;

    /** Whether the client has ever responded to a probe. One that never has is not evicted as unresponsive. */
    volatile boolean respondsToProbes;

    /** The connection's last read time, as the last scan saw it. */
    long lastReadNanos;

    /** When a scan last saw new traffic, by the clock of {@link ClientFailureDetector}. */
    long seenNanos;

    /** Whether the client was probed since its last traffic. */
    boolean isProbed;

    Session(Connection connection, String clientId, @Nullable Language language, int version) {
        this.connection = connection;
        this.clientId = clientId;
        this.language = language;
        this.version = version;
        lastReadNanos = connection.heardNanos();
    }

    ConsumerGroup.MemberKey key() {
        return new ConsumerGroup.MemberKey(connection.id(), clientId);
    }

    /** Whether the client is in no group, and so needs to send no heartbeats. */
    boolean isIdle() {
        return members.isEmpty() && !isEvicted && producers.isEmpty();
    }

    /**
     * Whether the client is assigned queues by its id. Broadcast consumers read all queues, and those on one host share
     * an id by default.
     */
    boolean sharesQueues() {
        return members.values().stream().anyMatch(member -> !member.isBroadcasting());
    }

    /**
     * Whether the client is a real producer. Apache RocketMQ's consumers also register an internal producer group, for
     * the messages that they send back.
     */
    boolean produces() {
        return producers.stream().anyMatch(group -> !group.equals(INNER_PRODUCER));
    }

    /** Pharos's client reports the same language and version, and has no inner producer. */
    boolean isApacheJava5() {
        return language == Language.JAVA && version >= VERSION_5 && producers.contains(INNER_PRODUCER);
    }

    /** Whether a heartbeat changes nothing. */
    boolean matches(HeartBeatBody heartbeat) {
        if (isEvicted
                || members.size() != heartbeat.consumerGroups().size()
                || !producers.equals(heartbeat.producerGroups())) {
            return false;
        }
        for (Membership reported : heartbeat.consumerGroups().values()) {
            Member member = members.get(reported.group());
            if (member == null || !member.matches(reported, heartbeat)) {
                return false;
            }
        }
        return true;
    }
}
