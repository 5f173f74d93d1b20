package io.pharos.app.admin.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.Cli;
import io.pharos.app.cli.Environment;
import io.pharos.app.fixture.OperatedCluster;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line as people type it who know other tools. */
class GuessedCommandsTest {
    private static final String ORDER = "{\n\t\"id\": 7\n}\n";

    @TempDir
    private static Path directory;

    private static OperatedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        cluster.startBroker("a");
        cluster.startBroker("b");
        cluster.ok("topic create Known");
        cluster.ok("group create billing");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Without a variable that names the cluster. */
    private static Cli.Result typed(String line) {
        return Cli.run(Environment.empty(), line.replace("ADDRESS", cluster.addresses() + Cli.TIMEOUT));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-n ADDRESS --json topic list",
                "topic -n ADDRESS list --json",
                "--output=json topic list -n ADDRESS"
            })
    void sharedOptionsMayComeFirst(String line) {
        assertThat(typed(line).out())
                .isEqualTo(cluster.ok("topic list -o json"))
                .contains("\"Known\"");
    }

    @Test
    void helpIsACommandAndHasSections() {
        assertThat(typed("help topic create").out())
                .isEqualTo(typed("topic create --help").out());
        assertThat(typed("help").out().lines().filter(line -> line.matches("[A-Z].*:| (produce|doctor|drain) [A-Z].*")))
                .map(line -> line.endsWith(":") ? line : line.split(" ", -1)[1])
                .containsExactly(
                        "Commands:",
                        "Start servers:",
                        "Work with messages:",
                        "produce",
                        "Control access and settings:",
                        "Check the cluster:",
                        "doctor",
                        "Change the cluster:",
                        "drain",
                        "Other commands:");
    }

    @Test
    void namesOfOtherToolsWork() {
        cluster.ok("send Guessed hello");

        assertThat(cluster.ok("receive Guessed --from-beginning --count 1")).isEqualTo("hello\n");
        assertThat(cluster.expect(2, "consume Guessed --from-beginning --from 1h")
                        .err())
                .contains("either");
    }

    @Test
    void lastPrintsTheNewestOfAllQueuesAndExits() {
        cluster.ok("topic create Recent --queues 2");
        assertThat(cluster.ok("consume Recent --last 3")).isEmpty();
        for (int n = 1; n <= 9; n++) {
            cluster.advanceWallClock(Duration.ofMillis(10));
            cluster.ok("produce Recent " + n + " --key k" + n * n);
        }

        assertThat(cluster.ok("consume Recent --last 3")).isEqualTo("7\n8\n9\n");
        assertThat(cluster.ok("consume Recent --last 100").lines()).hasSize(9);
        assertThat(cluster.expect(2, "consume Recent --last 3 --tag paid").err())
                .contains("message find --backward");
        assertThat(cluster.fails("consume Recnet --last 3")).contains("Recent");
    }

    @Test
    void indentedJsonTravelsAsOneMessageAndArrivesUnchanged() throws Exception {
        cluster.ok("produce Indented --file " + Files.writeString(directory.resolve("order.json"), ORDER));

        assertThat(cluster.ok("consume Indented --count 1 --raw")).isEqualTo(ORDER);
        assertThat(cluster.expect(0, "consume Indented --count 1").err()).contains("--raw");
        assertThat(cluster.runOnTerminal("produce Fragments", ORDER).err()).contains("--file -");
        assertThat(cluster.runOnTerminal("produce Whole --file -", ORDER).code())
                .isZero();
        assertThat(cluster.ok("consume Whole --last 5 --raw")).isEqualTo(ORDER);
        assertThat(cluster.fails("produce Whole --file " + directory.resolve("absent")))
                .contains("absent", "not read");
        assertThat(cluster.expect(2, "produce Whole x --file -").err()).contains("either");
    }

    @Test
    void rawOutputHasBinaryBodiesButNeverControlsATerminal() throws Exception {
        byte[] image = {(byte) 0x89, 'P', 0, '\n'};
        cluster.ok("produce Binary --file " + Files.write(directory.resolve("image"), image));
        cluster.ok("produce Escapes --file " + Files.writeString(directory.resolve("text"), "a\n\033[2J"));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Map<String, String> variables = Map.of("NAMESRV_ADDR", cluster.addresses());
        Environment pipe = new Environment(
                variables, InputStream.nullInputStream(), false, false, new PrintStream(bytes, true, UTF_8));
        Environment terminal = new Environment(variables, InputStream.nullInputStream(), true, true);

        Cli.run(pipe, "consume Binary --count 1 --raw" + Cli.TIMEOUT);

        assertThat(bytes.toByteArray()).isEqualTo(image);
        assertThat(Cli.run(terminal, "consume Binary --count 1 --raw" + Cli.TIMEOUT)
                        .out())
                .startsWith("base64:");
        assertThat(Cli.run(terminal, "consume Escapes --count 1 --raw" + Cli.TIMEOUT)
                        .out())
                .isEqualTo("a\n\\u001B[2J\n");
    }

    @Test
    void findMatchesAKeyWithASpaceAndTextThatJsonHasEscaped() throws Exception {
        cluster.ok("topic create People");
        URI topic = URI.create("http://127.0.0.1:" + cluster.serveHttp("a") + "/v1/topics/People/messages");
        for (String name : List.of("Grace Hopper", "Grace Kelly")) {
            HttpRequest send = HttpRequest.newBuilder(topic)
                    .headers("Pharos-Key", name, "Pharos-Delay", "1h")
                    .POST(HttpRequest.BodyPublishers.ofString("x"))
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(send, HttpResponse.BodyHandlers.ofString())
                            .body())
                    .contains("recallHandle");
        }
        cluster.ok("produce People {\"name\":\"\\u5f20\\u4e09\",\"url\":\"https:\\/\\/a.example\\/b\"}");

        assertThat(Cli.run(cluster.addresses(), List.of("message", "find", "People", "--key", "Grace Hopper"))
                        .out())
                .contains("Grace Hopper")
                .doesNotContain("Kelly");
        for (String text : List.of("张三", "https://a.example/b")) {
            assertThat(cluster.ok("message find People --text " + text)).contains("name");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "consume -n ADDRESS, Known",
        "-n ADDRESS topic describe, Known",
        "consume Known -n ADDRESS --group, billing",
        "group reset -n ADDRESS, billing",
        "group reset billing -n ADDRESS --topic, Known"
    })
    void completionProposesTheNamesThatFit(String line, String name) {
        assertThat(typed("completion names -- pharos " + line).out().lines())
                .contains(name)
                .doesNotContain(name.equals("Known") ? "billing" : "Known");
    }

    @Test
    void completionOfOtherValuesAsksNoServer() {
        assertThat(typed("completion names -- pharos produce Known -n 127.0.0.1:1")
                        .all())
                .isEmpty();
    }
}
