package io.pharos.interop.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.program.Program.From;
import io.pharos.interop.program.Step.Fault;
import io.pharos.interop.program.Step.Send;
import io.pharos.interop.program.Step.Simple;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private static Program program(Step... steps) {
        return Program.of(Library.JAVA_5_5_0, Way.PUSH, From.FIRST, steps);
    }

    @Test
    void keepsOneOfTwoStepsOfWhichEitherIsEnough() {
        Shrinker shrinker = new Shrinker(
                candidates -> candidates.stream()
                        .filter(program -> program.steps().contains(new Send(1))
                                && program.steps().contains(Fault.KILL_BROKER))
                        .collect(Collectors.toSet()),
                () -> true);

        Program shrunk = shrinker.shrink(program(
                Simple.PURGE, new Send(1), Fault.RESTART_BROKER, new Send(1), Fault.KILL_BROKER, Simple.SETTLE));

        assertThat(shrunk).isEqualTo(program(new Send(1), Fault.KILL_BROKER));
    }
}
