package io.pharos.bench.deferred;

import com.google.common.io.Closer;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Every broker has its default heap. */
@Command(name = "timers", description = "Timers with names, beside those without, and beside a sorted set in Valkey.")
public final class TimersBenchmark extends Benchmark {
    private static final int BODY_BYTES = 64;
    private static final int STEP = 8 * TimerStore.WINDOW;

    /** Lets the broker write its checkpoint and snapshots, so that a restart measures the timers and not the log. */
    private static final Duration SETTLE = Duration.ofSeconds(25);

    @Option(names = "--open", description = "for rates: the timers that are set between a timer and its cancellation")
    private int open = 100_000;

    @Option(names = "--pending", description = "for restart: the pending timers")
    private int pending = 10_000_000;

    @Option(names = "--valkey", description = "the program valkey-server, as a peer for rates")
    private @Nullable Path valkey;

    /** The numbers of a store's next timer, and of its oldest one. */
    private static final class Progress {
        long next;
        long oldest;
    }

    public TimersBenchmark() {
        super(12, "rates", "restart");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        if (workload.equals("restart")) {
            restart(runner, false);
            restart(runner, true);
            return;
        }
        List<TimerStore> stores = new ArrayList<>(List.of(opened.register(start(false)), opened.register(start(true))));
        if (valkey != null && !withoutPeers) {
            stores.add(opened.register(new ValkeyTimers(valkey.toAbsolutePath(), new byte[BODY_BYTES])));
            stores.add(opened.register(new ValkeyTimers(valkey.toAbsolutePath(), new byte[0])));
        }
        Map<TimerStore, Progress> progress = new HashMap<>();
        for (TimerStore store : stores) {
            store.set(0, open);
            progress.computeIfAbsent(store, first -> new Progress()).next = open;
        }
        runner.compare(
                "rates",
                stores,
                WarmUp.seconds(warmUp),
                (store, turn) -> setAndCancel(store, Objects.requireNonNull(progress.get(store)), turn.seconds()));
    }

    /** A set and a cancellation each count as one operation. */
    private static Map<String, Double> setAndCancel(TimerStore store, Progress at, int seconds) throws IOException {
        ProcessCost before = ProcessCost.of(store.pid());
        long start = System.nanoTime();
        long operations = 0;
        while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds)) {
            store.set(at.next, STEP);
            at.next += STEP;
            int cancelled = store.cancel(at.oldest, STEP);
            at.oldest += cancelled;
            operations += STEP + cancelled;
        }
        long nanos = System.nanoTime() - start;
        double cpuMicros = ProcessCost.of(store.pid()).since(before).workNanos() / 1e3;
        store.verify(at.next - at.oldest);
        return Map.of("operations/s", operations * 1e9 / nanos, "server CPU us/operation", cpuMicros / operations);
    }

    private void restart(Runner runner, boolean hasNames) throws IOException {
        try (BrokerTimers store = start(hasNames)) {
            long start = System.nanoTime();
            store.set(0, pending);
            runner.record(
                    "fill with " + pending, store, Map.of("operations/s", pending * 1e9 / (System.nanoTime() - start)));
            Machine.pause(SETTLE);
            runner.measure("restart with " + pending + " pending", store, WarmUp.NONE, turn -> store.restart(pending));
            store.verify(pending - store.cancel(pending / 2, Math.min(STEP, pending / 2)));
        }
    }

    private BrokerTimers start(boolean hasNames) throws IOException {
        return new BrokerTimers(
                Broker.start(Server.Kind.PHAROS, launcher(List.of()), false), hasNames, new byte[BODY_BYTES]);
    }
}
