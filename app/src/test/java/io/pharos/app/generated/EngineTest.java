package io.pharos.app.generated;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.step.Step;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The parts of the generated user that need no server. */
class EngineTest {
    @Test
    void seedDeterminesItsProgram() {
        assertThat(Generator.generate(Topology.SINGLE, 7))
                .isEqualTo(Generator.generate(Topology.SINGLE, 7))
                .isNotEqualTo(Generator.generate(Topology.SINGLE, 8));
    }

    @Test
    void shrinkingLeavesOnlyTheStepsThatAreNeeded() {
        Program program = Generator.generate(Topology.SINGLE, 7);
        List<Step> needed = Stream.of(1, 40, 41, 97).map(program.steps()::get).toList();

        List<Integer> kept = Shrinker.shrink(
                program,
                IntStream.range(0, 100).boxed().toList(),
                candidate -> candidate.steps().containsAll(needed));

        assertThat(program.keeping(kept).steps()).containsExactlyInAnyOrderElementsOf(Set.copyOf(needed));
    }

    @Test
    void generatorLetsEveryPairOfStepsMeet() {
        for (Topology topology : Topology.values()) {
            PairCoverage pairs = new PairCoverage(topology);
            assertThat(pairs.unmet()).isNotEmpty();
            for (long seed = 0; seed < 20_000 && !pairs.unmet().isEmpty(); seed++) {
                pairs.add(new History(Generator.generate(topology, seed).steps()));
            }
            assertThat(pairs.unmet()).as(topology.name()).isEmpty();
        }
    }

    @Test
    void modelKnowsNoClassOfTheProduct() {
        String model = Model.class.getPackageName();
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(model, "java..", "")
                .check(new ClassFileImporter().importPackagesOf(Model.class));
    }

    @Test
    void everyRuleCitesAPageOfTheManual() {
        assertThat(Rule.values())
                .allSatisfy(rule -> assertThat(Path.of("../docs", rule.page())).isRegularFile());
    }
}
