package io.pharos.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.PharosAdmin;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** OpenAPI Generator makes a Java client from the file that a broker serves, and a program uses it unchanged. */
@Tag(Tags.SOAK)
class GeneratedClientTest {
    private static final String GENERATOR = "org.openapitools:openapi-generator-cli:7.16.0";
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final String PROGRAM = """
        import java.util.List;
        import java.util.Map;
        import org.openapitools.client.ApiClient;
        import org.openapitools.client.ApiException;
        import org.openapitools.client.api.MessagesApi;
        import org.openapitools.client.model.*;

        public class Program {
            public static void main(String[] arguments) throws Exception {
                ApiClient client = new ApiClient();
                client.updateBaseUri(arguments[0]);
                MessagesApi api = new MessagesApi(client);
                api.send("T", "single", "k", "paid", null, null, null, null, null);
                Results sent = api.sendBatch("T", new Batch()
                        .addMessagesItem(new Message().base64(new byte[] {0, 1}).properties(Map.of("n", "1")))
                        .addMessagesItem(new Message().text("later").deliverAt(java.time.OffsetDateTime.now().plusHours(1))));
                api.recall("T", new Recall().handle(sent.getResults().get(1).getRecallHandle()));

                List<ReceivedMessage> messages = api.receive("g", "T", new Receive().max(9)).getMessages();
                System.out.println("text " + messages.get(0).getText() + " " + messages.get(0).getKey());
                System.out.println("bytes " + messages.get(1).getBase64().length + " " + messages.get(1).getProperties());
                List<String> receipts = messages.stream().map(ReceivedMessage::getReceipt).collect(java.util.stream.Collectors.toList());
                api.extend("g", "T", new Extend().receipts(receipts).invisibleSeconds(60));
                System.out.println("acknowledged " + api.ack("g", "T", new Ack().receipts(receipts)).getResults().size());
                try {
                    api.receive("g", "absent", new Receive());
                } catch (ApiException refusal) {
                    System.out.println("refused " + refusal.getCode());
                }
            }
        }
        """;

    @TempDir
    Path directory;

    @Test
    void clientWorksUnchanged() throws Exception {
        Prerequisites.requirePrograms("a generated client", "mvn");
        try (TestCluster cluster = TestCluster.local(directory.resolve("servers"))
                        .master("a")
                        .start();
                PharosAdmin admin = PharosAdmin.connect(cluster.namesrvAddr())) {
            String url = ApiClient.open(cluster.broker("a-1")).url();
            admin.topics().create("T", 1);
            run(
                    "mvn",
                    "-B",
                    "-q",
                    "dependency:copy",
                    "-Dartifact=" + GENERATOR,
                    "-DoutputDirectory=.",
                    "-Dmdep.stripVersion");
            run(
                    JAVA,
                    "-jar",
                    "openapi-generator-cli.jar",
                    "generate",
                    "-i",
                    url + "/v1/openapi.json",
                    "-g",
                    "java",
                    "--library",
                    "native");
            Files.writeString(directory.resolve("src/main/java/Program.java"), PROGRAM);
            run("mvn", "-B", "-q", "compile", "dependency:build-classpath", "-Dmdep.outputFile=classpath");

            String output = run(
                    JAVA, "-cp", "target/classes:" + Files.readString(directory.resolve("classpath")), "Program", url);

            assertThat(output.lines())
                    .containsExactly("text single k", "bytes 2 {n=1}", "acknowledged 2", "refused 404");
        }
    }

    private String run(String... command) throws IOException, InterruptedException {
        Path log = directory.resolve("output.log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as("%s", Files.readString(log))
                    .isTrue();
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }
}
