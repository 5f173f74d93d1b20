package io.pharos.broker.retention.tier;

/**
 * A replica's view of its tiered storage.
 *
 * @param url empty if this broker has none
 * @param storedBytes the size of all packs
 * @param uploadedTo the log offset up to which all messages are uploaded
 * @param lagMillis the age of the oldest record that is not uploaded; 0 for none
 * @param backupMillis the time of the state in the last backup; 0 for none
 * @param tierOnlyLogBytes the length of the log, before its local start, of which only the tier has messages
 * @param problem why the tier does not work; empty if it does
 */
public record TierStatus(
        String url,
        boolean backup,
        long packs,
        long storedBytes,
        long uploadedTo,
        long lagBytes,
        long lagMillis,
        long pendingDeletes,
        long backupMillis,
        long tierOnlyLogBytes,
        long uploadFailures,
        long readFailures,
        String problem) {}
