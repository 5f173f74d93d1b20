package io.pharos.client.consumer;

/** One listener call. Its outcome counts only if the queue is still in the same epoch. */
record ListenerCall(AssignedQueue queue, int epoch, PulledMessage message) {
    boolean isCurrent() {
        return queue.epoch == epoch;
    }
}
