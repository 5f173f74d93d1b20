package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.replica.History.Kind;
import io.pharos.interop.replica.Inspector.Position;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** What was acknowledged to the senders of a {@link History} and read by its consumer. Thread-safe. */
final class Promises {
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> sentOnce = ConcurrentHashMap.newKeySet();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    /** From receipts and deliveries. */
    private final Map<Position, String> seen = new ConcurrentHashMap<>();

    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** A send with a retry could have stored a second copy. */
    void acknowledge(String body, boolean withoutRetry) {
        acknowledged.add(body);
        if (withoutRetry) {
            sentOnce.add(body);
        }
    }

    int acknowledged() {
        return acknowledged.size();
    }

    void see(Position position, String body) {
        String earlier = seen.putIfAbsent(position, body);
        if (earlier != null && !earlier.equals(body)) {
            violations.add(position + " held " + earlier + " and then " + body);
        }
    }

    void consume(Position position, String body, long nowMillis) {
        if (nowMillis < Long.parseLong(body.split(" ", -1)[2])) {
            violations.add(body + " was delivered early");
        }
        see(position, body);
        consumed.add(body);
    }

    void assertAllConsumed() {
        assertThat(missingIn(consumed)).as("acknowledged and not consumed").isEmpty();
    }

    private List<String> missingIn(Set<String> bodies) {
        return acknowledged.stream()
                .filter(body -> !bodies.contains(body))
                .limit(20)
                .toList();
    }

    /** Checks the messages of one replica against everything that was acknowledged or read. */
    void check(Map<Position, String> stored) {
        assertThat(violations).isEmpty();
        Map<String, Long> copies =
                stored.values().stream().collect(Collectors.groupingBy(body -> body, Collectors.counting()));
        assertThat(missingIn(copies.keySet())).as("acknowledged and lost").isEmpty();
        assertThat(seen.entrySet().stream()
                        .filter(entry -> !entry.getValue().equals(stored.get(entry.getKey())))
                        .limit(20))
                .as("read or acknowledged at a position that no longer holds it")
                .isEmpty();
        assertThat(copies.keySet()).noneMatch(body -> body.startsWith(Kind.ROLLED_BACK.name()));
        assertThat(sentOnce.stream().filter(body -> copies.get(body) > 1).toList())
                .as("sent once and delivered twice")
                .isEmpty();
        assertThat(stored.entrySet().stream()
                        .filter(entry -> entry.getValue().startsWith(Kind.ORDERED.name()))
                        .sorted(Comparator.comparingLong(entry -> entry.getKey().offset()))
                        .map(Map.Entry::getValue)
                        .filter(acknowledged::contains)
                        .map(body -> Long.parseLong(body.split(" ", -1)[1]))
                        .distinct()
                        .toList())
                .as("first copies of ordered messages")
                .isSorted();
    }
}
