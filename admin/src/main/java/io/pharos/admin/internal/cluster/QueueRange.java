package io.pharos.admin.internal.cluster;

/**
 * The offsets of the messages in a queue.
 *
 * @param min offset of the oldest retained message
 * @param max offset of the next message to be stored
 */
public record QueueRange(long min, long max) {
    /** The number of retained messages at or after an offset. */
    public long countFrom(long offset) {
        return Math.max(0, max - Math.max(min, offset));
    }
}
