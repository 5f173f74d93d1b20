package io.pharos.broker.retention.tier;

/** How far another region has copied the log. A promotion there undoes the later changes of the catalog. */
@FunctionalInterface
public interface StandbyProgress {
    /** That of a group without standbys. */
    StandbyProgress NONE = () -> Long.MAX_VALUE;

    /** The log offset before which a standby has every record. Must not block. */
    long copiedTo();
}
