package io.pharos.app;

import io.pharos.server.config.InvalidConfig;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Starts servers from this process's surroundings and keeps them running until the process is told to stop. */
final class ServerRun {
    /** Exit code of a start that failed; seen as 255, as the original's. */
    static final int FAILED = -1;

    /** Exit code of a bad option, as the original's. */
    static final int BAD_OPTION = 1;

    private final PrintWriter out;
    private final PrintWriter err;
    private final IntConsumer end;

    /**
     * Creates it.
     *
     * @param end ends the process with a code, from the thread that stops the servers
     */
    ServerRun(PrintWriter out, PrintWriter err, IntConsumer end) {
        this.out = out;
        this.err = err;
        this.end = end;
    }

    /** Reads a configuration. */
    @FunctionalInterface
    interface Reading<C> {
        C read() throws InvalidConfig;
    }

    /** Starts a server. */
    @FunctionalInterface
    interface Starting<S> {
        S start() throws IOException;
    }

    /** The system properties, as configurations take them. */
    static Map<String, String> properties() {
        Map<String, String> properties = new HashMap<>();
        System.getProperties().stringPropertyNames().forEach(name -> {
            String value = System.getProperty(name);
            if (value != null) {
                properties.put(name, value);
            }
        });
        return properties;
    }

    /** Reads all settings of a server; null when they are not valid, which has been told. */
    <C> @Nullable C configure(String server, Reading<C> reading) {
        try {
            return reading.read();
        } catch (InvalidConfig invalid) {
            fail(server, invalid);
            return null;
        }
    }

    /** Prints the settings to standard output and their warnings to standard error. */
    void print(Settings config) {
        config.remarks().forEach(remark -> err.println("pharos: warning: " + remark));
        out.print(config.printed());
        out.flush();
    }

    /** Starts a server; null when that failed, which has been told. */
    <S> @Nullable S start(String server, Starting<S> starting) {
        try {
            return starting.start();
        } catch (IOException failure) {
            fail(server, failure);
            return null;
        }
    }

    /**
     * Stops the servers when the process is told to stop. Call it before reporting that they are ready, because a script may send the
     * signal as soon as it has read that.
     *
     * @param stop returns the process's exit code; 0 for that of the signal
     */
    void stopOnSignal(IntSupplier stop) throws InterruptedException {
        Runnable hook = () -> {
            int code = stop.getAsInt();
            if (code != 0) {
                out.flush();
                err.flush();
                end.accept(code);
            }
        };
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(hook, "stop"));
        } catch (IllegalStateException signalledDuringStartup) {
            awaitExit();
        }
    }

    /** Blocks until the process ends. */
    int awaitExit() throws InterruptedException {
        new CountDownLatch(1).await();
        return 0;
    }

    private void fail(String server, Exception failure) {
        err.println("pharos: " + server + " not started: "
                + String.valueOf(failure.getMessage()).replace('\n', ' '));
    }
}
