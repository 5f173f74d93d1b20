package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.ApacheConsumer;
import io.pharos.interop.peer.ApacheProducer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Printed;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code mqadmin} prints the same for a Pharos name server as for Apache RocketMQ's. */
@Tag(Tags.INTEGRATION)
class MqAdminTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String UNDO = " || ";
    private static final int ENDLESS_SECONDS = 4;

    private static final Lab LAB = new Lab(MqAdminTest.class);
    private static final NameServer OURS = LAB.subject(Map.of());
    private static final NameServer THEIRS = LAB.nameServer(NameServer.Kind.STOCK);
    private static final String BOTH = OURS.address() + ";" + THEIRS.address();
    private static final Broker BROKER_A = LAB.broker(BrokerSpec.master("broker-a", BOTH));
    private static final Broker BROKER_B = LAB.broker(BrokerSpec.master("broker-b", BOTH));
    private static final MqAdmin ADMIN = LAB.mqAdmin();
    private static final Printed PRINTED = new Printed(Map.of(
            OURS.address(), "NS", THEIRS.address(), "NS", BROKER_A.address(), "ADDR-A", BROKER_B.address(), "ADDR-B"));
    private static final String LISTED_TOPIC =
            "{'topicName':'%s','readQueueNums':2,'writeQueueNums':2,'perm':6,'topicFilterType':'SINGLE_TAG'}";
    private static final String LISTED_GROUP = "{'groupName':'%s','consumeEnable':true}";

    @TempDir
    private static Path lists = Path.of("unset");

    private static String message = "";

    @BeforeAll
    static void aTopicWithMessagesAndClientsIsThere() throws IOException {
        BROKER_A.awaitRegistered(OURS, THEIRS);
        BROKER_B.awaitRegistered(OURS, THEIRS);
        ADMIN.topic(OURS.address(), "Orders", 4);
        writeList("topics.json", LISTED_TOPIC, "ListedA", "ListedB");
        writeList("groups.json", LISTED_GROUP, "listedA", "listedB");
        ApacheConsumer consumer = LAB.consumer(BOTH, "readers", List.of("Orders"));
        ApacheProducer producer = LAB.producer(BOTH, "writers");
        assertThat(producer.send("Orders", 0, 20).failure()).isEmpty();
        await("consumed").atMost(TIMEOUT).until(() -> consumer.seen() == 20);
        MqAdmin.Outcome sent = ADMIN.run(
                OURS.address(),
                "sendMessage",
                "-t",
                "Orders",
                "-p",
                "hi",
                "-k",
                "someKey",
                "-b",
                "broker-a",
                "-i",
                "0");
        Matcher id = Pattern.compile("[0-9A-F]{32}").matcher(sent.out());
        assertThat(id.find()).as("a message id in %s", sent).isTrue();
        message = id.group();
    }

    private static void writeList(String file, String entry, String... names) throws IOException {
        Files.writeString(
                lists.resolve(file),
                Arrays.stream(names)
                        .map(name -> entry.formatted(name).replace('\'', '"'))
                        .collect(Collectors.joining(",", "[", "]")));
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    static Stream<String> subCommands() {
        return MqAdmin.table(MqAdminTest.class);
    }

    @ParameterizedTest
    @MethodSource("subCommands")
    void subCommandOutputMatchesApache(String line) {
        if (line.startsWith("~")) {
            // The brokers' figures get more columns after 10 and 60 seconds, which may fall between the two runs.
            await(line).atMost(TIMEOUT).untilAsserted(() -> endsAndPrintsTheSame(line, true));
        } else {
            endsAndPrintsTheSame(line, false);
        }
    }

    private static void endsAndPrintsTheSame(String line, boolean measured) {
        boolean endless = line.contains("@");
        int seconds = endless ? ENDLESS_SECONDS : 30;
        MqAdmin.Outcome ours = run(seconds, OURS, line);
        MqAdmin.Outcome theirs = run(seconds, THEIRS, line);
        assertThat(ours.ended()).as("ours %s", ours).isEqualTo(endless ? "running" : "done");
        assertThat(theirs.ended()).as("theirs %s", theirs).isEqualTo(endless ? "running" : "done");
        assertThat(PRINTED.normal(ours.out(), measured)).isEqualTo(PRINTED.normal(theirs.out(), measured));
        assertThat(PRINTED.causes(ours.err())).isEqualTo(PRINTED.causes(theirs.err()));
    }

    @Test
    void theNameServersConfigurationShowsEveryKeyOfApache() {
        List<String> ours = keys(ADMIN.run(OURS.address(), "getNamesrvConfig").out());
        List<String> theirs =
                keys(ADMIN.run(THEIRS.address(), "getNamesrvConfig").out());
        assertThat(theirs).contains("listenPort", "supportActingMaster");
        assertThat(ours).containsAll(theirs);
    }

    private static MqAdmin.Outcome run(int seconds, NameServer server, String line) {
        int undo = line.indexOf(UNDO);
        String command = undo < 0 ? line : line.substring(0, undo);
        MqAdmin.Outcome outcome = ADMIN.run(seconds, server.address(), words(command));
        if (undo >= 0) {
            ADMIN.run(server.address(), words(line.substring(undo + UNDO.length())));
        }
        return outcome;
    }

    private static String[] words(String line) {
        return Arrays.stream(line.replaceFirst("^[~@]+", "").split(" ", -1))
                .map(word -> word.replace("{a}", BROKER_A.address())
                        .replace("{msg}", message)
                        .replace("{lists}", lists.toString())
                        .replace(
                                "{lab}",
                                BROKER_A.child().directory().resolve("export").toString()))
                .toArray(String[]::new);
    }

    private static List<String> keys(String config) {
        return config.lines()
                .filter(line -> line.contains("="))
                .map(line -> line.substring(0, line.indexOf('=')).trim())
                .distinct()
                .toList();
    }
}
