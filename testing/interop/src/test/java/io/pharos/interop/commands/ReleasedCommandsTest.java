package io.pharos.interop.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the documented commands of earlier releases with their own jars and with this build, and compares the effects. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class ReleasedCommandsTest {
    private static final Path FILES = Path.of("src/test/resources/commands");
    private static final List<PreviousBuild> RELEASES =
            List.of(PreviousBuild.RELEASE_1_2_0, PreviousBuild.RELEASE_1_3_0, PreviousBuild.LAST_RELEASE);

    /** Every client command gets these from the same code, so one use covers them. */
    private static final Set<String> COMMON =
            Set.of("--namesrvAddr", "--timeout", "--credentials", "--output", "--help", "--version");

    private static final Lab LAB = new Lab(ReleasedCommandsTest.class);
    private static final Map<PreviousBuild, Installation> INSTALLED = new EnumMap<>(PreviousBuild.class);
    private static final Map<PreviousBuild, Documentation> DOCUMENTED = new EnumMap<>(PreviousBuild.class);
    private static Installation current;
    private static Documentation currentHelp;
    private static List<Scenario> scenarios;

    @BeforeAll
    static void install(@TempDir Path directory) throws Exception {
        scenarios = Scenario.read(FILES.resolve("scenarios.txt"));
        Set<String> classpaths = new HashSet<>();
        for (PreviousBuild release : RELEASES) {
            if (classpaths.add(release.classpath())) {
                Installation build = new Installation(LAB, release.classpath());
                INSTALLED.put(release, build);
                Path sources = Files.createDirectory(directory.resolve(release.name()));
                release.unpack(sources);
                Documentation documentation = new Documentation(build.commands());
                documentation.readManual(sources);
                DOCUMENTED.put(release, documentation);
            }
        }
        current = new Installation(LAB, Lab.ownClasspath());
        currentHelp = new Documentation(current.commands());
        current.awaitBrokers();
        INSTALLED.values().forEach(Installation::awaitBrokers);
    }

    @AfterAll
    static void stop() {
        Stream.concat(Stream.ofNullable(current), INSTALLED.values().stream()).forEach(Installation::close);
        LAB.close();
    }

    @TestFactory
    Stream<DynamicTest> scenariosHaveTheEffectsThatTheyHad() {
        return scenarios.stream()
                .map(scenario -> DynamicTest.dynamicTest(scenario.title(), () -> {
                    Map<PreviousBuild, Installation> compared = new EnumMap<>(INSTALLED);
                    compared.keySet().retainAll(comparedWith(scenario));
                    assertThat(compared)
                            .as(
                                    "the releases that run [%s] correctly, and have all of %s",
                                    scenario.title(),
                                    itemsOf(scenario, currentHelp).distinct().toList())
                            .isNotEmpty();
                    assertThatCode(() -> new Replay(current, compared).run(scenario))
                            .as(scenario.title())
                            .doesNotThrowAnyException();
                }));
    }

    @Test
    void everyDocumentedCommandAndOptionIsReplayedOrHasAReason() throws IOException {
        List<String> excused = readExcused();
        DOCUMENTED.forEach((release, documentation) -> {
            // What a release got wrong counts too, because the scenario names that result.
            List<String> replayed = scenarios.stream()
                    .filter(scenario -> canRun(scenario, release))
                    .flatMap(scenario -> itemsOf(scenario, documentation))
                    .toList();
            assertThat(documentation.items().stream()
                            .filter(item -> !replayed.contains(item) && !COMMON.contains(lastWord(item)))
                            .filter(item -> Stream.of(item, item.replaceFirst(" -.*", ""), lastWord(item))
                                    .noneMatch(excused::contains)))
                    .as("what %s documents, and both scenarios.txt and not-replayed.txt lack", release)
                    .isEmpty();
        });
    }

    @Test
    void everyCommandAndOptionIsStillInTheHelp() {
        DOCUMENTED
                .values()
                .forEach(release -> assertThat(currentHelp.spellings()).containsAll(release.spellings()));
    }

    /** Releases do not change, so only a soak run checks that the older ones agree with the latest one that is right. */
    private static List<PreviousBuild> comparedWith(Scenario scenario) {
        List<PreviousBuild> right = RELEASES.stream()
                .filter(INSTALLED::containsKey)
                .filter(release ->
                        canRun(scenario, release) && !scenario.corrected().containsKey(release))
                .toList();
        return Soak.isRunning() || right.isEmpty() ? right : right.subList(right.size() - 1, right.size());
    }

    /** False if the scenario uses a command or an option that is newer than the release. */
    private static boolean canRun(Scenario scenario, PreviousBuild release) {
        return itemsOf(scenario, currentHelp).allMatch(DOCUMENTED.get(release).items()::contains);
    }

    private static Stream<String> itemsOf(Scenario scenario, Documentation documentation) {
        return scenario.steps().stream()
                .filter(Step::isCommand)
                .flatMap(step -> documentation.itemsOf(step.words()).stream());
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
