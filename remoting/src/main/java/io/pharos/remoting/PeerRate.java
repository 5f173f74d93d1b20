package io.pharos.remoting;

import io.pharos.base.internal.TokenBucket;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The request and byte rate limits that all connections of one peer address share. Thread-safe. */
final class PeerRate {
    private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

    private final String peer;
    private final Limits limits;
    private final @Nullable TokenBucket requests;
    private final @Nullable TokenBucket bytes;
    private final AtomicLong loggedNanos;

    /** The number of connections that share it. Accessed only under the lock of its entry in {@link PeerRates}. */
    int users;

    /**
     * The limits for every peer; zero means unlimited.
     *
     * @param requests per second
     * @param bytes per second
     */
    record Limits(int requests, long bytes) {
        static final String REQUESTS_KEY = "maxRequestsPerSecondPerPeer";
        static final String BYTES_KEY = "maxBytesPerSecondPerPeer";

        boolean isNone() {
            return requests == 0 && bytes == 0;
        }
    }

    PeerRate(String peer, Limits limits, long nowNanos) {
        this.peer = peer;
        this.limits = limits;
        this.requests = limits.requests() > 0 ? new TokenBucket(limits.requests(), nowNanos) : null;
        this.bytes = limits.bytes() > 0 ? new TokenBucket(limits.bytes(), nowNanos) : null;
        this.loggedNanos = new AtomicLong(nowNanos - LOG_INTERVAL_NANOS);
    }

    /** The peer's address, together with that of its proxy if it has one. */
    String peer() {
        return peer;
    }

    Limits limits() {
        return limits;
    }

    /** Whether a request may be served now. */
    boolean admitsRequest(long nowNanos) {
        return requests == null || requests.take(nowNanos);
    }

    /** Counts received bytes. Returns the nanoseconds until reading may resume; zero or less for immediately. */
    long read(int count, long nowNanos) {
        return bytes == null ? 0 : bytes.charge(count, nowNanos);
    }

    /** Whether both buckets are full, so that this state equals a new one. */
    boolean isUnused(long nowNanos) {
        return (requests == null || requests.isFull(nowNanos)) && (bytes == null || bytes.isFull(nowNanos));
    }

    /** Whether to log that the peer is over its limit. True at most once a minute. */
    boolean shouldLog(long nowNanos) {
        long logged = loggedNanos.get();
        return nowNanos - logged >= LOG_INTERVAL_NANOS && loggedNanos.compareAndSet(logged, nowNanos);
    }

    /** The response to a request over the limit. */
    Reply refusal() {
        return Reply.failed(
                ResponseCode.SYSTEM_BUSY,
                "too many requests from " + peer + ": more than " + limits.requests()
                        + " in a second; send fewer, or raise " + Limits.REQUESTS_KEY + " at this server");
    }
}
