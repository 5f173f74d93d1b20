package io.pharos.spring.autoconfigure;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The table that a name means on a connection. It is comparable only within one application instance, because another may
 * reach the same server under another URL.
 */
record TableIdentity(String url, String table) {
    /** Fails if the connection has no such table. It reads no row. */
    static TableIdentity of(Connection connection, String name) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        // PostgreSQL's driver does not report the schema of a result's column.
        boolean isPostgres = "PostgreSQL".equals(database.getDatabaseProductName());
        String query = isPostgres
                ? "SELECT CAST(CAST('" + name + "' AS regclass) AS oid)"
                : "SELECT message_id FROM " + name + " WHERE 1 = 0";
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            ResultSetMetaData column = rows.getMetaData();
            return new TableIdentity(
                    String.valueOf(database.getURL()),
                    isPostgres && rows.next()
                            ? rows.getString(1)
                            : column.getCatalogName(1) + "." + column.getSchemaName(1));
        }
    }
}
