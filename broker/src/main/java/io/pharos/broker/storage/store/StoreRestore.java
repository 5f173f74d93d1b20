package io.pharos.broker.storage.store;

import io.pharos.base.Clock;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreSettings;
import java.io.IOException;

/** Completes a restore from a backup while the store opens. Both steps do nothing unless a restore is pending. */
public interface StoreRestore {
    /** Before the store is opened: starts the empty log after the backup's, and each queue at its end. */
    void prepareLog(StoreSettings settings, Clock clock) throws IOException;

    /** After the state log has started: installs the backup's state. */
    void install(MessageStore store, StateLog state) throws IOException;
}
