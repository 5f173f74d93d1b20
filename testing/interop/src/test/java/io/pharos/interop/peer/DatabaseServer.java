package io.pharos.interop.peer;

import java.io.IOException;

/** A database server on the loopback address, in a temporary directory. */
public interface DatabaseServer extends AutoCloseable {
    int port();

    /** The JDBC URL of a database, with the administrator's account and without TLS. The port may be that of a relay. */
    String url(int port, String database);

    /** A database that always exists. */
    String systemDatabase();

    /** Kills all its processes, starts it again, and waits until it has recovered. */
    void killAndRestart() throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
