package io.pharos.suite.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangesTest {
    private final List<TestClass> tests = new ArrayList<>();

    @TempDir
    private Path root;

    @BeforeEach
    void writeCheckout() throws IOException {
        write("store/target/test.classpath", "");
        write(
                "broker/target/test.classpath",
                root.resolve("store/target/store.jar").toString());
        write("app/target/test.classpath", root + "/store/target/store.jar:" + root + "/broker/target/broker.jar");
        write("broker/src/test/java/GroupRig.java", "uses BrokerRig");
        add("store", "LogTest", "");
        add("broker", "SendTest", "");
        add("broker", "PopFailoverTest", "", Tags.INTEGRATION);
        add("broker", "FailoverTest", "uses GroupRig, and pops", Tags.INTEGRATION);
        add("app", "LagTest", "pops a message");
        add("app", "LinksTest", "reads every .md");
        add("app", "BackupGuideTest", "reads docs/backup.md and calls Segment", Tags.INTEGRATION);
        add("app", "PopClusterTest", "calls Segment", Tags.CLUSTER);
    }

    @Test
    void mainCodeAffectsUnitTestsOfItsUsersAndTheTestsThatNameIt() {
        assertThat(affectedBy("store/src/main/java/Segment.java"))
                .containsExactly("LogTest", "SendTest", "LagTest", "LinksTest", "BackupGuideTest");
        assertThat(affectedBy("app/pom.xml")).containsExactly("LagTest", "LinksTest");
    }

    @Test
    void aBrokerSubjectAffectsTheBrokerAndTheTestsOfThatSubject() {
        assertThat(affectedBy("broker/src/main/java/io/pharos/broker/pop/internal/Lease.java"))
                .containsExactly("SendTest", "PopFailoverTest", "LagTest");
    }

    @Test
    void aTestSourceAffectsItselfAndItsIndirectUsers() {
        assertThat(affectedBy("broker/src/test/java/BrokerRig.java")).containsExactly("FailoverTest");
        assertThat(affectedBy("app/src/test/java/PopClusterTest.java")).containsExactly("PopClusterTest");
    }

    @Test
    void aPageAffectsItsReaders() {
        assertThat(affectedBy("docs/backup.md")).containsExactly("LinksTest", "BackupGuideTest");
        assertThat(affectedBy("docs/other.md")).containsExactly("LinksTest");
    }

    private List<String> affectedBy(String file) {
        Changes changes = new Changes(root, List.of(file));
        return tests.stream().filter(changes::affect).map(TestClass::name).toList();
    }

    private void add(String module, String name, String source, String... tags) throws IOException {
        write(module + "/src/test/java/" + name + ".java", source);
        tests.add(ScheduleTest.test(module, name, tags));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
