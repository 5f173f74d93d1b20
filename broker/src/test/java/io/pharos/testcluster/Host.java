package io.pharos.testcluster;

import io.pharos.base.Clock;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The machine of one server. */
public interface Host {
    String ip();

    /** A port for one purpose. It is requested once, and kept over restarts. The server may also bind its neighbors. */
    int port(int defaultPort);

    /** The server's data directory. It need not exist. */
    Path directory();

    Clock clock();

    /** Starts a server as a process of this machine. */
    <T extends AutoCloseable> T start(Callable<T> server) throws Exception;

    /** Stops a server that {@link #start} has returned, gracefully. */
    void stop(AutoCloseable server) throws Exception;
}
