package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.protocol.message.DelayLevels;
import java.time.Duration;

/**
 * The queue of one delay level.
 *
 * @param delivered offset of the next message that the broker delivers
 * @param start offset of the first message that is neither delivered nor handed over
 */
record DelayQueue(int level, Duration delay, long delivered, long start, long end) {
    long pending() {
        return Math.max(0, end - start);
    }

    QueueCursor cursor(BrokerClient broker, long offset) {
        return new QueueCursor(broker, DelayLevels.TOPIC, level - 1, offset, end);
    }

    /** The time until a message is due, between zero and the level's delay. */
    Duration remaining(long storeMillis, long brokerNowMillis) {
        return Duration.ofMillis(Math.max(0, delay.toMillis() - Math.max(0, brokerNowMillis - storeMillis)));
    }
}
