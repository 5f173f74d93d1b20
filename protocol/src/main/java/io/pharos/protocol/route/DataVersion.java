package io.pharos.protocol.route;

/**
 * The version of a broker's topic table. Versions are only compared for equality, except for {@code stateVersion},
 * which orders masters of one group.
 *
 * @param stateVersion epoch of a controller or DLedger group; 0 without one
 * @param timestamp wall-clock milliseconds of the last change at the broker
 * @param counter number of changes
 */
public record DataVersion(long stateVersion, long timestamp, long counter) {
    /** The version that Apache RocketMQ assumes for a registration without a body. */
    public static final DataVersion NONE = new DataVersion(0, 0, 0);

    /** The version after one more change, at a wall-clock time. */
    public DataVersion next(long wallMillis) {
        return new DataVersion(stateVersion, wallMillis, counter + 1);
    }
}
