package io.pharos.store.replica;

import java.util.Map;

/**
 * What a replica cannot derive from the retained records.
 *
 * @param start offset of the first retained byte
 * @param emptyQueues next offsets of the queues whose messages have all expired, by topic and queue id
 */
public record LogBase(long start, Map<String, Map<Integer, Long>> emptyQueues) {}
