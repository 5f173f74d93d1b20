package io.pharos.broker.replication.stream;

import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a slave's log a prefix of its master's, and its state that of the log, before the stream starts. A log that cannot
 * be continued is {@linkplain ReplicaLog#clear moved aside}, never deleted. Blocks.
 *
 * @param epochs null with fixed roles, where a log is truncated only to fetch its corrupt records again
 * @param recopy whether the group can do without this log while it is copied again to get its lost start back
 */
record LogAlignment(
        ReplicaLog log,
        SlaveState state,
        @Nullable EpochHistory epochs,
        boolean recopy,
        String master,
        OpenReplication.Answer theirs) {
    private static final Logger LOG = LoggerFactory.getLogger(LogAlignment.class);

    LogReceiver run() throws IOException {
        LogMismatchException.checkSegments(log.segmentBytes(), theirs.segmentBytes());
        log.flush();
        if (epochs != null && !isEmpty()) {
            truncateToCommonPoint(epochs);
        } else if (log.firstCorrupt() >= 0 && log.end() <= theirs.end()) {
            // A master with a shorter log has lost data, and this log may have the only copy.
            truncate(log.end());
        }
        if (!isEmpty()) {
            clearIfNotContinued();
        }
        boolean sharesEpoch = epochs != null && epochs.lastEpoch(log.end()) > 0;
        if (epochs != null) {
            epochs.adopt(theirs.epochs());
        }
        // After an interrupted first copy, or the loss of the log's end, the state is newer than the log.
        state.truncate(log.end());
        if ((isEmpty() || state.isStale()) && !state.copyFrom(master, theirs.session())) {
            // The master may need this slave's acknowledgements to confirm anything newer.
            LOG.info("the master's state is older than this log's start; following until it has a newer one");
        }
        return new LogReceiver(log, theirs.start(), sharesEpoch);
    }

    private boolean isEmpty() {
        return log.end() == log.start();
    }

    private void truncateToCommonPoint(EpochHistory own) throws IOException {
        long common = own.commonPoint(log.end(), theirs.epochs(), theirs.end());
        if (common < 0) {
            // Only a forced election makes an unrelated log the master's. The group that was formed in its absence
            // gives way.
            boolean onlyMarker = own.lastEpoch(log.end()) > 0 && log.lastRecord() == 0;
            if (!onlyMarker && !own.beganAfter(theirs.epochs())) {
                throw LogMismatchException.unrelated();
            }
            clear("an operator has elected a replica of the earlier group");
            return;
        }
        long epoch = own.lastEpoch(log.end());
        if (common < log.end() && wasEndedByPromotion(epoch)) {
            if (common < log.start()) {
                LOG.error(
                        "messages that the active region lacks were deleted here, and only another replica can save them"
                                + " from=[{}] to=[{}]",
                        common,
                        log.start());
            }
            state.saveTail(epoch, Math.max(common, log.start()));
        }
        truncate(common);
    }

    /** Truncates where the logs part, or at an earlier corrupt range that the master still has. */
    private void truncate(long common) throws IOException {
        long corrupt = log.firstCorrupt();
        long offset = corrupt >= theirs.start() ? Math.min(common, corrupt) : common;
        if (offset <= log.start() && log.start() > 0) {
            clear("it has no record in common with the master's");
        } else if (offset < log.end()) {
            LOG.warn("truncating the log to follow the master offset=[{}] bytes=[{}]", offset, log.end() - offset);
            state.truncate(offset);
        }
        log.acceptCorruption();
    }

    /** An election within a region keeps all that was acknowledged. The promotion of the other region may not. */
    private boolean wasEndedByPromotion(long epoch) {
        return theirs.epochs().stream()
                .filter(next -> next.number() > epoch)
                .findFirst()
                .filter(next -> ActiveRegion.termOf(next.number()) > ActiveRegion.termOf(epoch))
                .isPresent();
    }

    private void clearIfNotContinued() throws IOException {
        // With fixed roles, a master that has lost its log also starts after this one's end.
        if (log.end() < theirs.start() && (epochs != null || log.isExpired())) {
            clear("it is behind the master's retention");
        } else if (recopy && theirs.start() < log.start() && log.hasCapacityFor(log.start() - theirs.start())) {
            clear("it lacks unexpired messages that the master has");
        } else {
            LogMismatchException.checkRange(log.end(), theirs.start(), theirs.end());
        }
    }

    private void clear(String reason) throws IOException {
        LOG.warn("copying the master's log again reason=[{}]", reason);
        log.clear();
    }
}
