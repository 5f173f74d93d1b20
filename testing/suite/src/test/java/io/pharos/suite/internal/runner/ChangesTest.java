package io.pharos.suite.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small checkout with the shape of the real one. Its class files have only the names of the classes that they use. */
class ChangesTest {
    private static final int OTHER_FEATURES = 30;
    private static final int OTHER_TESTS = 2 * Changes.CLOSEST_UNIT_TESTS;

    private final List<TestClass> tests = new ArrayList<>();
    private final Map<String, String> files = new HashMap<>();

    @TempDir
    private Path root;

    @BeforeEach
    void writeCheckout() throws IOException {
        write("broker/target/test.classpath", root + "/protocol/target/protocol.jar");
        write("app/target/test.classpath", root + "/broker/target/broker.jar");
        write("testing/interop/target/test.classpath", root + "/app/target/app.jar");
        main("protocol.GetSlots", "RequestSpec<GetSlots> SPEC");
        main("protocol.SendMessage", "RequestSpec<SendMessage> SPEC");
        main("broker.SlotExchange", "", "protocol.GetSlots");
        main("broker.OrderFeature", "", "broker.SlotExchange", "protocol.GetSlots", "protocol.SendMessage");
        main("broker.Leases", "");
        List<String> features = new ArrayList<>(List.of("broker.OrderFeature", "broker.Leases"));
        for (int number = 0; number < OTHER_FEATURES; number++) {
            features.add("broker.Feature" + number);
            main("broker.Feature" + number, "");
        }
        main("broker.Broker", "", features.toArray(String[]::new));
        main("admin.KeyMoves", "", "protocol.GetSlots");
        main("app.RebalanceCommand", "@Command(name = \"rebalance\")", "admin.KeyMoves");
        helper("app.Rig", "", "broker.Broker", "protocol.SendMessage");
        helper("app.MoveSteps", "", "admin.KeyMoves");
        for (int number = 0; number < OTHER_TESTS; number++) {
            test("app.Other" + number + "Test", "", List.of(Tags.INTEGRATION), "app.Rig");
            test("app.OtherUnit" + number + "Test", "", List.of(), "app.Rig");
        }
        test("broker.PopTest", "", List.of());
        test("app.ArchitectureTest", "import com.tngtech.archunit", List.of());
        test("app.LinksTest", "reads every .md", List.of());
        test("app.BackupGuideTest", "reads docs/backup.md", List.of(Tags.INTEGRATION));
        test("app.KeyMovesTest", "", List.of(Tags.INTEGRATION), "app.Rig", "protocol.GetSlots");
        test("app.GeneratedMovesTest", "", List.of(Tags.INTEGRATION), "app.Rig", "app.MoveSteps");
        test("interop.MovedKeysInteropTest", "run(\"topic rebalance orders\")", List.of(Tags.INTEGRATION));
        test("interop.FaultTest", "", List.of(Tags.CLUSTER), "protocol.GetSlots", "app.MoveSteps");
    }

    @Test
    void slotExchangeSelectsTheTestsOfMovesThroughItsRequestAndACommand() throws IOException {
        List<String> selected = affectedBy(files.get("broker.SlotExchange"));

        assertThat(selected)
                .contains("KeyMovesTest", "GeneratedMovesTest", "MovedKeysInteropTest")
                .doesNotContain("FaultTest", "BackupGuideTest", "LinksTest");
        assertThat(selected)
                .filteredOn(name -> name.matches("Other\\d+Test"))
                .hasSize(Changes.CLOSEST_INTEGRATION_TESTS - 3);
    }

    @Test
    void anotherSubjectSelectsNoTestForItsMoves() throws IOException {
        assertThat(affectedBy(files.get("broker.Leases"))).doesNotContain("MovedKeysInteropTest");
    }

    @Test
    void mainCodeSelectsItsModuleTheArchitectureAndTheClosestUnitTests() throws IOException {
        List<String> selected = affectedBy(files.get("broker.Leases"));

        assertThat(selected).contains("PopTest", "ArchitectureTest");
        assertThat(selected).filteredOn(name -> name.startsWith("OtherUnit")).hasSize(Changes.CLOSEST_UNIT_TESTS);
    }

    @Test
    void mainCodeSelectsEveryTestThatNamesIt() throws IOException {
        main("broker.Popular", "");
        for (int number = 0; number < OTHER_TESTS; number++) {
            test("app.Direct" + number + "Test", "", List.of(Tags.INTEGRATION), "broker.Popular");
        }

        assertThat(affectedBy(files.get("broker.Popular")))
                .filteredOn(name -> name.startsWith("Direct"))
                .hasSize(OTHER_TESTS);
    }

    @Test
    void testCodeSelectsItselfAndAllItsUsersExceptClusters() throws IOException {
        helper("app.Names", "");
        helper("app.MoveSteps", "", "app.Names");

        assertThat(affectedBy(files.get("app.Names"))).containsExactly("GeneratedMovesTest");
        assertThat(affectedBy(files.get("interop.FaultTest"))).containsExactly("FaultTest");
    }

    @Test
    void classesOfADeletedSourceAreIgnored() throws IOException {
        Files.delete(root.resolve(files.get("app.RebalanceCommand")));

        assertThat(affectedBy(files.get("broker.SlotExchange"))).doesNotContain("MovedKeysInteropTest");
        assertThat(affectedBy(files.get("app.RebalanceCommand"))).contains("ArchitectureTest");
    }

    @Test
    void aPomSelectsTheUnitTestsOfTheModulesThatUseIt() throws IOException {
        assertThat(affectedBy("protocol/pom.xml")).containsExactly("PopTest");
        assertThat(affectedBy("pom.xml")).hasSize(OTHER_TESTS + 3);
    }

    @Test
    void aPageSelectsItsReaders() throws IOException {
        assertThat(affectedBy("docs/backup.md")).containsExactly("LinksTest", "BackupGuideTest");
        assertThat(affectedBy("docs/other.md")).containsExactly("LinksTest");
    }

    private List<String> affectedBy(String file) throws IOException {
        return new Changes(root, tests)
                .affectedBy(List.of(file)).stream()
                        .map(test -> test.name().replaceFirst(".*\\.", ""))
                        .toList();
    }

    private void main(String name, String source, String... used) throws IOException {
        add("main", "classes", name, source, used);
    }

    private void helper(String name, String source, String... used) throws IOException {
        add("test", "test-classes", name, source, used);
    }

    private void test(String name, String source, List<String> tags, String... used) throws IOException {
        helper(name, source, used);
        tests.add(ScheduleTest.test(moduleOf(name), "io.pharos." + name, tags.toArray(String[]::new)));
    }

    /** A nested class has the references, as a lambda's or a record's would. */
    private void add(String kind, String output, String name, String source, String... used) throws IOException {
        files.put(name, moduleOf(name) + "/src/" + kind + "/java/" + pathOf(name) + ".java");
        write(files.get(name), source);
        write(
                moduleOf(name) + "/target/" + output + "/" + pathOf(name) + "$Nested.class",
                Stream.of(used).map(each -> "L" + pathOf(each) + ";").collect(Collectors.joining()));
    }

    private static String moduleOf(String name) {
        return name.substring(0, name.indexOf('.')).replace("interop", "testing/interop");
    }

    private static String pathOf(String name) {
        return "io/pharos/" + name.replace('.', '/');
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
