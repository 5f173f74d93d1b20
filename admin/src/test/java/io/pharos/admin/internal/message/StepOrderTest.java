package io.pharos.admin.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.message.MessageTrace.Step;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepOrderTest {
    private static Step step(long millis, String event, String broker) {
        return new Step(millis < 0 ? null : Instant.ofEpochMilli(millis), event, null, broker, "", null);
    }

    @Test
    void sourcesOfOneMillisecondFollowTheLifeOfAMessage() {
        Step dead = step(5, "dead", "a");
        Step state = step(-1, "dead", "a");
        Step sent = step(5, "sent", "b");
        Step stored = step(5, "stored", "b");
        Step received = step(5, "reported", "a");

        assertThat(StepOrder.sort(List.of(dead, state, sent, stored, received)))
                .containsExactly(sent, stored, received, dead, state);
    }

    @Test
    void stepsOfOneBrokerKeepTheOrderOfItsLog() {
        List<Step> steps = List.of(
                step(5, "stored", "a"),
                step(5, "retried", "a"),
                step(5, "stored", "a"),
                step(5, "dead", "a"),
                step(-1, "dead", "a"),
                step(-1, "pending", "a"));

        assertThat(StepOrder.sort(steps)).isEqualTo(steps);
    }
}
