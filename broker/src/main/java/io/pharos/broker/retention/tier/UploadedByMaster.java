package io.pharos.broker.retention.tier;

import io.pharos.store.replica.ReplicaLog;
import io.pharos.store.tier.PackName;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a slave with a full disk delete uploaded segments. It cannot store the records that commit those uploads, so it looks in
 * the bucket: a master uploads a window only after it has committed all earlier ones.
 */
final class UploadedByMaster {
    private static final Logger LOG = LoggerFactory.getLogger(UploadedByMaster.class);
    private static final Duration PERIOD = Duration.ofSeconds(15);

    private volatile long offset;
    private @Nullable Long checkedNanos;

    /** The log offset up to which the master is known to have uploaded; 0 unless the disk was full. Thread-safe. */
    long offset() {
        return offset;
    }

    /** A master's own catalog decides. Thread-safe. */
    void forget() {
        offset = 0;
    }

    /**
     * Lists the packs if the first segment is not known to be uploaded. Blocks.
     *
     * @param beforeRaise runs before segments become deletable
     */
    void check(TierContext context, boolean now, Runnable beforeRaise) throws IOException {
        ReplicaLog log = context.store().log();
        long nanos = context.clock().monotonicNanos();
        long known = Math.max(offset, context.tier().persistedUploadedTo());
        if (known >= log.start() + log.segmentBytes()
                || (!now && checkedNanos != null && nanos - checkedNanos < PERIOD.toNanos())) {
            return;
        }
        checkedNanos = nanos;
        Owner owner = Owner.read(context.objects());
        if (owner == null || !owner.isOf(context.tier().catalog(), context.settings())) {
            return;
        }
        String prefix = PackName.prefixOf(owner.identity().generation());
        long uploaded = context.objects().list(prefix).stream()
                .mapToLong(pack -> PackName.fromOf(pack.key()))
                .max()
                .orElse(0);
        if (uploaded > known && context.store().fenced().isPresent()) {
            beforeRaise.run();
            // Only what this replica has now, because a later master may give further offsets to other records.
            offset = Math.min(uploaded, log.confirmed());
            LOG.warn("disk is full, deleting segments that the master has uploaded offset=[{}]", offset);
        }
    }
}
