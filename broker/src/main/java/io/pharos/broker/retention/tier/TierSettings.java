package io.pharos.broker.retention.tier;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * How a broker uses its tiered storage.
 *
 * @param window the longest time that a record waits for its upload
 * @param localBytes the size of the log above which uploaded segments are deleted; 0 for no limit
 * @param detach whether a master forgets the catalog
 * @param cacheBytes heap for what was read from the tier
 * @param readWait how long a read waits for a download before it fails
 * @param inForce the current values of the settings that a backup records
 * @param formerName {@code CLUSTER/NAME} before a rename that the name servers have accepted; otherwise empty
 * @param site changes with the name servers
 */
record TierSettings(
        String cluster,
        String brokerName,
        Duration window,
        long localBytes,
        boolean backup,
        boolean detach,
        long cacheBytes,
        Duration readWait,
        Supplier<BackupSettings> inForce,
        Supplier<String> formerName,
        Supplier<Site> site) {
    private static final long MAX_WINDOW_BYTES = 512L * 1024 * 1024;

    /** The size at which a window is uploaded before its time. A small local log needs small windows. */
    long windowBytes(int segmentBytes) {
        return localBytes == 0 ? MAX_WINDOW_BYTES : Math.min(MAX_WINDOW_BYTES, Math.max(segmentBytes, localBytes / 2));
    }
}
