package io.pharos.client.producer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.protocol.frame.ResponseCode;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of {@link JdbcTransactionChecker#commit}. */
record JdbcCommit(JdbcTransactionChecker table, Connection connection, List<Transaction> transactions) {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcCommit.class);

    void run() throws SQLException {
        try {
            commitLocally();
            transactions.forEach(JdbcCommit::commitMessage);
        } finally {
            // The table decides those that an exception has left open.
            transactions.forEach(Transaction::resolve);
        }
    }

    private void commitLocally() throws SQLException {
        try {
            for (Transaction transaction : transactions) {
                if (!table.isRecorded(connection, transaction.id())) {
                    throw new SQLTransactionRollbackException(
                            "the local transaction has no record of the message " + transaction.id()
                                    + "; call record after begin, and run the whole transaction again after a deadlock");
                }
            }
            transactions.forEach(Transaction::reserveOrder);
            connection.commit();
        } catch (SQLException failure) {
            try {
                connection.rollback();
            } catch (SQLException disconnected) {
                LOG.debug("local transaction not rolled back", disconnected);
            }
            throw failure;
        }
    }

    private static void commitMessage(Transaction transaction) {
        try {
            transaction.commit();
        } catch (PharosException failure) {
            if (failure instanceof BrokerException refusal && refusal.code() == ResponseCode.ILLEGAL_OPERATION) {
                throw failure;
            }
            LOG.warn(
                    "commit not confirmed, a transaction check completes it id=[{}] reason=[{}]",
                    transaction.id(),
                    failure.getMessage());
        }
    }
}
