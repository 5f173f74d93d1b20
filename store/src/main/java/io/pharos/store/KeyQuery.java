package io.pharos.store;

import io.pharos.store.index.RecordKeys;

/**
 * A query for messages by key or tag.
 *
 * @param key one of the message's keys, or its unique key
 * @param isTag whether {@code key} is a tag instead
 * @param most the maximum number of messages, of which the newest are returned; none if it is 0 or less
 * @param fromMillis store time, milliseconds since 1970
 * @param toMillis store time, inclusive
 */
public record KeyQuery(String topic, String key, boolean isTag, int most, long fromMillis, long toMillis) {
    /** Creates a query by key without a time limit. */
    public static KeyQuery of(String topic, String key, int maxMessages) {
        return new KeyQuery(topic, key, false, maxMessages, 0, Long.MAX_VALUE);
    }

    int hash() {
        return isTag ? RecordKeys.ofTag(topic, key) : RecordKeys.ofKey(topic, key);
    }

    /** The hash, and the one that a batch record has for a member with the key as its id. */
    int[] hashes(boolean isBatchTopic) {
        String part = isTag || !isBatchTopic ? key : RecordKeys.indexedPartOf(key);
        return part.equals(key) ? new int[] {hash()} : new int[] {hash(), RecordKeys.ofKey(topic, part)};
    }
}
