package io.pharos.remoting;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The state that all connections of one server or client share.
 *
 * @param dispatcher handles their requests
 * @param listeners are notified when they open and close
 * @param pendingRequests the budget for requests that await their responses
 * @param queuedResponses the budget for unread output above each peer's own allowance
 * @param goingAway set while new requests get GO_AWAY
 */
record Shared(
        FrameFormat format,
        RequestDispatcher dispatcher,
        List<ConnectionListener> listeners,
        RemotingObserver observer,
        Clock clock,
        Scheduler scheduler,
        Limits limits,
        ByteBudget partialFrames,
        ByteBudget pendingRequests,
        ByteBudget queuedResponses,
        LogLimiter logLimiter,
        AtomicLong ids,
        AtomicBoolean goingAway) {

    /**
     * The limits of one connection; see {@link RemotingServerConfig}.
     *
     * @param maxWaitingRequests that may wait for a thread; 1 or more
     * @param idle the time allowed without a frame or response
     * @param pausesSlowReaders whether to stop reading from a peer that does not read its responses. False in a client,
     *     because two ends that each wait for the other to read would deadlock
     */
    record Limits(
            int frameLimit,
            int maxOutstandingCalls,
            int maxWaitingRequests,
            long maxQueuedBytes,
            Duration idle,
            boolean pausesSlowReaders) {}
}
