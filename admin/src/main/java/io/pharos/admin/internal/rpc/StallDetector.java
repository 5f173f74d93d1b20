package io.pharos.admin.internal.rpc;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tells a frozen server from a slow request. When a response is late, the server gets a cheap probe. If it responds to
 * the probe, the request keeps its whole timeout. Otherwise requests to it fail until the probe ends. Thread-safe.
 */
final class StallDetector {
    private final Duration probeTimeout;
    private final Clock clock;
    private final Function<String, CompletableFuture<?>> sendProbe;

    /** Only outstanding probes, at most one for each server. */
    private final Map<String, Probe> probes = new ConcurrentHashMap<>();

    private record Probe(long deadlineNanos, CompletableFuture<Boolean> responded) {}

    StallDetector(Duration probeTimeout, Clock clock, Function<String, CompletableFuture<?>> sendProbe) {
        this.probeTimeout = probeTimeout;
        this.clock = clock;
        this.sendProbe = sendProbe;
    }

    <T> T call(String address, Supplier<CompletableFuture<T>> send) throws InterruptedException, ExecutionException {
        Probe outstanding = probes.get(address);
        if (outstanding != null && nanosLeft(outstanding) <= 0) {
            throw stalled();
        }
        CompletableFuture<T> response = send.get();
        if (!completes(response, probeTimeout.toNanos() / 4)) {
            Probe probe = probe(address);
            if (!completes(CompletableFuture.anyOf(response, probe.responded()), nanosLeft(probe))) {
                throw stalled();
            }
        }
        return response.get();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Only the end of the probe matters, not its result.
    private Probe probe(String address) {
        Probe fresh = new Probe(clock.monotonicNanos() + probeTimeout.toNanos(), new CompletableFuture<>());
        Probe outstanding = probes.putIfAbsent(address, fresh);
        if (outstanding != null) {
            return outstanding;
        }
        sendProbe.apply(address).whenComplete((response, failure) -> {
            probes.remove(address);
            if (failure == null) {
                fresh.responded().complete(true);
            }
        });
        return fresh;
    }

    private long nanosLeft(Probe probe) {
        return probe.deadlineNanos() - clock.monotonicNanos();
    }

    private static boolean completes(CompletableFuture<?> future, long nanos)
            throws InterruptedException, ExecutionException {
        try {
            future.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException late) {
            return false;
        }
    }

    private ExecutionException stalled() {
        return new ExecutionException(new TimeoutException("unresponsive for " + probeTimeout.toMillis() + " ms"));
    }
}
