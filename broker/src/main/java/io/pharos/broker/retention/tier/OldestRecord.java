package io.pharos.broker.retention.tier;

import io.pharos.broker.core.statelog.StateTopic;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;

/** Finds the oldest record after a log offset. The catalog's own records do not count, or each upload would cause the next. */
final class OldestRecord {
    private static final int STEP_BYTES = 16 * 1024;

    private final ReplicaLog log;
    private final TierState tier;
    private long from = -1;
    private long scannedTo;
    private long oldestMillis;

    OldestRecord(ReplicaLog log, TierState tier) {
        this.log = log;
        this.tier = tier;
    }

    /** The store time of that record; negative if there is none. */
    synchronized long oldestMillis(long offset) throws IOException {
        long confirmed = log.confirmed();
        if (offset != from || scannedTo > confirmed) {
            from = offset;
            scannedTo = offset;
            oldestMillis = -1;
        }
        scannedTo = Math.max(scannedTo, log.start());
        while (oldestMillis < 0 && scannedTo < confirmed) {
            long start = scannedTo;
            scannedTo = log.scan(start, Math.min(confirmed, start + STEP_BYTES), record -> {
                if (oldestMillis < 0 && !StateTopic.isOf(tier, record)) {
                    oldestMillis = record.storeMillis();
                }
            });
            if (scannedTo <= start) {
                break;
            }
        }
        return oldestMillis;
    }
}
