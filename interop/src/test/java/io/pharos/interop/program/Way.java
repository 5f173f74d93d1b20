package io.pharos.interop.program;

/** How an application consumes. The agents know these names. */
enum Way {
    PUSH,
    ORDERLY,
    BROADCAST,
    /** A lite pull consumer that subscribes. */
    LITE_PULL,
    /** A lite pull consumer that assigns itself all queues. */
    LITE_ASSIGNED,
    /** A {@code DefaultMQPullConsumer} that stores its offsets itself, and follows redirects. */
    PULL,
    /** The same, but it keeps to an offset that its queue has. */
    PULL_RANGES,
    /** The remoting push consumer in pop mode. */
    POP,
    GRPC_PUSH,
    /** The gRPC push consumer of an ordered group. */
    GRPC_FIFO,
    GRPC_SIMPLE;

    boolean isGrpc() {
        return this == GRPC_PUSH || this == GRPC_FIFO || this == GRPC_SIMPLE;
    }

    boolean pops() {
        return this == POP || isGrpc();
    }

    /** Whether each member receives every message, and the group has no offsets. */
    boolean keepsOwnOffsets() {
        return this == BROADCAST || this == PULL || this == PULL_RANGES;
    }

    boolean isOrdered() {
        return this != PUSH && this != BROADCAST && (!pops() || this == GRPC_FIFO);
    }

    boolean retries() {
        return this == PUSH || this == ORDERLY || pops();
    }

    /** Whether a message that always fails holds up its queue. */
    boolean blocks() {
        return this == ORDERLY || this == GRPC_FIFO;
    }

    boolean seeks() {
        return this == LITE_ASSIGNED || this == PULL || this == PULL_RANGES;
    }
}
