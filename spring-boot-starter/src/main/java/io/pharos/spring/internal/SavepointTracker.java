package io.pharos.spring.internal;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;

/** A synchronization that knows whether Spring has rolled back to a savepoint from before its registration. */
public abstract class SavepointTracker implements TransactionSynchronization {
    private final Set<Object> laterSavepoints = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean rolledBack;

    @Override
    public final void savepoint(Object savepoint) {
        laterSavepoints.add(savepoint);
    }

    @Override
    public final void savepointRollback(Object savepoint) {
        rolledBack |= !laterSavepoints.contains(savepoint);
    }

    protected final boolean isRolledBackToSavepoint() {
        return rolledBack;
    }
}
