package io.pharos.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.dist.Installation.Command;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands of the archive's systemd units and container files. */
@Tag(Tags.INTEGRATION)
class ArchiveTest {
    private final int nameServerPort = TestPorts.reserve();
    private final int brokerPort = TestPorts.reserve();
    private final String nameServerOption = " -n 127.0.0.1:" + nameServerPort;
    private Installation installation;

    @BeforeEach
    void unpack(@TempDir Path root) throws Exception {
        installation = new Installation(root);
    }

    @AfterEach
    void stop() {
        installation.close();
    }

    @Test
    void unitsServeAsANonRootUserAndAStopWithPendingDelaysIsASuccess() throws Exception {
        assertThat(installation.start("id -u").succeed().strip()).isNotEqualTo("0");
        installation.configure("nameserver.conf");
        installation.configure("broker.conf");
        Command nameServer = startUnit("nameserver", nameServerPort, "");
        Command broker = startUnit("broker", brokerPort, nameServerOption + " --set brokerIP1=127.0.0.1");
        await().until(() -> installation
                        .pharos("explain TBW102 --timeout 1m" + nameServerOption)
                        .exitCode()
                == 0);

        assertRoundTrip();
        installation
                .pharos("produce orders later --delay 1h --timeout 1m" + nameServerOption)
                .succeed();

        assertThat(broker.stop()).isEqualTo(4).isIn(successCodes("broker"));
        assertThat(nameServer.stop()).isIn(successCodes("nameserver"));
        assertThat(installation
                        .start("find /var/lib/pharos -mindepth 1 -perm /077")
                        .succeed())
                .as("what other users can access")
                .isEmpty();
    }

    @Test
    void serviceUserCanReadTheSecretsThatTheSecurityGuideCreates() throws Exception {
        List<String> blocks = Pattern.compile("(?s)```\\w*\n(.*?) *```")
                .matcher(Files.readString(installation.file("docs/security/security.md")))
                .results()
                .map(block -> block.group(1).stripIndent().strip())
                .toList();
        installation.configure("broker.conf");

        installation.runAsAdministrator(String.join(
                "\n",
                blocks.get(0),
                "cat >> /etc/pharos/broker.conf <<'END'",
                blocks.get(1),
                blocks.get(3),
                "END",
                blocks.get(2)));

        Command broker = startUnit("broker", brokerPort, nameServerOption + " --set brokerIP1=127.0.0.1");
        assertThat(broker.process().isAlive()).isTrue();
        assertThat(installation
                        .start("stat -c %a /etc/pharos/broker.conf /etc/pharos/users.key")
                        .succeed())
                .isEqualTo("600\n600\n");
    }

    @Test
    void composeAdmitsTheFirstConsoleUserWithoutARestart() throws Exception {
        int port = TestPorts.reserve();
        String command = installation.value("compose.yaml", "command:");
        assertThat(installation.file("compose.yaml")).content().contains("0.0.0.0:8080", "\"127.0.0.1:8080:8080\"");

        startContainerCommand(command.replace(":8080", ":" + port));

        assertThat(logIn(port)).isEqualTo(401);
        String addUser = installation.value("docs/start/install.md", "docker compose exec pharos pharos console ");
        Command adding = installation.pharos("console " + addUser.replaceFirst(" +#.*", ""));
        try (OutputStream password = adding.process().getOutputStream()) {
            password.write("long-enough\n".getBytes(UTF_8));
        }
        adding.succeed();
        assertThat(logIn(port)).isEqualTo(200);
    }

    private static int logIn(int port) throws IOException {
        HttpURLConnection login = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/api/session").toURL().openConnection();
        login.setRequestProperty("X-Requested-With", "test");
        login.setRequestProperty("Content-Type", "application/json");
        login.setDoOutput(true);
        login.getOutputStream().write("{\"name\": \"admin\", \"password\": \"long-enough\"}".getBytes(UTF_8));
        return login.getResponseCode();
    }

    @Test
    void linksOfThePagesStayInsideTheArchive() throws Exception {
        Pattern link = Pattern.compile("]\\((?!https?:)([^)#]+)");
        try (Stream<Path> files = Files.walk(installation.file(".").toRealPath())) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                assertThat(link.matcher(Files.readString(page)).results().map(found -> found.group(1)))
                        .as("dead links in %s", page)
                        .allMatch(target -> Files.exists(page.resolveSibling(target)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"Dockerfile, CMD", "compose.yaml, command:"})
    void containerCommandServes(String file, String key) throws Exception {
        Command server = startContainerCommand(installation.value(file, key));

        assertRoundTrip();

        assertThat(server.stop()).isEqualTo(143);
    }

    @Test
    void classPathHoldsOnlyListedJarsAndDoesNotFollowTheVersionLink() throws Exception {
        Path jar = installation.file("lib/pharos-app.jar");
        Files.copy(jar, installation.file("lib/pharos-app-0.0.1.jar"));

        String settings = installation
                .start("env JAVA_OPT=-XshowSettings:properties /opt/pharos/current/bin/pharos version")
                .succeed();

        assertThat(settings).contains(jar.toRealPath().toString()).doesNotContain("pharos-app-0.0.1", "/current/");
    }

    @Test
    void firstCommandCreatesTheClassArchiveThatLaterOnesLoad() throws Exception {
        installation.start("mkdir /var/lib/pharos/home").succeed();
        String command = "env HOME=/var/lib/pharos/home PHAROS_JAVA_OPTS=-Xlog:class+load"
                + " /opt/pharos/current/bin/pharos topic --help";

        assertThat(installation.start(command).succeed()).doesNotContain("(top)");
        await().ignoreExceptions()
                .until(() -> installation
                        .start("find /var/lib/pharos/home/.cache/pharos -mindepth 1 -size +0 -printf %P")
                        .succeed()
                        .matches("[0-9]+\\.jsa"));
        // The JVM leaves out the classes of jars whose path has a space, as this installation's has.
        assertThat(installation.start(command).succeed()).contains("source: shared objects file (top)");
        assertThat(installation.start("ls /var/lib/pharos/home/.cache/pharos").succeed())
                .matches("[0-9]+\\.jsa\n");
    }

    @Test
    void serverLoadsTheClassArchiveThatItsAdministratorHasCreated() throws Exception {
        String option = installation.value("docs/start/install.md", "/opt/pharos/current/bin/pharos ");
        assertThat(installation.file("docs/operations/upgrade.md")).content().contains("bin/pharos " + option);

        String created = installation
                .spawn(List.of(
                        "env",
                        "JAVA_TOOL_OPTIONS=-XX:+UseG1GC",
                        installation.file("bin/pharos").toString(),
                        option))
                .succeed();

        installation.configure("nameserver.conf");
        Command server = startUnit("nameserver", nameServerPort, "");
        assertThat(Path.of("/proc", Long.toString(server.process().pid()), "maps"))
                .content()
                .contains(created.strip().replace("pharos: created ", ""));
    }

    @Test
    void noticeNamesEveryLibraryWithALicense() throws Exception {
        List<String> named = Pattern.compile("(?m)^[\\w.-]+:(.+):(.+)\n.*\n  License: ")
                .matcher(Files.readString(installation.file("NOTICE")))
                .results()
                .map(library -> "lib/" + library.group(1) + "-" + library.group(2))
                .toList();

        assertThat(Files.readString(installation.file("lib/classpath")).split(":", -1))
                .filteredOn(jar -> !jar.startsWith("lib/pharos-"))
                .hasSizeGreaterThanOrEqualTo(named.size())
                .allMatch(jar -> named.stream().anyMatch(jar::startsWith));
    }

    @Test
    void commandChartAndImageShowOneVersionWithItsCommit() throws Exception {
        String release = System.getProperty("pharos.version");
        String version = installation.value("helm/pharos/Chart.yaml", "appVersion: ");

        assertThat(version).matches(Pattern.quote(release) + "[+]([0-9a-f]{8,}(-dirty)?|unknown)");
        assertThat(installation.value("helm/pharos/Chart.yaml", "version: ")).isEqualTo(release);
        assertThat(installation.pharos("version").succeed()).startsWith("pharos " + version + ", Java ");
        assertThat(installation.value("Dockerfile", "org.opencontainers.image.version="))
                .isEqualTo(version.replace("+", " org.opencontainers.image.revision="));
    }

    @Test
    void shipsTheS3Client() {
        assertThat(installation.file("lib/classpath"))
                .content()
                .contains("lib/pharos-s3-", "lib/s3-", "lib/url-connection-client-")
                .doesNotContain("netty-nio-client");
    }

    @Test
    void shipsTheHelmChartAndTheMonitoringFiles() {
        assertThat(installation.file("helm/pharos/templates/_server.tpl")).isNotEmptyFile();
        assertThat(installation.file("helm/pharos/scripts/start")).isNotEmptyFile();
        assertThat(installation.file("monitoring/alerts.yml")).isNotEmptyFile();
        assertThat(installation.file("monitoring/dashboard.json")).isNotEmptyFile();
    }

    @Test
    void incompleteInstallationNamesTheMissingJar() throws Exception {
        String jar = installation.value("lib/classpath", "").split(":", -1)[0];
        Files.delete(installation.file(jar));

        Command command = installation.pharos("version");

        assertThat(command.exitCode()).isEqualTo(1);
        assertThat(command.output())
                .contains(jar + " is missing", "unpack the archive again")
                .hasLineCount(1);
    }

    private Command startContainerCommand(String array) throws Exception {
        // This host has neither the container's name nor its free ports.
        String arrays = installation.value("Dockerfile", "ENTRYPOINT ")
                + array.replace("brokerIP1=pharos", "brokerIP1=localhost")
                        .replace("=9877", "=" + TestPorts.reserve())
                        .replace("=8082", "=" + TestPorts.reserve());
        return installation
                .start(arrays.replaceAll("[\\[\\]\",]", "") + " --port " + nameServerPort + " --broker-port "
                        + brokerPort)
                .awaitOutput("Ctrl-C stops.");
    }

    private Command startUnit(String server, int port, String options) throws Exception {
        return installation
                .startWithUmask(
                        unitValue(server, "UMask="),
                        unitValue(server, "ExecStart=") + " --listen 127.0.0.1:" + port + " --set metricsPort=0"
                                + options)
                .awaitOutput("boot success");
    }

    private List<Integer> successCodes(String server) throws Exception {
        return Stream.of(unitValue(server, "SuccessExitStatus=").split(" ", -1))
                .map(Integer::valueOf)
                .toList();
    }

    private String unitValue(String server, String key) throws Exception {
        return installation.value("systemd/pharos-" + server + ".service", key);
    }

    private void assertRoundTrip() throws Exception {
        String options = " --timeout 1m" + nameServerOption;
        installation.pharos("produce orders hello" + options).succeed();
        assertThat(installation.pharos("consume orders --count 1" + options).succeed())
                .isEqualTo("hello\n");
    }
}
