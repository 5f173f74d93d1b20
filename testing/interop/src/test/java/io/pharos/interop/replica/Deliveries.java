package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The bodies that a consumer must receive, must not receive, and has received. Thread-safe. */
final class Deliveries {
    private final Set<String> expected = ConcurrentHashMap.newKeySet();
    private final Set<String> forbidden = ConcurrentHashMap.newKeySet();
    private final Set<String> received = ConcurrentHashMap.newKeySet();

    void expect(String body) {
        expected.add(body);
    }

    void forbid(String body) {
        forbidden.add(body);
    }

    void receive(String body) {
        received.add(body);
    }

    void check() {
        assertThat(forbidden.stream().filter(received::contains).limit(20))
                .as("delivered although it must not be")
                .isEmpty();
        assertThat(expected.stream().filter(body -> !received.contains(body)).limit(20))
                .as("acknowledged and not delivered")
                .isEmpty();
    }
}
