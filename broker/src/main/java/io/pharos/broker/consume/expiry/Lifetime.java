package io.pharos.broker.consume.expiry;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.queue.Cutoff;
import java.time.Instant;

/**
 * How long a stored message may be delivered.
 *
 * @param topic that it was sent to, also for a retry
 * @param startMillis when it became visible there
 */
record Lifetime(String topic, long startMillis, long ttlMillis) {
    Instant end() {
        return Instant.ofEpochMilli(startMillis).plusMillis(ttlMillis);
    }

    /** {@code cutoff} is that of its time to live. */
    boolean hasEnded(MessageRecord record, Cutoff cutoff) {
        return cutoff.covers(record.physicalOffset() + 1, startMillis);
    }
}
