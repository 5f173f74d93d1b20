package io.pharos.store;

/**
 * The limits of one read. Source of the defaults: Apache RocketMQ's {@code MessageStoreConfig}.
 *
 * @param memoryBytes the maximum bytes that are probably in the page cache; 262144 by default
 * @param memoryMessages the maximum messages that are probably in the page cache; 32 by default
 * @param diskBytes the maximum bytes that are probably only on disk; 65536 by default
 * @param diskMessages the maximum messages that are probably only on disk; 8 by default
 * @param scannedEntries the maximum consume queue entries that one read scans; 800 by default
 */
public record ReadLimits(int memoryBytes, int memoryMessages, int diskBytes, int diskMessages, int scannedEntries) {
    /** Apache RocketMQ's defaults. */
    public static final ReadLimits DEFAULT = new ReadLimits(262_144, 32, 65_536, 8, 800);
}
