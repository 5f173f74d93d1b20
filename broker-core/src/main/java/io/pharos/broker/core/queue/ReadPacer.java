package io.pharos.broker.core.queue;

/**
 * One reader's access to the rates of its consumer group. A reader takes units before it reads, reads no more than it
 * got, and then settles. So concurrent readers cannot exceed a rate together. Thread-safe; no call blocks.
 */
public interface ReadPacer {
    /** What a group's rates count. */
    enum Unit {
        MESSAGES,
        /** Bytes of messages that come from the disk or tiered storage. */
        COLD_BYTES
    }

    boolean limits(Unit unit);

    /** Takes from 1 to {@code wanted} units. Returns 0 if the reader must wait; it is woken when it has its turn. */
    int take(Unit unit, int wanted);

    /** Refunds what was taken and not used, or charges what was used beyond it. */
    void settle(Unit unit, int taken, long used);

    /** The number of messages for which a result counts. */
    int messagesIn(ReadResult result);

    /** How long a pull that is no long poll may wait for its turn. */
    long maxDelayMillis();

    /** Stops waiting. */
    void cancel();

    /** Stops waiting, and counts a rejected request. Returns the reason, for the response. */
    String reject();
}
