package io.pharos.suite.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the nested classes as the tests of another checkout. Only a source file makes the runner find a class. */
class RunnerTest {
    @TempDir
    private Path root;

    @Test
    void passesWithPassedSkippedAndUnselectedTests() throws Exception {
        assertThat(run(GoodTest.class)).isTrue();

        assertThat(report(GoodTest.class, "TEST-%s.xml"))
                .contains("passes()", "<skipped>")
                .doesNotContain("unselected");
        assertThat(report(GoodTest.class, "%s-output.txt")).isEqualTo("42\n");
    }

    @Test
    void reportsFailedTestsFailedSetUpsAndEndedJvmsAndGoesOn() throws Exception {
        assertThat(run(ExitTest.class, FailureTest.class, GoodTest.class, SetUpTest.class))
                .isFalse();

        assertThat(report(ExitTest.class, "TEST-%s.xml")).contains("<failure>the JVM ended with code 0");
        assertThat(report(FailureTest.class, "TEST-%s.xml")).contains("<failure>java.lang.AssertionError: a?b");
        assertThat(report(SetUpTest.class, "TEST-%s.xml")).contains("<failure>", "no server");
        assertThat(report(GoodTest.class, "TEST-%s.xml")).doesNotContain("<failure>");
    }

    private boolean run(Class<?>... classes) throws Exception {
        write("target/test.classpath", System.getProperty("java.class.path"));
        write("target/test-classes/test-jvm.options", "-XX:TieredStopAtLevel=1");
        for (Class<?> type : classes) {
            write("src/test/java/" + type.getName().replace('.', '/') + ".java", "");
        }
        return Runner.run(root, List.of("--tags=!slow", "-Dtest.forks=1", "-Danswer=42"));
    }

    private void write(String file, String text) throws IOException {
        Path path = root.resolve("module").resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    private String report(Class<?> type, String file) throws IOException {
        return Files.readString(
                root.resolve("module/target/surefire-reports").resolve(String.format(file, type.getName())));
    }

    static class GoodTest {
        @Test
        void passes() {
            System.out.println(System.getProperty("answer"));
        }

        @Test
        void skips() {
            Assumptions.abort("not here");
        }

        @Test
        @Tag("slow")
        void unselected() {
            throw new AssertionError();
        }
    }

    static class FailureTest {
        @Test
        void fails() {
            throw new AssertionError("a\0b");
        }
    }

    static class SetUpTest extends GoodTest {
        @BeforeAll
        static void start() {
            assertThat(System.getProperty("server")).as("no server").isNotNull();
        }
    }

    static class ExitTest {
        @Test
        void exits() {
            System.exit(0);
        }
    }
}
