package io.pharos.store;

/**
 * The consume queue entry of one message.
 *
 * @param offset the queue offset
 * @param physicalOffset the commit log offset of the record
 * @param size the size of the record in bytes
 * @param tagsCode the hash of the tags, or for a delayed message its due time in milliseconds since 1970
 */
public record QueueEntry(long offset, long physicalOffset, int size, long tagsCode) {}
