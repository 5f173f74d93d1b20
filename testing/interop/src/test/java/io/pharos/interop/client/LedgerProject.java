package io.pharos.interop.client;

import io.pharos.interop.peer.OutsideProject;
import io.pharos.interop.peer.Shop;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** The application in {@code projects/ledger}, built outside the checkout. Tests use its JDBC drivers too. */
final class LedgerProject {
    final Path jar;

    private final List<Driver> drivers = new ArrayList<>();

    LedgerProject(Path directory, String bootRelease) throws IOException, InterruptedException {
        try (OutsideProject project = new OutsideProject(Path.of("src/test/resources/projects/ledger"), directory)) {
            project.edit(Shop.BOOT_3, bootRelease)
                    .build(
                            "package",
                            "-Dmybatis-spring.version=" + (bootRelease.equals(Shop.BOOT_3) ? "3.0.6" : "4.1.0"));
        }
        jar = directory.resolve("target/ledger.jar");
        List<URL> jars = new ArrayList<>();
        try (FileSystem archive = FileSystems.newFileSystem(jar);
                Stream<Path> libraries = Files.list(archive.getPath("BOOT-INF/lib"))) {
            for (Path library : libraries.toList()) {
                String name = library.getFileName().toString();
                if (name.startsWith("mysql-") || name.startsWith("postgresql-")) {
                    jars.add(
                            Files.copy(library, directory.resolve(name)).toUri().toURL());
                }
            }
        }
        ClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        ServiceLoader.load(Driver.class, loader).forEach(drivers::add);
    }

    Connection connect(String url) throws SQLException {
        for (Driver driver : drivers) {
            if (driver.acceptsURL(url)) {
                return driver.connect(url, new Properties());
            }
        }
        throw new SQLException("the application has no driver for " + url);
    }

    /** It can only connect. */
    DataSource dataSource(String url) {
        return (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, arguments) -> connect(url));
    }

    /** Runs statements on a new connection, and returns the first column of the last one's rows. */
    List<String> sql(String url, String... statements) throws SQLException {
        try (Connection connection = connect(url)) {
            return sql(connection, statements);
        }
    }

    static List<String> sql(Connection connection, String... statements) throws SQLException {
        List<String> values = new ArrayList<>();
        for (String text : statements) {
            values.clear();
            try (Statement statement = connection.createStatement()) {
                if (statement.execute(text)) {
                    ResultSet rows = statement.getResultSet();
                    while (rows.next()) {
                        values.add(rows.getString(1));
                    }
                }
            }
        }
        return values;
    }
}
