package io.pharos.suite.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Tags;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    static TestClass test(String module, String name, String... tags) {
        return new TestClass(module, name, Set.of(tags), Variant.ORDINARY, ".*");
    }

    @Test
    void clusterClassesStartFirstWithinTheirLimitAndUnitTestsBesideThem() {
        TestClass unit = test("testing/interop", "Unit");
        TestClass first = test("testing/interop", "First", Tags.CLUSTER);
        TestClass second = test("testing/interop", "Second", Tags.CLUSTER);
        TestClass slow = test("testing/interop", "Slow", Tags.INTEGRATION);
        Schedule schedule =
                new Schedule(List.of(slow, unit, first, second), List.of(new Schedule.Limit(TestClass::isCluster, 1)));

        assertThat(schedule.start(List.of())).contains(first);
        assertThat(schedule.start(List.of())).contains(unit);
        assertThat(schedule.start(List.of())).contains(slow);
        assertThat(schedule.start(List.of())).isEmpty();
        assertThat(schedule.hasWaiting()).isTrue();
        schedule.finish(first);
        assertThat(schedule.start(List.of(first))).contains(second);
        assertThat(schedule.hasWaiting()).isFalse();
    }

    @Test
    void aBrowserRunsFirstAndNeverBesideAClassThatMayChangeTheNetwork() {
        TestClass cluster = test("testing/interop", "Cluster", Tags.CLUSTER);
        TestClass browser = test("console", "Browser", Tags.INTEGRATION, Tags.BROWSER);
        Schedule schedule = new Schedule(List.of(cluster, browser), List.of());

        assertThat(schedule.start(List.of())).contains(browser);
        assertThat(schedule.start(List.of())).isEmpty();
        schedule.finish(browser);
        assertThat(schedule.start(List.of())).contains(cluster);
    }

    @Test
    void aBrowserDelaysOnlyTheClassesThatMayChangeTheNetwork() {
        TestClass browser = test("console", "Browser", Tags.INTEGRATION, Tags.BROWSER);
        TestClass after = test("testing/interop", "After");
        TestClass harmless = test("base", "Harmless");
        Schedule schedule = new Schedule(List.of(browser, after, harmless), List.of());

        assertThat(schedule.start(List.of())).contains(browser);
        assertThat(schedule.start(List.of())).contains(harmless);
        assertThat(schedule.start(List.of())).isEmpty();
        schedule.finish(browser);
        assertThat(schedule.start(List.of())).contains(after);
    }

    @Test
    void theSimulationStartsWhenTheLastClusterHasEnded() {
        TestClass cluster = test("testing/interop", "Cluster", Tags.CLUSTER);
        TestClass simulation = test("testing/simulation", "Simulation", Tags.INTEGRATION);
        List<TestClass> classes = Stream.concat(
                        Stream.of(simulation, cluster),
                        Stream.of("A", "B", "C", "D", "E").map(name -> test("app", name, Tags.INTEGRATION)))
                .toList();
        Schedule schedule = new Schedule(classes, List.of());

        assertThat(schedule.start(List.of())).contains(cluster);
        assertThat(schedule.start(List.of())).map(TestClass::module).contains("app");
        schedule.finish(cluster);
        assertThat(schedule.start(List.of())).contains(simulation);
    }

    @Test
    void aJvmStaysWithItsModule() {
        TestClass next = test("base", "Next");
        Schedule schedule = new Schedule(List.of(test("broker", "Slow", Tags.INTEGRATION), next), List.of());

        assertThat(schedule.start(List.of(test("base", "Previous")))).contains(next);
    }

    @Test
    void aNewJvmTakesTheLongestClassOfTheModuleWithMostWork() {
        TestClass slow = test("broker", "Slow", Tags.INTEGRATION);
        TestClass other = test("base", "Quick");
        Schedule schedule = new Schedule(List.of(other, test("broker", "Quick"), slow), List.of());

        assertThat(schedule.start(List.of())).contains(slow);
        assertThat(schedule.start(List.of())).contains(other);
    }
}
