package io.pharos.app;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Holds the broker to the table of layers in design/architecture.md. A subject is a package directly in
 * {@code io.pharos.broker}, with all its subpackages.
 */
class BrokerLayersTest {
    private static final String BROKER = "io.pharos.broker";

    /** The subject of the classes directly in {@code io.pharos.broker}, which assemble all the others. */
    private static final String ASSEMBLY = "";

    private static final Pattern QUOTED = Pattern.compile("`(\\w+)`");

    private static final List<JavaClass> CLASSES = ArchitectureTest.CLASSES.stream()
            .filter(BrokerLayersTest::isInBroker)
            .toList();

    @Test
    void everySubjectIsInExactlyOneLayer() throws IOException {
        assertThat(layers().stream().flatMap(List::stream))
                .containsExactlyInAnyOrderElementsOf(CLASSES.stream()
                        .map(BrokerLayersTest::subject)
                        .distinct()
                        .toList());
    }

    @Test
    void noSubjectDependsOnAHigherLayer() throws IOException {
        assertThat(upwardDependencies(layers())).isEmpty();
    }

    @Test
    void subjectsHaveNoCycles() {
        slices().matching(BROKER + ".(*)..").should().beFreeOfCycles().check(ArchitectureTest.CLASSES);
    }

    @Test
    void aWrongOrderOfLayersIsReported() throws IOException {
        List<List<String>> reversed = layers();
        Collections.reverse(reversed);

        assertThat(upwardDependencies(reversed)).anyMatch(line -> line.contains("StateComponent"));
    }

    @Test
    void theLowestLayerIsTheCoreModule() throws IOException {
        try (Stream<Path> subjects = Files.list(Path.of("../broker-core/src/main/java/io/pharos/broker"))) {
            assertThat(subjects.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(layers().get(0));
        }
    }

    /** The subjects of each layer, from the lowest layer to the assembly. */
    private static List<List<String>> layers() throws IOException {
        List<List<String>> layers = new ArrayList<>();
        List<String> rows = Files.readAllLines(Path.of("../design/architecture.md")).stream()
                .dropWhile(line -> !line.startsWith("| Layer | Subjects |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .toList();
        for (String row : rows) {
            String[] cells = row.split("\\|", -1);
            if (!cells[1].isBlank()) {
                layers.add(new ArrayList<>());
            }
            QUOTED.matcher(cells[2])
                    .results()
                    .forEach(name -> layers.get(layers.size() - 1).add(name.group(1)));
        }
        layers.add(List.of(ASSEMBLY));
        return layers;
    }

    private static List<String> upwardDependencies(List<List<String>> layers) {
        return CLASSES.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(dependency -> isInBroker(dependency.getTargetClass()))
                .filter(dependency ->
                        level(layers, dependency.getTargetClass()) > level(layers, dependency.getOriginClass()))
                .map(Dependency::getDescription)
                .toList();
    }

    private static int level(List<List<String>> layers, JavaClass type) {
        String subject = subject(type);
        return (int)
                layers.stream().takeWhile(layer -> !layer.contains(subject)).count();
    }

    private static boolean isInBroker(JavaClass type) {
        return (type.getPackageName() + ".").startsWith(BROKER + ".");
    }

    private static String subject(JavaClass type) {
        String name = type.getPackageName();
        return name.equals(BROKER)
                ? ASSEMBLY
                : name.substring(BROKER.length() + 1).split("\\.", -1)[0];
    }
}
