package io.pharos.interop.replica;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Month;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Places orders at the application {@code Checkout} without a pause. Some take seconds, and every fifth is declined. */
final class Customers implements AutoCloseable {
    private static final List<Integer> WORK_MILLIS = List.of(200, 3_000, 8_000);

    private final HttpClient http = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final Set<String> placed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger slowConfirmed = new AtomicInteger();
    private final String url;
    private final CompletableFuture<Void> ended;
    private volatile boolean halted;

    /** Starts when the application responds. */
    Customers(int port) {
        url = "http://127.0.0.1:" + port + "/orders";
        Inspector.eventually("the web service").untilAsserted(this::committed);
        ended = CompletableFuture.allOf(WORK_MILLIS.stream()
                .map(millis -> CompletableFuture.runAsync(() -> placeOrders(millis), threads))
                .toArray(CompletableFuture[]::new));
    }

    private void placeOrders(int workMillis) {
        while (!halted) {
            int number = numbers.incrementAndGet();
            Month month = Month.of(number % 12 + 1);
            String json = """
                    {"sender": "c%d", "delivery_month": "%s", "placed_at": "2026-03-04T05:06:07.000000008Z",
                     "address": {"street_name": "Harbor Road", "number": %d}}""".formatted(number, month, number);
            String printed =
                    "Order[sender=c%d, deliveryMonth=%s, placedAt=2026-03-04T05:06:07.000000008Z, address=Harbor Road %d]"
                            .formatted(number, month, number);
            if (number % 5 != 0) {
                placed.add(printed);
            }
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create(url + "?workMillis=" + workMillis + "&declined=" + (number % 5 == 0)))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(json))
                    .build();
            if (http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                            .join()
                            .statusCode()
                    == 200) {
                confirmed.add(printed);
                slowConfirmed.addAndGet(workMillis > 1_000 ? 1 : 0);
            }
        }
    }

    /** Waits for further confirmed orders, and for one among them that took longer than a transaction check waits. */
    void awaitProgress() {
        int all = confirmed.size();
        int slow = slowConfirmed.get();
        Inspector.eventually("confirmed orders")
                .until(() -> confirmed.size() >= all + 10 && slowConfirmed.get() > slow);
    }

    /** Waits for the running requests. */
    void halt() {
        halted = true;
        ended.join();
    }

    /** The orders that were not declined, as the applications print them. */
    Set<String> placed() {
        return placed;
    }

    /** Those with the response 200. */
    Set<String> confirmed() {
        return confirmed;
    }

    /** Those in the application's database. */
    Set<String> committed() throws IOException, InterruptedException {
        String body = http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        return body.lines().collect(Collectors.toSet());
    }

    @Override
    public void close() {
        halted = true;
        threads.shutdownNow();
    }
}
