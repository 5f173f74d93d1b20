package io.pharos.broker.state.registration;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Request;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the broker's registration with name servers. Immutable.
 *
 * @param period the interval between full registrations; Apache RocketMQ allows 10 to 60 s
 * @param heartbeat the interval between heartbeats when no registration is due
 * @param coalesce how long changes are collected before they are registered
 * @param registrationTimeout the timeout of one registration
 * @param heartbeatTimeout the timeout of one heartbeat, after which the connection is dropped
 * @param lossWithin the time in which the operating system should detect the loss of a name server's host; at least 2 s
 * @param lookup the interval between checks that the name servers' DNS names still resolve to the same hosts
 * @param reconnect the backoff between connection attempts
 * @param refused the backoff after a rejected registration
 * @param size the size limits of registrations
 * @param credential supplies the current credential for signing requests; null for none
 */
public record RegistrarSettings(
        Duration period,
        Duration heartbeat,
        Duration coalesce,
        Duration registrationTimeout,
        Duration heartbeatTimeout,
        Duration lossWithin,
        Duration lookup,
        Pauses reconnect,
        Pauses refused,
        Size size,
        @Nullable Supplier<Credential> credential) {
    /** The bytes of a frame that are reserved for the header and the signature. */
    private static final int HEADER_RESERVE = 64 * 1024;

    private static final int APACHE_SPLIT_TOPICS = 800;

    /** Below this number, all topics take about 200 KB at most, and a full registration is unambiguous. */
    private static final int PARTS_FROM = 1_000;

    /** The defaults. Period, timeout and piece size are Apache RocketMQ's. */
    public static final RegistrarSettings DEFAULT = new RegistrarSettings(
            Duration.ofSeconds(30),
            Duration.ofSeconds(5),
            Duration.ofMillis(50),
            Duration.ofSeconds(24),
            Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            Duration.ofSeconds(30),
            new Pauses(Duration.ofMillis(50), Duration.ofSeconds(1)),
            new Pauses(Duration.ofMillis(500), Duration.ofSeconds(30)),
            new Size(FrameCodec.DEFAULT_FRAME_LIMIT - HEADER_RESERVE, APACHE_SPLIT_TOPICS, PARTS_FROM),
            null);

    /** Rejects durations that are not positive. */
    public RegistrarSettings {
        for (Duration each :
                new Duration[] {period, heartbeat, coalesce, registrationTimeout, heartbeatTimeout, lossWithin, lookup
                }) {
            if (each.isNegative() || each.isZero()) {
                throw new IllegalArgumentException("durations must be positive, not " + each);
            }
        }
    }

    /**
     * The range of an exponential backoff.
     *
     * @param first the shortest pause; positive
     * @param longest the longest pause; at least the first
     */
    public record Pauses(Duration first, Duration longest) {
        /** Rejects an invalid range. */
        public Pauses {
            if (first.isNegative() || first.isZero() || longest.compareTo(first) < 0) {
                throw new IllegalArgumentException("pauses must grow from above zero: " + first + " to " + longest);
            }
        }
    }

    /**
     * The size limits of one registration request.
     *
     * @param bodyBytes the maximum size of one body
     * @param splitTopics the maximum number of topics in a piece of a split registration; at least 2, because Apache
     *     RocketMQ rejects a first registration with one topic
     * @param partsFrom with fewer topics than this, a change to one topic registers all
     */
    public record Size(int bodyBytes, int splitTopics, int partsFrom) {
        /** Rejects pieces of one topic. */
        public Size {
            if (splitTopics < 2) {
                throw new IllegalArgumentException("splitTopics must be 2 or more, not " + splitTopics);
            }
        }

        /** Returns a copy that registers all topics on every change. */
        public Size withoutParts() {
            return new Size(bodyBytes, splitTopics, Integer.MAX_VALUE);
        }
    }

    /** Returns a copy that signs requests; null signs nothing. */
    public RegistrarSettings signedWith(@Nullable Supplier<Credential> signer) {
        return new RegistrarSettings(
                period,
                heartbeat,
                coalesce,
                registrationTimeout,
                heartbeatTimeout,
                lossWithin,
                lookup,
                reconnect,
                refused,
                size,
                signer);
    }

    /** Returns a copy with another registration timeout. */
    public RegistrarSettings withTimeout(Duration value) {
        return new RegistrarSettings(
                period,
                heartbeat,
                coalesce,
                value,
                heartbeatTimeout,
                lossWithin,
                lookup,
                reconnect,
                refused,
                size,
                credential);
    }

    /** Returns a copy with other size limits. */
    public RegistrarSettings withSize(Size value) {
        return new RegistrarSettings(
                period,
                heartbeat,
                coalesce,
                registrationTimeout,
                heartbeatTimeout,
                lossWithin,
                lookup,
                reconnect,
                refused,
                value,
                credential);
    }

    /** Returns a copy with other intervals. */
    public RegistrarSettings withRhythm(Duration fullEvery, Duration heartbeatEvery) {
        return new RegistrarSettings(
                fullEvery,
                heartbeatEvery,
                coalesce,
                registrationTimeout,
                heartbeatTimeout,
                lossWithin,
                lookup,
                reconnect,
                refused,
                size,
                credential);
    }

    /** Returns the request to send, signed if there is a credential. */
    Request outgoing(Request request) {
        return credential == null ? request : new SignedRequest(request, credential.get());
    }
}
