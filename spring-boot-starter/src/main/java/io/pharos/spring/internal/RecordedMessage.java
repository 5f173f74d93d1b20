package io.pharos.spring.internal;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Verifies a message's row in the transaction table just before the commit. Spring does not see every rollback: after a caught
 * SQL error, PostgreSQL's commit rolls back without an exception. Used by the thread of the transaction.
 */
public final class RecordedMessage implements TransactionSynchronization {
    private final Key key;
    private final BooleanSupplier hasRow;
    private boolean undone;
    private boolean inDoubt;

    private record Key(String transactionId) {}

    private RecordedMessage(Key key, BooleanSupplier hasRow) {
        this.key = key;
        this.hasRow = hasRow;
    }

    /** Joins the thread's transaction. An exception of {@code hasRow} rolls that back, and reaches the application. */
    public static void register(String transactionId, BooleanSupplier hasRow) {
        RecordedMessage recorded = new RecordedMessage(new Key(transactionId), hasRow);
        TransactionSynchronizationManager.registerSynchronization(recorded);
        TransactionSynchronizationManager.unbindResourceIfPossible(recorded.key);
        TransactionSynchronizationManager.bindResource(recorded.key, recorded);
    }

    /** Null without a transaction table. */
    public static @Nullable RecordedMessage find(String transactionId) {
        return (RecordedMessage) TransactionSynchronizationManager.getResource(new Key(transactionId));
    }

    /** Whether the row was gone at the commit. */
    public boolean isUndone() {
        return undone;
    }

    /** Whether the row could not be read at the commit, which may or may not have rolled back. */
    public boolean isInDoubt() {
        return inDoubt;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        undone = !hasRow.getAsBoolean();
    }

    /**
     * The application's own callbacks can run SQL after {@link #beforeCommit}, and Spring does not call that for a message that
     * one of them sends. An exception cannot stop the commit any more.
     */
    @Override
    public void beforeCompletion() {
        try {
            undone = undone || !hasRow.getAsBoolean();
        } catch (RuntimeException unreadable) {
            inDoubt = true;
        }
    }

    @Override
    public void afterCompletion(int status) {
        TransactionSynchronizationManager.unbindResourceIfPossible(key);
    }
}
