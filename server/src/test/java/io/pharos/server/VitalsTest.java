package io.pharos.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.server.http.Check;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VitalsTest {
    private static final Check READY = () -> Check.Verdict.good("ready");

    private final Vitals vitals = new Vitals();

    @Test
    void startingServerIsHealthyAndNotReady() {
        assertThat(vitals.health().good()).isTrue();
        assertThat(vitals.readiness())
                .isEqualTo(Check.Verdict.bad("starting: loading files, requests are not served yet"));
    }

    @Test
    void healthNamesTheStuckThread() {
        vitals.serving(
                READY,
                List.of(
                        pulse("one", CompletableFuture.completedFuture(true)),
                        pulse("the writer", new CompletableFuture<>())));

        assertThat(vitals.health()).isEqualTo(Check.Verdict.bad("the writer did not respond within 1 ms"));
        assertThat(vitals.readiness()).isEqualTo(Check.Verdict.good("ready"));
    }

    @Test
    void stoppingServerIsHealthyAndNotReady() {
        vitals.serving(READY, List.of(pulse("the writer", new CompletableFuture<>())));
        vitals.stopping();

        assertThat(vitals.health().good()).isTrue();
        assertThat(vitals.readiness())
                .isEqualTo(Check.Verdict.bad("stopping: finishing accepted requests, new ones are rejected"));
    }

    private static Pulse pulse(String name, CompletableFuture<Boolean> response) {
        return new Pulse(name, () -> response, Duration.ofMillis(1));
    }
}
