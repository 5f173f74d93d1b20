package io.pharos.client.producer;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and verifies the table of a {@link JdbcTransactionChecker}, whose name may start with a schema. */
record TransactionTableSchema(String table) {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionTableSchema.class);

    /** The connection must be in auto-commit mode. */
    void complete(Connection connection) throws SQLException {
        if (!exists(connection)) {
            create(connection);
        }
        if (hasIndex(connection)) {
            return;
        }
        String reason = "the table has rows, and building the index could block its transactions";
        try {
            if (isEmpty(connection)) {
                execute(connection, createIndex());
                return;
            }
        } catch (SQLException failure) {
            reason = String.valueOf(failure.getMessage());
        }
        // Another instance may have been faster.
        if (!hasIndex(connection)) {
            LOG.warn(
                    "transaction table lacks its index, so each cleanup reads all rows remedy=[{}] reason=[{}]",
                    createIndex(),
                    reason);
        }
    }

    private void create(Connection connection) throws SQLException {
        String create = "CREATE TABLE " + table
                + " (message_id VARCHAR(255) PRIMARY KEY, outcome CHAR(1) NOT NULL, created_millis NUMERIC(19) NOT NULL)";
        try {
            execute(connection, create);
        } catch (SQLException failure) {
            if (!exists(connection)) {
                throw new SQLException(
                        "the transaction table cannot be read or created: " + failure.getMessage() + "; run " + create
                                + "; " + createIndex(),
                        failure.getSQLState(),
                        failure);
            }
        }
    }

    private String createIndex() {
        return "CREATE INDEX " + simpleName() + "_age ON " + table + " (created_millis)";
    }

    private String simpleName() {
        return table.substring(table.indexOf('.') + 1);
    }

    private boolean exists(Connection connection) {
        try {
            execute(connection, "SELECT message_id, outcome, created_millis FROM " + table + " WHERE 1 = 0");
            return true;
        } catch (SQLException missing) {
            return false;
        }
    }

    private boolean isEmpty(Connection connection) throws SQLException {
        try (Statement select = connection.createStatement()) {
            select.setMaxRows(1);
            try (ResultSet rows = select.executeQuery("SELECT message_id FROM " + table)) {
                return !rows.next();
            }
        }
    }

    private boolean hasIndex(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String prefix = table.contains(".") ? stored(database, table.substring(0, table.indexOf('.'))) : null;
        // In MySQL, the prefix is a catalog.
        boolean hasSchemas = database.supportsSchemasInTableDefinitions();
        String catalog = hasSchemas || prefix == null ? connection.getCatalog() : prefix;
        String schema = hasSchemas && prefix != null ? prefix : connection.getSchema();
        try (ResultSet columns = database.getIndexInfo(catalog, schema, stored(database, simpleName()), false, true)) {
            while (columns.next()) {
                if (columns.getInt("ORDINAL_POSITION") == 1
                        && "created_millis".equalsIgnoreCase(columns.getString("COLUMN_NAME"))) {
                    return true;
                }
            }
            return false;
        } catch (SQLException unsupported) {
            LOG.debug("indexes of the transaction table not listed", unsupported);
            return false;
        }
    }

    private static String stored(DatabaseMetaData database, String name) throws SQLException {
        if (database.storesUpperCaseIdentifiers()) {
            return name.toUpperCase(Locale.ROOT);
        }
        return database.storesLowerCaseIdentifiers() ? name.toLowerCase(Locale.ROOT) : name;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
