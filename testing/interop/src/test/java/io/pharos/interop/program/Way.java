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
    /** The same in a group with order per key. */
    POP_KEYS,
    /** The same in a group that broadcasts. */
    POP_BROADCAST,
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
        return !hasKeys() && !broadcastsByPop();
    }

    boolean hasKeys() {
        return this == GRPC_KEYS || this == POP_KEYS;
    }

    boolean broadcastsByPop() {
        return this == GRPC_BROADCAST || this == POP_BROADCAST;
    }

    /** Whether it pops because of {@code mqadmin setConsumeMode}. */
    boolean hasRequestMode() {
        return name().startsWith("POP");
    }

    boolean isGrpc() {
        return name().startsWith("GRPC_");
    }

    boolean pops() {
        return hasRequestMode() || isGrpc();
    }

    /** Whether each member receives every message, and the group has no offsets. */
    boolean keepsOwnOffsets() {
        return this == BROADCAST || broadcastsByPop() || this == PULL || this == PULL_RANGES;
    }

    boolean isOrdered() {
        return this != PUSH && this != BROADCAST && (!pops() || blocks());
    }

    boolean retries() {
        return this == PUSH || this == ORDERLY || pops();
    }

    /** Whether a message that always fails holds up its queue. */
    boolean blocks() {
        return this == ORDERLY || this == GRPC_FIFO || hasKeys();
    }

    boolean seeks() {
        return this == LITE_ASSIGNED || this == PULL || this == PULL_RANGES;
    }
}
