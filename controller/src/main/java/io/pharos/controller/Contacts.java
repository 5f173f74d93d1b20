package io.pharos.controller;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.LogState;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats that the leader has received from the replicas of one group. This state is not replicated. Confined to
 * the controller's loop.
 */
final class Contacts {
    private static final long DEFAULT_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long EXPIRY_NANOS = Duration.ofMinutes(1).toNanos();

    private final Map<String, Contact> byToken = new LinkedHashMap<>();

    /** Incarnations whose address refuses connections. */
    private final Set<Long> refusing = new HashSet<>();

    /** Heartbeat timeouts count only from this time: the start of the leadership, or the end of a pause. */
    private long listeningSinceNanos;

    /** A replica's latest heartbeat. */
    static final class Contact {
        final ReplicaHeartbeat heartbeat;
        final long connectionId;
        final long receivedNanos;

        /** When its log start last moved; null if it has not. */
        @Nullable
        Long startMovedNanos;

        final CompletableFuture<ReplicaHeartbeat.Answer> response = new CompletableFuture<>();

        Contact(ReplicaHeartbeat heartbeat, long connectionId, long receivedNanos) {
            this.heartbeat = heartbeat;
            this.connectionId = connectionId;
            this.receivedNanos = receivedNanos;
        }

        ReplicaHeartbeat.Position position() {
            return heartbeat.position();
        }

        LogState log() {
            return heartbeat.log();
        }

        int featureLevel() {
            return heartbeat.build().featureLevel();
        }

        int usedLevel() {
            return Math.min(heartbeat.usedLevel(), featureLevel());
        }

        Health health() {
            return heartbeat.health();
        }

        long timeoutNanos() {
            return Duration.ofMillis(heartbeat.identity().timeoutMillis()).toNanos();
        }
    }

    Contacts(long listeningSinceNanos) {
        this.listeningSinceNanos = listeningSinceNanos;
    }

    Collection<Contact> all() {
        return byToken.values();
    }

    @Nullable
    Contact byToken(String token) {
        return byToken.get(token);
    }

    void put(Contact contact) {
        Contact previous = byToken.put(contact.heartbeat.identity().token(), contact);
        if (previous != null && previous.heartbeat.identity().equals(contact.heartbeat.identity())) {
            contact.startMovedNanos = previous.log().start() == contact.log().start()
                    ? previous.startMovedNanos
                    : Long.valueOf(contact.receivedNanos);
        }
        refusing.remove(contact.heartbeat.identity().incarnation());
    }

    void resumed(long nowNanos) {
        listeningSinceNanos = nowNanos;
    }

    void refuses(GroupReplica member) {
        refusing.add(member.incarnation());
    }

    /** Drops the last heartbeat of a removed member. It could otherwise register the member again, or affect an election. */
    void forget(GroupReplica member) {
        Contact contact = byToken.remove(member.token());
        if (contact != null) {
            contact.response.completeExceptionally(
                    new RequestFailed(ResponseCode.SYSTEM_BUSY, "the replica was removed"));
        }
    }

    void removeExpired(long nowNanos) {
        byToken.values().removeIf(contact -> nowNanos - contact.receivedNanos > EXPIRY_NANOS + contact.timeoutNanos());
    }

    private @Nullable Contact of(GroupReplica member) {
        Contact contact = byToken.get(member.token());
        return contact != null && contact.heartbeat.identity().incarnation() == member.incarnation() ? contact : null;
    }

    /** The heartbeat of a member that is known to be alive; otherwise null. */
    @Nullable
    Contact alive(GroupReplica member, long nowNanos) {
        Contact contact = of(member);
        return contact != null
                        && !refusing.contains(member.incarnation())
                        && nowNanos - contact.receivedNanos <= contact.timeoutNanos()
                ? contact
                : null;
    }

    long nanosSinceHeartbeat(GroupReplica member, long nowNanos) {
        Contact contact = of(member);
        return contact == null ? Long.MAX_VALUE : nowNanos - contact.receivedNanos;
    }

    /** Whether a member is known to be dead. For a while, a new leader considers a member neither dead nor alive. */
    boolean isDead(GroupReplica member, long nowNanos) {
        Contact contact = of(member);
        long timeout = contact != null
                ? contact.timeoutNanos()
                : all().stream().mapToLong(Contact::timeoutNanos).max().orElse(DEFAULT_TIMEOUT_NANOS);
        return refusing.contains(member.incarnation())
                || (alive(member, nowNanos) == null && nowNanos - listeningSinceNanos > timeout);
    }
}
