package io.pharos.nameserver.peer;

import java.util.Locale;

/** The result of the last poll of a peer name server. */
enum PeerState {
    /** The peer has not been polled yet, or the first response is pending. */
    UNASKED(false),
    /** The last response was valid. */
    ANSWERING(false),
    /** The peer was unreachable or did not respond in time. */
    ABSENT(true),
    /**
     * The peer does not support the request: it is an Apache RocketMQ name server. It is polled occasionally, because
     * it may be replaced.
     */
    UNSUPPORTED(true),
    /** The peer returned an error code. */
    REFUSING(true),
    /** The response was malformed and was rejected as a whole. */
    MALFORMED(true),
    /** The response had a missing or invalid signature and was rejected as a whole. */
    UNSIGNED(true),
    /** The peer runs a Pharos release before 1.5, so its response was ignored. */
    TOO_OLD(true),

    /** The peer's decisions could not be persisted locally. */
    NOT_STORED(true),
    /** The address is this name server. It is polled occasionally, because it may later lead to another one. */
    ITSELF(false);

    private final boolean trouble;

    PeerState(boolean trouble) {
        this.trouble = trouble;
    }

    /** Whether the state needs an operator's attention. */
    boolean isTrouble() {
        return trouble;
    }

    /** The name shown to operators. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
