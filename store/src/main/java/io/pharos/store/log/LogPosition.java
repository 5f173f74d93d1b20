package io.pharos.store.log;

/**
 * The end of the log at one instant.
 *
 * @param storeMillis of the last record
 * @param lastRecord offset of the last record or of one shortly before it; negative if unknown
 */
public record LogPosition(long end, long storeMillis, long lastRecord) {}
