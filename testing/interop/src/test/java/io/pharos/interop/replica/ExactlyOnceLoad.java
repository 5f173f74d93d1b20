package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.message.Message;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.extension.Deduplication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * A topic with a deduplication window. The producer repeats uncertain sends by itself, and the application repeats earlier
 * idempotency keys. Every acknowledged message is stored exactly once.
 */
final class ExactlyOnceLoad extends SteppedLoad {
    private static final String TOPIC = "once";
    private static final int BURST = 5;

    private final Clients clients;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Random random = new Random(1);

    /** The steps whose keys may be repeated, with their start times. */
    private final NavigableMap<Long, Long> repeatable = new ConcurrentSkipListMap<>();

    private final Duration maxRepeatAge;

    ExactlyOnceLoad(Clients clients) {
        super(Duration.ofMillis(50));
        this.clients = clients;
        // With a tier, a long window would keep the whole log on the local disks.
        Duration window = clients.cluster.bucket().isPresent() ? Duration.ofSeconds(80) : Duration.ofHours(24);
        maxRepeatAge = window.minus(Clients.SEND_TIMEOUT);
        clients.cluster.inspector.createTopic(TOPIC, Map.of(Deduplication.WINDOW_ATTRIBUTE, window.toSeconds() + "s"));
    }

    @Override
    void step(long number) {
        long now = System.nanoTime();
        repeatable.put(number, now);
        while (now - repeatable.firstEntry().getValue() > maxRepeatAge.toNanos()) {
            repeatable.pollFirstEntry();
        }
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            sends.add(send(number + "-plain-" + i, false));
        }
        sends.add(send(number + "-keyed", true));
        sends.add(send(random.nextLong(repeatable.firstKey(), number + 1) + "-keyed", true));
        CompletableFuture.allOf(sends.toArray(CompletableFuture<?>[]::new)).join();
    }

    private CompletableFuture<?> send(String body, boolean isKeyed) {
        Message message = Message.of(TOPIC, body);
        return clients.producer
                .sendAsync(isKeyed ? message.withIdempotencyKey(body) : message)
                .thenRun(() -> acknowledged.add(body));
    }

    @Override
    public void assertStored(Machine replica) {
        Map<String, Long> copies = clients.cluster.inspector.records(replica.address(), TOPIC).stream()
                .collect(Collectors.groupingBy(
                        record -> UTF_8.decode(record.body()).toString(), Collectors.counting()));
        assertThat(copies.entrySet()).as("stored twice").noneMatch(body -> body.getValue() > 1);
        assertThat(acknowledged).as("lost").allMatch(copies::containsKey);
    }

    @Override
    public void beforeRetention(Machine master) {
        assertStored(master);
        acknowledged.clear();
        repeatable.clear();
    }
}
