package io.pharos.remoting;

import io.netty.util.internal.PlatformDependent;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.remoting.access.AddressList;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a {@link RemotingServer}. Immutable; {@link #builder()} starts from the defaults.
 *
 * @param bindAddress local address or host name; default {@code 0.0.0.0}
 * @param listenPort 0 to 65535; 0 takes any free port, see {@link RemotingServer#port()}
 * @param eventLoopThreads threads that read, decode and respond; 0 (default) for half of the processors, from 1 to 4
 * @param idle a connection is closed if no whole frame is read and no response is written for this long. It is also
 *     closed if it does not read its queued output within this time plus one second per 64 KiB. Default 120 s
 * @param maxConnections in total; 0 (default) for no limit
 * @param maxConnectionsPerPeer for one peer address; 0 (default) for no limit
 * @param maxRequestsPerSecondPerPeer over all connections of one peer address; excess requests get SYSTEM_BUSY; 0
 *     (default) for no limit
 * @param maxBytesPerSecondPerPeer over all connections of one peer address, above which reading pauses; 0 (default) for
 *     no limit, otherwise at least 65536, because a read can be up to eight times that
 * @param backlog of connections not yet accepted, which the kernel caps by {@code somaxconn}; default 32768, because
 *     Apache RocketMQ's fixed 1024 overflows when many clients reconnect at once
 * @param writeBufferLow bytes queued for a peer at which a paused connection is read again; default 32 KiB
 * @param writeBufferHigh bytes queued for a peer at which reading from it pauses; default 256 KiB
 * @param maxQueuedBytes bytes queued for a peer beyond which it is closed; default 64 MiB
 * @param maxQueuedBytesInAll the total of bytes queued above each peer's {@code writeBufferHigh}, excluding zero-copy
 *     bodies from files. A peer is closed if its share exceeds what remains free. By default a sixth of the memory for
 *     network buffers, but at least two frames
 * @param maxPartialBytes bytes of frames that are incomplete, or that wait because their peer reads no responses, over
 *     all connections. Back-pressure starts at a quarter of it or 24 MiB, and a connection that still exceeds it is
 *     closed. By default a third of the shared memory for network buffers, but at least two frames and at most 256 MiB
 * @param maxUnansweredBytes bytes of pending requests over all connections. Requests count if they wait for a thread or
 *     use at least 16 KiB. If a connection's share exceeds what remains free, its further requests of these kinds get
 *     SERVICE_NOT_AVAILABLE. By default half of the memory for network buffers, but at least two frames
 * @param maxWaitingRequests requests of one connection that may wait for a thread. At the limit, the connection is not
 *     read until half of them have completed. Default 256, so that it takes dozens of connections to fill a pool's
 *     queue
 * @param sendBuffer of the socket in bytes; 0 (default) leaves it to the operating system
 * @param receiveBuffer of the socket in bytes; 0 (default) leaves it to the operating system
 * @param frameLimit largest frame in bytes, its length field included; default 16777216
 * @param maxOutstandingCalls outgoing calls that may be pending on one connection; default 1024
 * @param serializeType the header format of responses and calls. As in Apache RocketMQ, it does not depend on the
 *     request's format
 * @param tls null serves plain peers and closes TLS peers
 * @param drainTime how long a stop waits for handlers and slow readers after its grace period; default 10 s
 * @param proxies the addresses whose PROXY protocol headers (v1, v2) are trusted. A connection that sends such a header
 *     from another address is closed. Null (default) trusts all
 */
public record RemotingServerConfig(
        String bindAddress,
        int listenPort,
        int eventLoopThreads,
        Duration idle,
        int maxConnections,
        int maxConnectionsPerPeer,
        int maxRequestsPerSecondPerPeer,
        long maxBytesPerSecondPerPeer,
        int backlog,
        int writeBufferLow,
        int writeBufferHigh,
        long maxQueuedBytes,
        long maxQueuedBytesInAll,
        long maxPartialBytes,
        long maxUnansweredBytes,
        int maxWaitingRequests,
        int sendBuffer,
        int receiveBuffer,
        int frameLimit,
        int maxOutstandingCalls,
        SerializeType serializeType,
        @Nullable TlsConfig tls,
        Duration drainTime,
        @Nullable AddressList proxies) {

    private static final long MAX_DEFAULT_PARTIAL_BYTES = 256L << 20;

    /** Throws an {@link IllegalArgumentException} that names any value out of range. */
    public RemotingServerConfig {
        inRange("listenPort", listenPort, 0, 65_535);
        inRange("eventLoopThreads", eventLoopThreads, 0, 1024);
        inRange("maxConnections", maxConnections, 0, Integer.MAX_VALUE);
        inRange("maxConnectionsPerPeer", maxConnectionsPerPeer, 0, Integer.MAX_VALUE);
        inRange("maxRequestsPerSecondPerPeer", maxRequestsPerSecondPerPeer, 0, 10_000_000);
        if (maxBytesPerSecondPerPeer != 0) {
            inRange("maxBytesPerSecondPerPeer", maxBytesPerSecondPerPeer, 65_536, 1L << 40);
        }
        inRange("backlog", backlog, 1, 1 << 20);
        inRange("writeBufferLow", writeBufferLow, 1, writeBufferHigh);
        inRange("maxQueuedBytes", maxQueuedBytes, writeBufferHigh, Long.MAX_VALUE);
        inRange("maxQueuedBytesInAll", maxQueuedBytesInAll, 1 << 16, Long.MAX_VALUE);
        inRange("maxPartialBytes", maxPartialBytes, 1 << 20, Long.MAX_VALUE);
        inRange("maxUnansweredBytes", maxUnansweredBytes, 1 << 16, Long.MAX_VALUE);
        inRange("maxWaitingRequests", maxWaitingRequests, 1, Integer.MAX_VALUE);
        inRange("sendBuffer", sendBuffer, 0, 1 << 30);
        inRange("receiveBuffer", receiveBuffer, 0, 1 << 30);
        inRange("frameLimit", frameLimit, 1024, 1 << 28);
        inRange("maxOutstandingCalls", maxOutstandingCalls, 1, 1 << 24);
        if (idle.isNegative() || idle.isZero() || drainTime.isNegative()) {
            throw new IllegalArgumentException("idle must be positive and drainTime not negative");
        }
    }

    /** A builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** The default of {@link #maxPartialBytes} for the given amount of network buffer memory. */
    static long partialBytes(long memory, int frameLimit) {
        return Math.max(2L * frameLimit, Math.min(MAX_DEFAULT_PARTIAL_BYTES, memory / 3));
    }

    /** The number of event loop threads, with the default resolved. */
    int threads() {
        if (eventLoopThreads > 0) {
            return eventLoopThreads;
        }
        // With fewer loops, each wake-up does more work. The wake-up is most of the cost of a small request.
        return Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));
    }

    private static void inRange(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be from " + min + " to " + max);
        }
    }

    /** Collects settings. Not thread-safe. */
    public static final class Builder {
        private String bindAddress = "0.0.0.0";
        private int listenPort;
        private int eventLoopThreads;
        private Duration idle = Duration.ofMinutes(2);
        private int maxConnections;
        private int maxConnectionsPerPeer;
        private int maxRequestsPerSecondPerPeer;
        private long maxBytesPerSecondPerPeer;
        private int backlog = 32_768;
        private int writeBufferLow = 32 * 1024;
        private int writeBufferHigh = 256 * 1024;
        private long maxQueuedBytes = 64L << 20;
        private long maxQueuedBytesInAll;
        private long maxPartialBytes;
        private long maxUnansweredBytes;
        private int maxWaitingRequests = 256;
        private int sendBuffer;
        private int receiveBuffer;
        private int frameLimit = 16_777_216;
        private int maxOutstandingCalls = 1024;
        private SerializeType serializeType = SerializeType.JSON;
        private @Nullable TlsConfig tls;
        private Duration drainTime = Duration.ofSeconds(10);
        private @Nullable AddressList proxies;

        private Builder() {}

        public Builder bindAddress(String value) {
            bindAddress = value;
            return this;
        }

        public Builder listenPort(int value) {
            listenPort = value;
            return this;
        }

        public Builder eventLoopThreads(int value) {
            eventLoopThreads = value;
            return this;
        }

        public Builder idle(Duration value) {
            idle = value;
            return this;
        }

        public Builder maxConnections(int value) {
            maxConnections = value;
            return this;
        }

        public Builder maxConnectionsPerPeer(int value) {
            maxConnectionsPerPeer = value;
            return this;
        }

        public Builder maxRequestsPerSecondPerPeer(int value) {
            maxRequestsPerSecondPerPeer = value;
            return this;
        }

        public Builder maxBytesPerSecondPerPeer(long value) {
            maxBytesPerSecondPerPeer = value;
            return this;
        }

        public Builder backlog(int value) {
            backlog = value;
            return this;
        }

        /** Both water marks, in bytes; {@link #maxQueuedBytes} becomes twice the high one when it is less. */
        public Builder writeBuffer(int low, int high) {
            writeBufferLow = low;
            writeBufferHigh = high;
            maxQueuedBytes = Math.max(maxQueuedBytes, 2L * high);
            return this;
        }

        public Builder maxQueuedBytes(long value) {
            maxQueuedBytes = value;
            return this;
        }

        public Builder maxQueuedBytesInAll(long value) {
            maxQueuedBytesInAll = value;
            return this;
        }

        public Builder maxPartialBytes(long value) {
            maxPartialBytes = value;
            return this;
        }

        public Builder maxUnansweredBytes(long value) {
            maxUnansweredBytes = value;
            return this;
        }

        public Builder maxWaitingRequests(int value) {
            maxWaitingRequests = value;
            return this;
        }

        public Builder sendBuffer(int value) {
            sendBuffer = value;
            return this;
        }

        public Builder receiveBuffer(int value) {
            receiveBuffer = value;
            return this;
        }

        public Builder frameLimit(int value) {
            frameLimit = value;
            return this;
        }

        public Builder maxOutstandingCalls(int value) {
            maxOutstandingCalls = value;
            return this;
        }

        public Builder serializeType(SerializeType value) {
            serializeType = value;
            return this;
        }

        public Builder tls(@Nullable TlsConfig value) {
            tls = value;
            return this;
        }

        public Builder drainTime(Duration value) {
            drainTime = value;
            return this;
        }

        public Builder proxies(@Nullable AddressList value) {
            proxies = value;
            return this;
        }

        public RemotingServerConfig build() {
            return new RemotingServerConfig(
                    bindAddress,
                    listenPort,
                    eventLoopThreads,
                    idle,
                    maxConnections,
                    maxConnectionsPerPeer,
                    maxRequestsPerSecondPerPeer,
                    maxBytesPerSecondPerPeer,
                    backlog,
                    writeBufferLow,
                    writeBufferHigh,
                    maxQueuedBytes,
                    maxQueuedBytesInAll > 0
                            ? maxQueuedBytesInAll
                            : Math.max(2L * frameLimit, PlatformDependent.maxDirectMemory() / 6),
                    maxPartialBytes > 0
                            ? maxPartialBytes
                            : partialBytes(PlatformDependent.maxDirectMemory(), frameLimit),
                    maxUnansweredBytes > 0
                            ? maxUnansweredBytes
                            : Math.max(2L * frameLimit, PlatformDependent.maxDirectMemory() / 2),
                    maxWaitingRequests,
                    sendBuffer,
                    receiveBuffer,
                    frameLimit,
                    maxOutstandingCalls,
                    serializeType,
                    tls,
                    drainTime,
                    proxies);
        }
    }
}
