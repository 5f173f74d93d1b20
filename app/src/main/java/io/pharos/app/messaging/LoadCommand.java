package io.pharos.app.messaging;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options, pacing and report that the two {@code perf} commands share. */
abstract class LoadCommand extends MessagingCommand {
    private static final double NANOS_PER_SECOND = 1e9;

    @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "The topic to use.")
    private String topic = "";

    @Option(names = "--seconds", paramLabel = "N", description = "Length of the run. Default: 10.")
    private int seconds = 10;

    @Option(names = "--size", paramLabel = "BYTES", description = "Size of produced bodies. Default: 1024.")
    int size = 1024;

    @Option(names = "--rate", paramLabel = "R", description = "Messages per second. Default: as fast as possible.")
    int rate;

    final Clock clock = Clock.system();
    private final Histogram latencyMicros = new Histogram(3);
    private long startNanos;
    private long messages;
    private long bytes;
    private long failed;

    private record Latency(double p50, double p90, double p99, double p999, double max) {}

    private record Report(
            long messages,
            long failed,
            double seconds,
            double messagesPerSecond,
            double mebibytesPerSecond,
            @Nullable Latency latencyMillis,
            @Nullable Storage storage) {}

    /** How the brokers store the topic's newest messages. */
    private record Storage(boolean batched, long bytesPerMessage, double compression) {}

    /** Connects, calls {@link #begin}, and generates the load. */
    abstract void load(PharosClient client) throws IOException, InterruptedException;

    /** Whether a batch may have had the same body twice, so that it compressed better than real messages would. */
    boolean hasRepeatedBodies() {
        return false;
    }

    @Override
    final String topic() {
        return topic;
    }

    @Override
    final int run(PharosClient client) throws IOException, InterruptedException {
        if (seconds < 1 || rate < 0 || size < 1 || size > 4 << 20) {
            throw usage("--seconds must be 1 or more, --rate 0 or more, and --size from 1 to 4194304");
        }
        load(client);
        return report();
    }

    final void begin() {
        startNanos = clock.monotonicNanos();
    }

    final long remainingNanos() {
        return startNanos + TimeUnit.SECONDS.toNanos(seconds) - clock.monotonicNanos();
    }

    /** Waits for a message's turn and returns when it was due, so that a stall counts for each message that it delays. */
    final long awaitTurn(long index) {
        long now = clock.monotonicNanos();
        long due = rate == 0 ? now : startNanos + (long) (index * NANOS_PER_SECOND / rate);
        while (due - now > 0) {
            LockSupport.parkNanos(due - now);
            now = clock.monotonicNanos();
        }
        return due;
    }

    /** Counts a message without recording its latency. */
    final synchronized void count(int bodyBytes) {
        messages++;
        bytes += bodyBytes;
    }

    final synchronized void succeeded(int bodyBytes, long latencyNanos) {
        count(bodyBytes);
        latencyMicros.recordValue(Math.max(0, latencyNanos / 1000));
    }

    final synchronized void failed(Throwable failure) {
        if (failed++ == 0) {
            output().notice("first failure: " + failure.getMessage());
        }
    }

    private synchronized int report() {
        double elapsed = (clock.monotonicNanos() - startNanos) / NANOS_PER_SECOND;
        Latency latency = latencyMicros.getTotalCount() == 0
                ? null
                : new Latency(millis(50), millis(90), millis(99), millis(99.9), millis(100));
        Report report = new Report(
                messages, failed, elapsed, messages / elapsed, bytes / elapsed / (1 << 20), latency, reportedStorage());
        if (output().isJson()) {
            output().json(report);
        } else {
            output().line(String.format(
                    Locale.ROOT,
                    "%,d messages in %.1f s: %,.0f/s, %.1f MiB/s, %,d failed",
                    messages,
                    elapsed,
                    report.messagesPerSecond(),
                    report.mebibytesPerSecond(),
                    failed));
            if (latency != null) {
                output().line(String.format(
                        Locale.ROOT,
                        "latency in ms: p50 %.2f, p90 %.2f, p99 %.2f, p99.9 %.2f, max %.2f",
                        latency.p50(),
                        latency.p90(),
                        latency.p99(),
                        latency.p999(),
                        latency.max()));
            }
            Storage storage = report.storage();
            if (storage != null && storage.batched()) {
                output().line(String.format(
                        Locale.ROOT,
                        "batch topic: %,d bytes stored per message, %.1f times fewer than on an ordinary topic",
                        storage.bytesPerMessage(),
                        storage.compression()));
            }
        }
        return failed == 0 ? DONE : FAILED;
    }

    private @Nullable Storage reportedStorage() {
        Storage storage = storage();
        if (storage != null && storage.batched() && hasRepeatedBodies()) {
            output().notice("compression not measured: the lines of --file were repeated within a batch, which"
                    + " inflates it; use a file of at least 256 KiB");
            return null;
        }
        return storage;
    }

    /** Null if no broker reports it, for example to a user who may only send. */
    private @Nullable Storage storage() {
        List<StorageStatus.Topic> shares;
        try {
            shares = new StorageAdmin(admin())
                    .status(Scope.ALL, topic, 1).value().stream()
                            .flatMap(broker -> broker.storage().topics().stream())
                            .toList();
        } catch (AdminException unavailable) {
            return null;
        }
        long stored = shares.stream().mapToLong(StorageStatus.Topic::localBytes).sum();
        long unpacked =
                shares.stream().mapToLong(StorageStatus.Topic::unpackedBytes).sum();
        long local = shares.stream()
                .mapToLong(share -> share.messages() - share.tierOnlyMessages())
                .sum();
        return stored == 0 || local <= 0
                ? null
                : new Storage(
                        shares.stream().anyMatch(StorageStatus.Topic::batched),
                        stored / local,
                        unpacked / (double) stored);
    }

    private double millis(double percentile) {
        return latencyMicros.getValueAtPercentile(percentile) / 1000.0;
    }
}
