package io.pharos.remoting;

/**
 * The metrics hook of a server or client. It is called for each request, concurrently on event loops and workers, so
 * implementations must be thread-safe, and must not block or throw.
 */
public interface RemotingObserver {
    /** Counts nothing. */
    RemotingObserver NONE = new RemotingObserver() {};

    /**
     * A request got its response, or a one-way request completed.
     *
     * @param code of the request
     * @param result the response code; see {@link io.pharos.protocol.frame.ResponseCode}
     * @param oneWay whether the request is one-way
     * @param nanos from reading the request to its response
     */
    default void answered(int code, int result, boolean oneWay, long nanos) {}

    /** A connection was accepted. */
    default void connected() {}

    /** An accepted connection has closed. */
    default void disconnected(CloseCause cause) {}

    /** A connection was rejected. */
    default void refused(Refusal refusal) {}

    /** A malformed frame arrived, and the connection is closed. */
    default void malformed() {}

    /** A request was rejected by its peer's rate limit. {@link #answered} is called for it too. */
    default void requestLimited() {}

    /** Reading from a connection was paused, because its peer exceeded the byte rate limit. */
    default void readingHeldUp() {}

    /** Returns an observer that notifies this one and then the other. */
    default RemotingObserver and(RemotingObserver other) {
        return new CompositeObserver(this, other);
    }

    /** Why a connection was rejected. */
    enum Refusal {
        /** The limit over all connections was reached. */
        TOO_MANY,
        /** The limit for one peer address was reached. */
        TOO_MANY_FROM_PEER,
        /** A PROXY header came from an untrusted address. */
        PROXY,
        /** A TLS peer where TLS is disabled or has no certificate, or a plaintext peer where TLS is required. */
        TLS_MODE
    }
}
