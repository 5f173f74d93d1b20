package io.pharos.broker.state.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.request.RelayedConnection;
import io.pharos.remoting.Connection;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private final ManualClock clock = new ManualClock();
    private final LoginThrottle throttle = new LoginThrottle(clock);

    private static Connection from(String peer) {
        return new RelayedConnection(null, peer, Set.of(), true);
    }

    private int guess(IntFunction<String> peers) {
        int guesses = 0;
        for (; !throttle.isBlocked(from(peers.apply(guesses)), "user"); guesses++) {
            throttle.failed(from(peers.apply(guesses)), "user");
        }
        return guesses;
    }

    @Test
    void connectionGetsTenGuessesAndThenOneASecond() {
        assertThat(guess(attempt -> "10.0.0.1:1")).isEqualTo(10);
        clock.advance(Duration.ofSeconds(3));
        assertThat(guess(attempt -> "10.0.0.1:1")).isEqualTo(3);
    }

    @Test
    void newConnectionsOfOneHostShareALimit() {
        assertThat(guess(attempt -> "10.0.0.1:" + attempt)).isEqualTo(100);
        assertThat(throttle.isBlocked(from("10.0.0.2:1"), "user")).isFalse();
        assertThat(throttle.isBlocked(from("10.0.0.1:1"), "other")).isFalse();
        clock.advance(Duration.ofSeconds(1));
        assertThat(guess(attempt -> "10.0.0.1:" + (1_000 + attempt))).isEqualTo(10);
    }
}
