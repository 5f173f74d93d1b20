package io.pharos.bench.process;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The ports, files and time of the machine that a benchmark runs on. */
public final class Machine {
    public static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int FIRST_PORT = 20_000;
    private static final int LAST_PORT = 32_000;
    private static final int PORT_TRIES = 100;

    private Machine() {}

    /**
     * Returns a free port whose port minus two is free too, because an Apache RocketMQ broker also binds that. The port
     * is outside the ephemeral range, where a client that connects before the server listens may connect to itself.
     */
    public static int freePort() throws IOException {
        for (int tries = 0; tries < PORT_TRIES; tries++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
            if (isFree(port) && isFree(port - 2)) {
                return port;
            }
        }
        throw new IOException("no free port from " + FIRST_PORT + " to " + LAST_PORT);
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (BindException taken) {
            return false;
        }
    }

    /** Waits; the only place where the benchmark sleeps. */
    public static void pause(Duration time) throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    public static void deleteTree(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    public static void requireInTime(long startNanos, String problem) throws IOException {
        if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
            throw new IOException(problem);
        }
    }

    /**
     * Uses and frees memory, which the kernel then hands out first. A hypervisor may take back free memory, and the first use
     * of such a page costs several times as much as all work for the messages in it.
     */
    public static void touchFreeMemory(int mebibytes) throws IOException {
        Processes.run("dd", "if=/dev/zero", "of=/dev/null", "bs=" + mebibytes + "M", "count=1", "iflag=fullblock");
    }

    /** Flushes a directory's files, and drops them from the page cache. */
    public static void evict(Path directory) throws IOException {
        Processes.run("sync", "-f", directory.toString());
        Processes.run(
                "find",
                directory.toString(),
                "-ignore_readdir_race",
                "-type",
                "f",
                "-size",
                "+0",
                "-exec",
                "dd",
                "if={}",
                "iflag=nocache",
                "count=0",
                "status=none",
                ";");
    }
}
