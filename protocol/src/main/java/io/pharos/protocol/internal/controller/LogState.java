package io.pharos.protocol.internal.controller;

import io.pharos.protocol.internal.mapping.BinaryMapper;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * What a replica's log has besides its end, and what it is known to lack.
 *
 * @param start offset of its first byte
 * @param origin the incarnation that began its first epoch, which distinguishes unrelated logs; 0 if it has no epoch
 * @param lacksUnexpired whether records before the start may be unexpired
 * @param corrupt whether a record is corrupt
 * @param staleState whether its topics, timers and other state may differ from what the log says
 */
public record LogState(long start, long origin, boolean lacksUnexpired, boolean corrupt, boolean staleState) {
    /** Of a build that does not report it. Such a log is never taken for longer at its start. */
    public static final LogState UNKNOWN = new LogState(Long.MAX_VALUE, -1, false, false, false);

    /** Whether the other log has unexpired records before this one's start. */
    public boolean lacksHeadOf(LogState other) {
        return lacksUnexpired && start > other.start;
    }

    /** Whether this replica lacks data that the other one has, if both have the same end. */
    public boolean isWorseThan(LogState other) {
        if (lacksHeadOf(other) || other.lacksHeadOf(this)) {
            return lacksHeadOf(other);
        }
        return corrupt == other.corrupt ? staleState && !other.staleState : corrupt;
    }

    static LogState read(DataInputStream in) throws IOException {
        return in.available() == 0 ? UNKNOWN : BinaryMapper.read(in, LogState.class);
    }
}
