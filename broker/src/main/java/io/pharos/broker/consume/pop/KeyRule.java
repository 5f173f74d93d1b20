package io.pharos.broker.consume.pop;

import io.pharos.broker.consume.pop.keys.KeyTurns;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import org.jspecify.annotations.Nullable;

/**
 * How a group finds and limits keys.
 *
 * @param property holds the key; null if no message has one
 * @param ordersQueues whether a message without a key has its queue as the key, so that it keeps its order
 */
record KeyRule(int limit, @Nullable String property, boolean ordersQueues) {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /**
     * The key of a message as a number for {@link KeyTurns}. Two keys with the same hash would share a limit, which breaks
     * no promise. The seed keeps producers from finding such a pair.
     */
    long keyOf(MessageRecord record, long seed) {
        String key = textOf(record);
        if (key == null) {
            return ordersQueues ? KeyTurns.NO_KEY + 1 + record.queueId() : KeyTurns.NO_KEY;
        }
        return hash(key, seed);
    }

    /** Null if the message has no key. */
    @Nullable
    String textOf(MessageRecord record) {
        return property == null ? null : MessageProperties.get(record.properties(), property);
    }

    /** The same on all brokers. */
    static long sharedHash(String key) {
        return hash(key, 0);
    }

    /** It is negative, unlike the numbers for messages without a key. */
    static long hash(String key, long seed) {
        long hash = seed;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * MULTIPLIER;
            hash ^= hash >>> Integer.SIZE;
        }
        return hash | Long.MIN_VALUE;
    }
}
