package io.pharos.interop.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the documented commands of the last release with its own jars and with this build, and compares the effects. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class ReleasedCommandsTest {
    private static final Path FILES = Path.of("src/test/resources/commands");

    /** Every client command gets these from the same code, so one use covers them. */
    private static final Set<String> COMMON =
            Set.of("--namesrvAddr", "--timeout", "--credentials", "--output", "--json", "--help", "--version");

    private static final Lab LAB = new Lab(ReleasedCommandsTest.class);
    private static Installation released;
    private static Documentation documented;
    private static Installation current;
    private static Documentation currentHelp;
    private static List<Scenario> scenarios;

    @BeforeAll
    static void install(@TempDir Path directory) throws Exception {
        scenarios = Scenario.read(FILES.resolve("scenarios.txt"));
        released = new Installation(LAB, PreviousBuild.LAST_RELEASE.classpath());
        current = new Installation(LAB, Lab.ownClasspath());
        PreviousBuild.LAST_RELEASE.unpack(directory);
        documented = new Documentation(released.commands());
        documented.readManual(directory);
        currentHelp = new Documentation(current.commands());
        current.awaitBrokers();
        released.awaitBrokers();
    }

    @AfterAll
    static void stop() {
        Stream.of(current, released).filter(Objects::nonNull).forEach(Installation::close);
        LAB.close();
    }

    @TestFactory
    Stream<DynamicTest> scenariosHaveTheEffectsThatTheyHad() {
        return scenarios.stream()
                .filter(scenario -> scenario.wrongResult() == null)
                .map(scenario -> DynamicTest.dynamicTest(
                        scenario.title(),
                        () -> assertThatCode(() -> new Replay(current, released).run(scenario))
                                .as(scenario.title())
                                .doesNotThrowAnyException()));
    }

    @Test
    void everyDocumentedCommandAndOptionIsReplayedOrHasAReason() throws IOException {
        List<String> excused = readExcused();
        // What the release got wrong counts too, because the scenario names that result.
        List<String> replayed = scenarios.stream()
                .flatMap(scenario -> scenario.steps().stream())
                .filter(Step::isCommand)
                .flatMap(step -> documented.itemsOf(step.words()).stream())
                .toList();

        assertThat(documented.items().stream()
                        .filter(item -> !replayed.contains(item) && !COMMON.contains(lastWord(item)))
                        .filter(item -> Stream.of(item, item.replaceFirst(" -.*", ""), lastWord(item))
                                .noneMatch(excused::contains)))
                .as("what the release documents, and both scenarios.txt and not-replayed.txt lack")
                .isEmpty();
    }

    @Test
    void everyCommandAndOptionIsStillInTheHelp() {
        assertThat(currentHelp.spellings()).containsAll(documented.spellings());
    }

    private static String lastWord(String item) {
        return item.contains(" -") ? item.substring(item.lastIndexOf(' ') + 1) : item;
    }

    private static List<String> readExcused() throws IOException {
        List<String> lines = Files.readAllLines(FILES.resolve("not-replayed.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        assertThat(lines).as("each line has a reason").allMatch(line -> line.matches("[^:]+: \\S.*"));
        return lines.stream()
                .flatMap(line -> Stream.of(line.substring(0, line.indexOf(':')).split(", ", -1)))
                .toList();
    }
}
