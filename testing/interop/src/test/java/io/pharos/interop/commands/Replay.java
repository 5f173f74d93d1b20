package io.pharos.interop.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.CommandRunner.Result;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Performs each step of a scenario on this build and on the last release at once, and compares the results before the next. */
final class Replay {
    /** It is repeated, because a group cannot be deleted until the brokers have noticed that its consumers are gone. */
    private static final List<Step> CLEANUP = Stream.of(
                    "@file empty.yaml 'topics: {}' 'groups: {}' 'users: {}' 'quotas: {}'",
                    "@until '\"ok\":true' apply -f empty.yaml --prune --yes")
            .map(Step::parse)
            .toList();

    private final Installation current;
    private final Installation released;
    private final List<Installation> all;
    private final Deque<Step> running = new ArrayDeque<>();

    Replay(Installation current, Installation released) {
        this.current = current;
        this.released = released;
        all = List.of(current, released);
    }

    void run(Scenario scenario) throws IOException {
        LocalDate today = LocalDate.now(ZoneId.systemDefault());
        all.forEach(build -> build.setToday(today));
        for (Step step :
                Stream.concat(CLEANUP.stream(), scenario.steps().stream()).toList()) {
            perform(step);
        }
    }

    private void perform(Step step) throws IOException {
        switch (step.words().get(0)) {
            case "@wait" -> {
                while (!running.isEmpty()) {
                    finish(running.pop());
                }
            }
            case "@until" -> repeatUntilPrinted(step);
            default -> {
                if (step.isCommand()) {
                    execute(step);
                } else {
                    for (Installation build : all) {
                        build.prepare(step);
                    }
                    return;
                }
            }
        }
        if (running.isEmpty() && !step.isQuery()) {
            eventually().untilAsserted(() -> compareStates(step));
        }
    }

    private void execute(Step step) throws IOException {
        if (step.isQuery()) {
            eventually().untilAsserted(() -> {
                all.forEach(build -> build.start(step));
                finish(step);
            });
            return;
        }
        all.forEach(build -> build.start(step));
        if (step.inBackground()) {
            running.push(step);
        } else {
            finish(step);
        }
    }

    private void repeatUntilPrinted(Step step) {
        List<String> words = step.words();
        Step command = new Step(step.line(), false, "", words.subList(2, words.size()), false);
        eventually().untilAsserted(() -> {
            all.forEach(build -> build.start(command));
            assertThat(all.stream().map(Installation::finish).toList())
                    .as(step.line())
                    .allMatch(result -> result.out().contains(words.get(1)));
        });
    }

    /** Brokers store some effects after their response, such as the offset of a group that pops. */
    private static ConditionFactory eventually() {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(Duration.ofMinutes(1));
    }

    private void finish(Step step) throws IOException {
        Result actual = current.finish();
        Result expected = released.finish();
        String context = "%s%nthe release: %s%nthis build: %s%n".formatted(step.line(), expected, actual);
        assertThat(expected.exitCode() != 0)
                .as("whether the release fails in %s", context)
                .isEqualTo(step.fails());
        assertThat(actual.exitCode()).as("the exit code of %s", context).isEqualTo(expected.exitCode());
        if (expected.out().startsWith("{")
                || Set.of("consume", "export").contains(step.words().get(0))) {
            assertThat(Outputs.differences(expected.out(), actual.out()))
                    .as("the output of %s", context)
                    .isEmpty();
        }
    }

    private void compareStates(Step step) {
        Set<String> actual = current.state();

        Set<String> expected = released.state();
        assertThat(without(actual, expected))
                .as("the state after [%s], where it differs from that of the release", step.line())
                .isEqualTo(without(expected, actual));
    }

    private static List<String> without(Set<String> facts, Set<String> others) {
        return facts.stream().filter(fact -> !others.contains(fact)).toList();
    }
}
