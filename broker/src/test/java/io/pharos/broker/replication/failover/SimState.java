package io.pharos.broker.replication.failover;

/** State that is derived from a log: a digest of the confirmed records, with a snapshot that outlives the process. */
final class SimState {
    /** The record by which a master makes its slaves copy its state. */
    static final long RESYNC = Long.MAX_VALUE;

    /** The digest of the records before an index. */
    record Value(int applied, long digest) {}

    Value current = new Value(0, 0);
    Value snapshot = current;
    boolean stale;

    /** Applies the confirmed records, as far as the log has them. */
    void catchUp(SimLog log, SimLog.Disk disk) {
        for (int index = current.applied; index < log.confirmed() / SimLog.RECORD; index++) {
            long id = disk.records.get(index);
            stale |= id == RESYNC || id == SimLog.DELETED || id == SimLog.CORRUPT;
            current = new Value(index + 1, current.digest * 31 + id);
        }
    }

    /** The log ends at an index. State from beyond it is stale. */
    void rewind(int end) {
        if (current.applied > end) {
            stale = true;
            install(new Value(end, current.digest));
        }
    }

    void install(Value value) {
        current = value;
        snapshot = value;
    }
}
