package io.pharos.broker.admin.catalog;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends the requests of the exchange in parallel, and waits for them. A stop ends the waiting. */
final class Calls {
    /** How long a server that denies a request, or does not know it, is left alone. Frequent denials would raise an alert. */
    static final Duration PAUSE = Duration.ofMinutes(3);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Once a name server has responded, a hung one delays a lookup only by this. */
    private static final Duration GRACE = Duration.ofMillis(300);

    private final CatalogSources sources;

    /** When a name server has denied a kind of request, by its address and the request code. */
    private final Map<String, Long> deniedNanos = new ConcurrentHashMap<>();

    private volatile boolean isStopped;
    private volatile CompletableFuture<?> awaited = CompletableFuture.completedFuture(null);

    Calls(CatalogSources sources) {
        this.sources = sources;
    }

    void stop() {
        isStopped = true;
        awaited.cancel(false);
    }

    boolean isStopped() {
        return isStopped;
    }

    /** The responses that have arrived in time, by address. */
    Map<String, Command> toBrokers(Collection<String> addresses, Function<String, Request> request) {
        return call(addresses, request, TIMEOUT);
    }

    /** The bodies of the successful responses. */
    Stream<ByteBuffer> toNameServers(Request request) {
        long now = sources.context().clock().monotonicNanos();
        String kind = " " + request.spec().code();
        deniedNanos.values().removeIf(denied -> now - denied > PAUSE.toNanos());
        Map<String, Command> responses = call(
                sources.nameServers().forLookups().stream()
                        .filter(address -> !deniedNanos.containsKey(address + kind))
                        .toList(),
                address -> request,
                GRACE);
        responses.forEach((address, response) -> {
            if (response.code() == ResponseCode.NO_PERMISSION
                    || response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                deniedNanos.put(address + kind, now);
            }
        });
        return responses.values().stream()
                .filter(response -> response.code() == ResponseCode.SUCCESS)
                .map(Command::body);
    }

    private Map<String, Command> call(
            Collection<String> addresses, Function<String, Request> request, Duration afterFirst) {
        Map<String, Command> responses = new ConcurrentHashMap<>();
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        CompletableFuture<Void> all = CompletableFuture.allOf(addresses.stream()
                .filter(address -> !isStopped)
                .map(address -> sources.cluster()
                        .callAsBroker(address, request.apply(address), TIMEOUT)
                        .thenAccept(response -> {
                            responses.put(address, response.withOwnBody());
                            first.complete(true);
                        }))
                .toArray(CompletableFuture<?>[]::new));
        if (await(CompletableFuture.anyOf(first, all), TIMEOUT)) {
            await(all, afterFirst);
        }
        return new TreeMap<>(responses);
    }

    /** Returns whether the future has succeeded in time. */
    boolean await(CompletableFuture<?> future, Duration timeout) {
        awaited = future.copy();
        try {
            awaited.get(isStopped ? 0 : timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException | CancellationException failure) {
            return false;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
