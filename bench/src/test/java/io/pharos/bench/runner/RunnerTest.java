package io.pharos.bench.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.bench.results.Results;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

class RunnerTest {
    private final Results results = new Results();
    private final Runner runner = new Runner(results, 2, 3, new PrintStream(OutputStream.nullOutputStream()));
    private final StringJoiner events = new StringJoiner(" ");

    private record Logged(String label, StringJoiner events) implements Subject {
        @Override
        public void resume() {
            events.add("+" + label);
        }

        @Override
        public void suspend() {
            events.add("-" + label);
        }
    }

    @Test
    void subjectsRunAloneInTurnsAndTheWarmUpIsNotRecorded() throws IOException {
        List<Logged> subjects = List.of(new Logged("A", events), new Logged("B", events));

        runner.compare("w", subjects, WarmUp.seconds(9), (subject, turn) -> {
            events.add(turn.seconds() + "s");
            return Map.of("turn", (double) turn.index());
        });

        assertThat(events).hasToString("-A -B +A 9s -A +B 9s -B +A 3s -A +B 3s -B +A 3s -A +B 3s -B");
        assertThat(results.find("w", "B", "turn").orElseThrow().values()).containsExactly(1.0, 2.0);
    }

    @Test
    void warmUpLastsWhileTheRateRises() throws IOException {
        double[] rates = {100, 90, 101, 120, 121, 80, 122, 1, 2};

        runner.measure(
                "w",
                () -> "A",
                WarmUp.untilSteady(1, Integer.MAX_VALUE),
                turn -> Map.of("messages/s", rates[turn.index()]));

        assertThat(results.find("w", "A", "messages/s").orElseThrow().values()).containsExactly(1.0, 2.0);
    }

    @Test
    void busyCompilerProlongsTheWarmUpToItsLimit() {
        List<WarmUp.Sample> busy = Collections.nCopies(4, new WarmUp.Sample(100, 0.5, 5));

        for (WarmUp warmUp : List.of(WarmUp.untilSteady(5, 20), WarmUp.untilCompiled(5))) {
            assertThat(warmUp.isWarm().test(busy)).isFalse();
            assertThat(warmUp.isAtLimit().test(busy.subList(0, 3))).isFalse();
            assertThat(warmUp.isAtLimit().test(busy)).isTrue();
        }
    }
}
