package io.pharos.store.batch;

import io.pharos.store.index.BatchKeys;
import io.pharos.store.log.PendingRecords;

/** Records whose keys are known from their check, so that the key index need not read them again. */
public interface KeyedRecords extends PendingRecords {
    /** The key index entries of the records, once they are in the log. */
    BatchKeys keysAt(long physicalOffset, long storeMillis);
}
