package io.pharos.bench.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A sample of a process's CPU time, read from {@code /proc/<pid>/task/<tid>/schedstat}, whose first number is the
 * nanoseconds that the thread has run. A thread that ended between two samples is not counted.
 */
public final class ProcessCost {
    private static final int SECTORS_WRITTEN = 6;
    private static final int SECTOR = 512;

    private final Map<Long, ThreadCost> threads;

    private ProcessCost(Map<Long, ThreadCost> threads) {
        this.threads = threads;
    }

    /** CPU time in nanoseconds. {@code workNanos} includes garbage collection and excludes the compiler threads. */
    public record Spent(long workNanos, long compilerNanos, long collectorNanos) {}

    private record ThreadCost(String name, long nanos) {
        boolean compiles() {
            return name.startsWith("C1 Compiler") || name.startsWith("C2 Compiler");
        }

        boolean collects() {
            return name.startsWith("GC Thread") || name.startsWith("G1 ") || name.equals("VM Thread");
        }
    }

    public static ProcessCost of(long pid) {
        Map<Long, ThreadCost> threads = new HashMap<>();
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path task : tasks) {
                ThreadCost cost = thread(task);
                threads.put(Long.parseLong(String.valueOf(task.getFileName())), cost);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the accounting of process " + pid, e);
        }
        return new ProcessCost(threads);
    }

    private static ThreadCost thread(Path task) throws IOException {
        try {
            String name = Files.readString(task.resolve("comm")).trim();
            String stat = Files.readString(task.resolve("schedstat"));
            return new ThreadCost(name, Long.parseLong(stat.substring(0, stat.indexOf(' '))));
        } catch (IOException failure) {
            // A thread that ends between the open and the read gives "No such process".
            if (Files.exists(task)) {
                throw failure;
            }
            return new ThreadCost("ended", 0);
        }
    }

    /** The CPU time between {@code before} and this sample. */
    public Spent since(ProcessCost before) {
        long work = 0;
        long compiler = 0;
        long collector = 0;
        for (Map.Entry<Long, ThreadCost> entry : threads.entrySet()) {
            ThreadCost now = entry.getValue();
            ThreadCost then = before.threads.get(entry.getKey());
            long spent = Math.max(0, now.nanos - (then == null ? 0 : then.nanos));
            if (now.compiles()) {
                compiler += spent;
            } else {
                work += spent;
                collector += now.collects() ? spent : 0;
            }
        }
        return new Spent(work, compiler, collector);
    }

    /** The CPU time since the process started, including the compiler. */
    public long totalNanos() {
        return threads.values().stream().mapToLong(ThreadCost::nanos).sum();
    }

    /** Resident memory in KiB. */
    public static long residentKib(long pid) {
        return number(pid, "status", "VmRSS:");
    }

    /** The bytes of pages that the process has dirtied, counted each time. All of them are eventually written. */
    public static long dirtiedBytes(long pid) {
        return number(pid, "io", "write_bytes:");
    }

    /** Bytes that the process has caused to be read from a disk. */
    public static long readBytes(long pid) {
        return number(pid, "io", "read_bytes:");
    }

    /** The bytes written to the disk that holds a file, by all processes. */
    public static long diskBytes(Path file) {
        try {
            long device = ((Number) Files.getAttribute(file, "unix:dev")).longValue();
            long major = (device >>> 8) & 0xfff;
            long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
            String stat = Files.readString(Path.of("/sys/dev/block", major + ":" + minor, "stat"));
            return Long.parseLong(stat.trim().split("\\s+", -1)[SECTORS_WRITTEN]) * SECTOR;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the accounting of the disk of " + file, e);
        }
    }

    private static long number(long pid, String file, String name) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), file))) {
                if (line.startsWith(name)) {
                    return Long.parseLong(line.replaceAll("\\D", ""));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + " of process " + pid, e);
        }
        throw new IllegalStateException("no " + name + " for process " + pid);
    }
}
