package io.pharos.store.queue;

/**
 * Decides which records are older than a retention.
 *
 * @param millis records that were stored before this time have expired
 * @param keepFrom the log offset from which no record has expired, because a clock that was behind wrote its store time
 */
public record Cutoff(long millis, long keepFrom) {
    /** Whether the records before a log offset have expired, given their latest store time. */
    public boolean covers(long logEnd, long storeMillis) {
        return logEnd <= keepFrom && storeMillis < millis;
    }
}
