package io.pharos.spring;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.producer.Transaction;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.spring.internal.RecordedMessage;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/** Gives a half message the outcome of its Spring transaction. An unknown outcome is left to the transaction check. */
final class HalfMessageSynchronization implements TransactionSynchronization {
    private static final Logger LOG = LoggerFactory.getLogger(HalfMessageSynchronization.class);

    private final Transaction transaction;
    private final @Nullable RecordedMessage row;

    /** Savepoints that were created after the send. A rollback to any other one undoes the send. */
    private final Set<Object> laterSavepoints = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean undone;
    private boolean ended;

    HalfMessageSynchronization(Transaction transaction) {
        this.transaction = transaction;
        row = RecordedMessage.find(transaction.id());
    }

    @Override
    public void savepoint(Object savepoint) {
        laterSavepoints.add(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        undone |= !laterSavepoints.contains(savepoint);
    }

    /** Unlike {@link #afterCompletion}, it can throw to the application. */
    @Override
    public void afterCommit() {
        end(!isUndone());
    }

    /** Also follows a commit, if another synchronization has thrown before {@link #afterCommit}. */
    @Override
    public void afterCompletion(int status) {
        if (!isUndone() && status == STATUS_UNKNOWN) {
            transaction.close();
        } else if (!ended) {
            end(!isUndone() && status == STATUS_COMMITTED);
        }
    }

    private boolean isUndone() {
        return undone || (row != null && row.isUndone());
    }

    private void end(boolean commit) {
        ended = true;
        if (commit && row != null && row.isInDoubt()) {
            LOG.warn(
                    "transaction may have been aborted by a caught SQL error, the broker checks it id=[{}]",
                    transaction.id());
            transaction.close();
            return;
        }
        try {
            if (commit) {
                transaction.commit();
            } else {
                transaction.rollback();
            }
        } catch (PharosException failure) {
            if (failure instanceof BrokerException refusal && refusal.code() == ResponseCode.ILLEGAL_OPERATION) {
                throw tooLate(commit, refusal);
            }
            LOG.warn(
                    "transaction outcome not confirmed, the broker checks it if it is still open id=[{}] reason=[{}]",
                    transaction.id(),
                    failure.getMessage());
        }
    }

    private IllegalStateException tooLate(boolean commit, BrokerException refusal) {
        LOG.error(
                "transaction outcome came too late id=[{}] outcome=[{}] reason=[{}]",
                transaction.id(),
                commit ? "commit" : "rollback",
                refusal.getMessage());
        return new IllegalStateException(
                (commit
                                ? "the local transaction has committed, but the broker refused to commit its message "
                                        + transaction.id() + "; send the message again"
                                : "the local change was rolled back, but the broker refused to roll back its message "
                                        + transaction.id() + "; compensate for the message")
                        + ", and make the TransactionChecker return UNKNOWN while a transaction may still run",
                refusal);
    }
}
