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
    GRPC_SIMPLE,
    /** The gRPC push consumer of a group with order per key. Each queue has one key. */
    GRPC_KEYS,
    /** The gRPC push consumer of a group that broadcasts. A member that starts again is a new client. */
    GRPC_BROADCAST;

    /** Whether Apache RocketMQ's broker has it too. */
    boolean isPortable() {
        return this != GRPC_KEYS && this != GRPC_BROADCAST;
    }

    boolean isGrpc() {
        return name().startsWith("GRPC_");
    }

    boolean pops() {
        return this == POP || isGrpc();
    }

    /** Whether each member receives every message, and the group has no offsets. */
    boolean keepsOwnOffsets() {
        return this == BROADCAST || this == GRPC_BROADCAST || this == PULL || this == PULL_RANGES;
    }

    boolean isOrdered() {
        return this != PUSH && this != BROADCAST && (!pops() || blocks());
    }

    boolean retries() {
        return this == PUSH || this == ORDERLY || pops();
    }

    /** Whether a message that always fails holds up its queue. */
    boolean blocks() {
        return this == ORDERLY || this == GRPC_FIFO || this == GRPC_KEYS;
    }

    boolean seeks() {
        return this == LITE_ASSIGNED || this == PULL || this == PULL_RANGES;
    }
}
