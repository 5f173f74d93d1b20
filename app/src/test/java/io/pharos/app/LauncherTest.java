package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launcher script. */
@Tag(Tags.INTEGRATION)
class LauncherTest {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    private Path directory;

    @Test
    void aCopyWithoutSourcesRunsAsItIs() throws Exception {
        Process process = run(Map.of());

        assertThat(process.inputReader().readLine()).isEqualTo("started");
        assertThat(process.inputReader().readLine()).isNull();
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void unwritableLogFailsStartup() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));

        Process process = run(Map.of("PHAROS_LOG_DIR", file.toString()));

        assertThat(process.inputReader().readLine())
                .startsWith("pharos: PHAROS_LOG_DIR=" + file + " is not a writable directory; ");
        assertThat(process.inputReader().readLine()).isNull();
        assertThat(process.waitFor()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_OPT", "JAVA_OPT_EXT", "PHAROS_JAVA_OPTS", "JAVA_TOOL_OPTIONS"})
    void theUsersCollectorAndHeapReplaceTheDefaults(String variable) throws Exception {
        Process process = run(Map.of("SHOW_OPTIONS", "1", variable, "-XX:+UseG1GC -Xmx128m"));

        assertThat(process.inputReader().readLine())
                .contains("io.pharos.app.Main")
                .doesNotContain("SerialGC", "NewRatio", "256m");
    }

    @ParameterizedTest
    @CsvSource({"JAVA_OPT, -Xmx512m", "JAVA_OPT_EXT, -Xmx512m", "PHAROS_JAVA_OPTS, -XX:MaxHeapSize=512m"})
    void aSmallerMaximumReplacesBothSizesOfPharosHeap(String variable, String option) throws Exception {
        Process process = run(Map.of("SHOW_OPTIONS", "1", "PHAROS_HEAP", "1g", variable, option));

        assertThat(process.inputReader().readLine()).contains(option).doesNotContain("-Xms1g", "-Xmx1g");
    }

    @ParameterizedTest
    @CsvSource({
        "2047m, '', Serial",
        "2048m, '', G1",
        "4g, -Xmx1g, Serial",
        "1g, -XX:MaxHeapSize=4294967296, G1",
        "4g, -XX:+UseSerialGC, Serial"
    })
    void theHeapSizeChoosesTheCollector(String heap, String options, String collector) throws Exception {
        Process process = run(Map.of("SHOW_OPTIONS", "1", "PHAROS_HEAP", heap, "PHAROS_JAVA_OPTS", options));

        assertThat(process.inputReader().readLine().split(" ", -1))
                .filteredOn(option -> option.matches("-XX:\\+Use.*GC"))
                .containsExactly("-XX:+Use" + collector + "GC");
    }

    /** MaxRAM stands for the machine's memory. The real JVM gets the launcher's options, and prints what it has chosen. */
    @ParameterizedTest
    @CsvSource({
        "PHAROS_JAVA_OPTS, -XX:MaxRAM=4g -XX:MaxRAMPercentage=75, 3072, G1",
        "JAVA_TOOL_OPTIONS, -XX:MaxRAM=4g -XX:MaxRAMPercentage=50.0, 2048, G1",
        "JDK_JAVA_OPTIONS, -XX:MaxRAM=4g -XX:MaxRAMPercentage=25, 1024, Serial",
        "_JAVA_OPTIONS, -XX:MaxRAM=4g -XX:InitialRAMPercentage=75 -XX:MaxRAMPercentage=75, 3072, G1",
        "JAVA_OPT, -XX:MaxRAM=4g -Xms2g, 2048, G1",
        "JAVA_OPT, -XX:MaxRAM=4g -Xms512m, 1024, Serial",
        "JAVA_OPT, -XX:MaxRAM=16g -Xms512m, 4096, G1",
        "JAVA_OPT, -XX:MaxRAM=4g -XX:InitialHeapSize=2g, 2048, G1",
        "JAVA_OPT, -XX:MaxRAM=4g -XX:MinHeapSize=2g, 2048, G1",
        "JAVA_OPT, -XX:MaxRAMPercentage=75 -Xmx1g, 1024, Serial",
        "JAVA_OPT_EXT, -Xmx0x80000000, 2048, G1",
        "JAVA_OPT, @large.options, 3072, G1",
        "JDK_JAVA_OPTIONS, @large.options, 3072, G1",
        "JAVA_OPT, @parallel.options, 3072, Parallel",
        "JAVA_OPT, -XX:VMOptionsFile=parallel.options, 3072, Parallel",
        "JAVA_OPT, -XX:Flags=large.flags, 3072, G1"
    })
    void everyWayToStateAHeapSizeChoosesTheCollector(String variable, String options, long heapMiB, String collector)
            throws Exception {
        Files.writeString(directory.resolve("large.options"), "# -XX:+UseZGC\n\"-Xmx3g\"");
        Files.writeString(directory.resolve("parallel.options"), "-Xmx3g\n-XX:+UseParallelGC\n");
        Files.writeString(directory.resolve("large.flags"), "MaxHeapSize=3g\n");
        ProcessBuilder java = realJava(run(Map.of("SHOW_OPTIONS", "1", variable, options)));
        java.environment().put(variable, options);
        java.command().addAll(List.of("-XX:+PrintFlagsFinal", "-version"));

        assertThat(java.redirectErrorStream(true).start().inputReader().readAllAsString())
                .containsPattern(" MaxHeapSize += " + (heapMiB << 20) + " ")
                .containsPattern(" Use" + collector + "GC += true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"512", "1GB", "1.5g"})
    void anUnreadableHeapSizeIsRefusedWithItsForm(String size) throws Exception {
        Process process = run(Map.of("SHOW_OPTIONS", "1", "PHAROS_HEAP", size));

        assertThat(process.waitFor()).isEqualTo(1);
        assertThat(process.inputReader().readLine()).contains("PHAROS_HEAP=" + size, "such as 512m");
    }

    @ParameterizedTest
    @CsvSource({"1.8.0_402, false", "17.0.9, false", "21, false", "25, true", "26.0.1, true"})
    void refusesAnOldJavaWithTheRemedy(String version, boolean starts) throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("jdk")).resolve("release"),
                "JAVA_VERSION=\"" + version + "\"\n");

        Process process = run(Map.of());

        assertThat(process.inputReader().readLine())
                .contains(starts ? "started" : "is Java " + version + "; install Java 25 or newer, or set JAVA_HOME");
        assertThat(process.waitFor()).isEqualTo(starts ? 0 : 1);
    }

    @Test
    void openJ9GetsNoOptionOfWhichItWarns() throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("jdk")).resolve("release"),
                "IMPLEMENTOR=\"IBM Corporation\"\nJAVA_VERSION=\"25.0.3\"\nJVM_VARIANT=\"Openj9\"\n");
        Files.writeString(
                Files.createDirectories(directory.resolve("app/target/pharos")).resolve("pharos.jsa"), "of HotSpot");

        assertThat(run(Map.of("SHOW_OPTIONS", "1")).inputReader().readLine())
                .contains("-Xmx256m")
                .doesNotContain("-Xlog", "-Xshare", "SharedArchiveFile");
    }

    @ParameterizedTest
    @CsvSource({
        "broker -c broker.conf, true",
        "broker brokerName=a, true",
        "console, true",
        "@arguments, true",
        "doctor, false",
        "broker add b, false",
        "broker -c broker.conf -p, false",
        "console add-user ann, false"
    })
    void onlyAServerGetsOptionsWithAPortOrALogFile(String arguments, boolean isServer) throws Exception {
        List<String> exclusive = List.of(
                "-Dcom.sun.management.jmxremote.port=9010",
                "-agentlib:jdwp=transport=dt_socket,server=y,address=5005",
                "-javaagent:exporter.jar=9404:config.yaml",
                "-javaagent:jolokia.jar=port=8778,host=localhost",
                "-Xlog:gc:file=gc.log");
        List<String> shared = List.of("-Djavax.net.ssl.trustStore=ca.p12", "-javaagent:tracing-2.10.jar");
        String all = String.join(" ", exclusive) + " " + String.join(" ", shared);

        List<String> options = List.of(run(Map.of("SHOW_OPTIONS", "1", "JAVA_OPT_EXT", all), arguments)
                .inputReader()
                .readLine()
                .split(" ", -1));

        assertThat(options).containsAll(shared);
        assertThat(exclusive).allMatch(option -> options.contains(option) == isServer);
        assertThat(Path.of("..", "pharos")).content().contains("'" + NodeProcesses.EXCLUSIVE_OPTION + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"C", "POSIX", ""})
    void asciiLocaleBecomesUtf8(String locale) throws Exception {
        Process process = run(Map.of("SHOW_CHARSET", "1", "LC_ALL", locale, "LC_CTYPE", "", "LANG", ""));

        assertThat(process.inputReader().readLine()).isEqualTo("started UTF-8");
    }

    /** The real JVM gets the launcher's options, and a size of which it warns. */
    @Test
    void warningsOfTheJvmGoToStandardError() throws Exception {
        ProcessBuilder command = realJava(run(Map.of("SHOW_OPTIONS", "1", "JAVA_OPT", "-Xmn512m")));
        command.command().add("-version");
        Process java = command.start();
        assertThat(java.inputReader().lines()).isEmpty();
        assertThat(java.errorReader().lines()).anyMatch(text -> text.contains("[warning]"));
    }

    @Test
    void undecodableArgumentIsRefusedAndVersionHasHelp() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);

        assertThat(Main.run(out, out, "produce", "T", "Z\uFFFDrich")).isNotZero();
        assertThat(Main.run(out, out, "version", "--help")).isZero();

        assertThat(text.toString()).contains("argument 3 is not valid text", "Prints the version.");
    }

    /** The real JVM with the options that the launcher has shown. */
    private ProcessBuilder realJava(Process launcher) throws IOException {
        String line = launcher.inputReader().readLine();
        List<String> command =
                new ArrayList<>(List.of(line.substring(0, line.indexOf(" -cp ")).split(" +", -1)));
        command.set(0, JAVA);
        return new ProcessBuilder(command).directory(directory.toFile());
    }

    private Process run(Map<String, String> environment) throws IOException {
        return run(environment, "broker");
    }

    private Process run(Map<String, String> environment, String arguments) throws IOException {
        Path script = Files.copy(Path.of("..", "pharos"), directory.resolve("pharos"));
        Files.createFile(
                Files.createDirectories(directory.resolve("app/target/pharos")).resolve("built"));
        Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                case "$*" in *PrintFlagsFinal*) exec '%s' "$@" ;; esac
                echo started ${SHOW_CHARSET:+$(locale charmap)} ${SHOW_OPTIONS:+"$@"}
                """.formatted(JAVA));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));

        ProcessBuilder start = new ProcessBuilder("bash", script.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true);
        start.command().addAll(List.of(arguments.split(" ", -1)));
        start.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
        start.environment().putAll(environment);
        return start.start();
    }
}
