package io.pharos.spring.internal.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.spring.internal.ReadOnlyRollbacks;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.transaction.TransactionExecution;

class ReadOnlyDatabaseTest {
    @ParameterizedTest
    @CsvSource({
        "true, 1290, The MySQL server is running with the --super-read-only option",
        "true, 1290, The MySQL server is running with the LOCK_WRITE_GROWTH option so it cannot execute this statement",
        "true, 1290, The MySQL server is running with the LOCK_WRITE option so it cannot execute this statement",
        "true, 1015, Can't lock file (errno: 165 - Table is read only)",
        "true, 1836, Running in read-only mode",
        "true, 1874, InnoDB is in read only mode.",
        "true, 3989, Schema 'shop' is in read only mode.",
        "false, 1290, The MySQL server is running with the --secure-file-priv option",
        "false, 1015, Can't lock file (errno: 13 - Permission denied)",
        "false, 1792, Cannot execute statement in a READ ONLY transaction.",
        "false, 0, Connection is read-only. Queries leading to data modification are not allowed.",
        "false, 1062, Duplicate entry 'read only' for key 'PRIMARY'"
    })
    void onlyAReadOnlyServerOrSchemaIsAnOutage(boolean isOutage, int code, String message) {
        Exception failure = new UncategorizedSQLException("insert", null, new SQLException(message, "HY000", code));
        assertThat(DatabaseOutage.isCauseOf(failure)).isEqualTo(isOutage);
    }

    @Test
    void connectionThatHasFailedOverIsAnOutageUnlessTheTransactionWasReadOnly() {
        String text = "Connection is read-only. Queries leading to data modification are not allowed";
        Exception failure = new UncategorizedSQLException("insert", null, new SQLException(text, "S1009"));
        assertThat(DatabaseOutage.isCauseOf(failure)).isTrue();
        assertThat(DatabaseOutage.isCauseOf(new SQLException("Parameter index out of range", "S1009")))
                .isFalse();

        new ReadOnlyRollbacks()
                .afterRollback(
                        new TransactionExecution() {
                            @Override
                            public boolean isReadOnly() {
                                return true;
                            }
                        },
                        null);
        ReadOnlyRollbacks.mark(failure);
        ReadOnlyRollbacks.reset();

        assertThat(DatabaseOutage.isCauseOf(failure)).isFalse();
    }
}
