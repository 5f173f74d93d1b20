package io.pharos.app;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A layer is a package directly in {@code io.pharos.broker}, and a subject is a package directly in a layer. */
class BrokerLayersTest {
    private static final String BROKER = "io.pharos.broker";

    /** The classes directly in {@code io.pharos.broker}, which assemble all the others. */
    private static final String ASSEMBLY = "";

    /** From the lowest to the highest. */
    private static final List<String> LAYERS = List.of(
            "config",
            "core",
            "storage",
            "state",
            "retention",
            "client",
            "send",
            "consume",
            "frontend",
            "replication",
            "admin",
            ASSEMBLY);

    private static final List<JavaClass> CLASSES = ArchitectureTest.CLASSES.stream()
            .filter(BrokerLayersTest::isInBroker)
            .toList();

    @Test
    void everyClassIsInALayer() {
        assertThat(CLASSES.stream().map(BrokerLayersTest::layer)).hasSameElementsAs(LAYERS);
    }

    @Test
    void noLayerDependsOnAHigherOne() {
        assertThat(upwardDependencies(LAYERS)).isEmpty();
    }

    @Test
    void subjectsHaveNoCycles() {
        slices().matching(BROKER + ".(*).(*)..").should().beFreeOfCycles().check(ArchitectureTest.CLASSES);
    }

    @Test
    void aWrongOrderOfLayersIsReported() {
        assertThat(upwardDependencies(LAYERS.reversed())).anyMatch(line -> line.contains("StateComponent"));
    }

    @Test
    void theLowestLayersAreTheCoreModule() throws IOException {
        try (Stream<Path> layers = Files.list(Path.of("../broker-core/src/main/java/io/pharos/broker"))) {
            assertThat(layers.map(path -> path.getFileName().toString())).containsExactlyInAnyOrder("config", "core");
        }
    }

    private static List<String> upwardDependencies(List<String> layers) {
        return CLASSES.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(dependency -> isInBroker(dependency.getTargetClass()))
                .filter(dependency -> layers.indexOf(layer(dependency.getTargetClass()))
                        > layers.indexOf(layer(dependency.getOriginClass())))
                .map(Dependency::getDescription)
                .toList();
    }

    private static boolean isInBroker(JavaClass type) {
        return (type.getPackageName() + ".").startsWith(BROKER + ".");
    }

    private static String layer(JavaClass type) {
        String name = type.getPackageName();
        return name.equals(BROKER)
                ? ASSEMBLY
                : name.substring(BROKER.length() + 1).split("\\.", -1)[0];
    }
}
