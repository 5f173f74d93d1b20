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

/** Configures and starts servers, and keeps them running until the process is signalled. */
final class ServerRun {
    /** The exit code of a failed startup. The shell sees 255, as with Apache RocketMQ. */
    static final int FAILED = -1;

    /** The exit code of an invalid option, as in Apache RocketMQ. */
    static final int BAD_OPTION = 1;

    private final PrintWriter out;
    private final PrintWriter err;
    private final IntConsumer exit;

    /**
     * Creates a runner that prints to the given streams.
     *
     * @param exit ends the process with a code, from the thread that stops the servers
     */
    ServerRun(PrintWriter out, PrintWriter err, IntConsumer exit) {
        this.out = out;
        this.err = err;
        this.exit = exit;
    }

    /** Reads a configuration. */
    @FunctionalInterface
    interface ConfigLoader<C> {
        C read() throws InvalidConfig;
    }

    /** Starts a server. */
    @FunctionalInterface
    interface Starter<S> {
        S start() throws IOException;
    }

    /** The system properties as a map for the configuration readers. */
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

    /** Reads the settings of a server. If they are invalid, prints the error and returns null. */
    <C> @Nullable C configure(String server, ConfigLoader<C> loader) {
        try {
            return loader.read();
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

    /** Starts a server. If that fails, prints the error and returns null. */
    <S> @Nullable S start(String server, Starter<S> starter) {
        try {
            return starter.start();
        } catch (IOException failure) {
            fail(server, failure);
            return null;
        }
    }

    /**
     * Stops the servers when the process is signalled. Call it before reporting that they are ready, because a script
     * may send the signal as soon as it has read that.
     *
     * @param stop returns the process's exit code; 0 for that of the signal
     */
    void stopOnSignal(IntSupplier stop) throws InterruptedException {
        Runnable hook = () -> {
            int code = stop.getAsInt();
            if (code != 0) {
                out.flush();
                err.flush();
                exit.accept(code);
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
