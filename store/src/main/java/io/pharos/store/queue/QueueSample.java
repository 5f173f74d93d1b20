package io.pharos.store.queue;

/**
 * The sizes of some records of a queue.
 *
 * @param unpackedBytes what their messages would take as ordinary records
 */
public record QueueSample(long messages, long storedBytes, long unpackedBytes) {
    public static final QueueSample NONE = new QueueSample(0, 0, 0);
}
