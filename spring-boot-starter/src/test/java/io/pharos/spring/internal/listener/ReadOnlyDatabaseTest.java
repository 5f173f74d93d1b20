package io.pharos.spring.internal.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.UncategorizedSQLException;

class ReadOnlyDatabaseTest {
    @ParameterizedTest
    @CsvSource({
        "true, 1290, The MySQL server is running with the --super-read-only option",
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
}
