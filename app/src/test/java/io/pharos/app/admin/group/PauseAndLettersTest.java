package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.DeadLetter;
import io.pharos.admin.DeadLetterSelection;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.Plan;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.Cli;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.LiteConsumer;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pauses and selections of dead letters as operators use them, on two broker groups. */
@Tag(Tags.INTEGRATION)
class PauseAndLettersTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(300);

    private static OperatedCluster cluster;
    private static BrokerClient a;
    private static BrokerClient b;
    private static PharosClient client;
    private static PharosAdmin admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        a = cluster.startBroker("a");
        b = cluster.startBroker("b");
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
        admin = PharosAdmin.builder(cluster.addresses()).requestTimeout(LONG).connect();
        cluster.ok("topic create orders -q 1");
        cluster.ok("topic create refunds -q 1");
    }

    @AfterAll
    static void stop() {
        admin.close();
        client.close();
        cluster.close();
    }

    private static void letter(BrokerClient broker, String group, String topic, String body, String property) {
        Messages.sendBack(broker, group, Messages.send(broker, topic, body, "UNIQ_KEY=" + body, property), -1);
    }

    private static List<String> retries(String group) {
        return Stream.of(a, b)
                .flatMap(broker -> Messages.read(broker, "%RETRY%" + group, 0).stream())
                .map(record -> StandardCharsets.UTF_8.decode(record.body()).toString())
                .toList();
    }

    @Test
    void commandsOfTheManualResendEachLetterOnce() throws IOException {
        cluster.ok("group create billing");
        letter(a, "billing", "refunds", "rest", "KEYS=k");
        letter(a, "billing", "orders", "locked", "PHAROS_FAILURE_CAUSE=java.sql.SQLException: lock");
        letter(b, "billing", "orders", "closed", "PHAROS_FAILURE_CAUSE=java.sql.SQLException: closed");
        letter(b, "billing", "orders", "junk", "TAGS=test");
        letter(a, "billing", "orders", "alone", "KEYS=k");

        List<String> printed = Files.readAllLines(Path.of("../docs/operations/repairs.md")).stream()
                .filter(line -> line.matches("pharos (dlq|group pause|group resume) .*"))
                .map(line -> cluster.runOnTerminal(line.substring("pharos ".length()), "y\n")
                        .out())
                .toList();

        assertThat(printed.get(0)).contains("a ok paused", "b ok paused");
        assertThat(printed.get(1)).contains("a ok resumed", "b ok resumed");
        assertThat(printed.get(2)).contains("locked", "junk").doesNotContain("rest");
        assertThat(printed.get(3)).hasLineCount(2).contains("\"body\":\"closed\"");
        assertThat(printed.get(5)).contains("b ok 1 dropped");
        cluster.ok("dlq resend billing --id alone -y");
        assertThat(cluster.ok("dlq list")).contains("billing a 1 3", "billing b 0 1");
        cluster.expect(2, "dlq drop billing -y");
        cluster.expect(2, "dlq drop billing --cause= -y");
        cluster.expect(2, "dlq resend billing --rate 0 -y");
        cluster.ok("dlq resend billing -y");
        assertThat(retries("billing")).containsExactly("locked", "alone", "rest", "closed");
    }

    @Test
    void pauseCoversLanesAndResumeKeepsTheirOwnPause() {
        cluster.ok("group create stable");
        cluster.ok("group create canary --attribute lane.of=stable --attribute lane.percent=5");

        cluster.ok("group pause stable");
        assertThat(cluster.ok("group list")).contains("Group canary is paused.");
        assertThat(cluster.fails("group resume canary")).contains("pharos group resume stable");
        cluster.ok("group pause canary");
        assertThat(cluster.ok("group resume stable")).contains("lanes that are still paused: canary");
        cluster.ok("group resume canary");
        assertThat(cluster.ok("group resume stable")).doesNotContain("canary");
    }

    @Test
    void promotedLaneKeepsThePauseOfItsBaseGroup() {
        cluster.ok("group create halted");
        cluster.ok("group create successor --attribute lane.of=halted --attribute lane.percent=5");
        cluster.ok("group pause halted");

        cluster.ok("group promote successor");

        assertThat(cluster.ok("group list")).contains("Group successor is paused.");
        cluster.ok("group resume successor");
        cluster.ok("group resume halted");
    }

    @Test
    void planKeepsItsRateAndLeavesLaterLetters() {
        cluster.ok("group create bulk");
        for (int i = 0; i < 80; i++) {
            letter(i < 70 ? a : b, "bulk", "orders", "m" + i, "KEYS=x k" + i % 2);
        }
        DeadLetterSelection all = admin.groups().deadLetters("bulk");
        Plan resend = all.withKey("k0").planResend(50);
        Plan drop = all.withKey("k1").planDrop();
        letter(a, "bulk", "orders", "later", "KEYS=k0 k1");
        assertThat(List.of(resend, drop)).allMatch(plan -> plan.messages() == 40);

        long start = System.nanoTime();
        resend.apply();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(700));
        resend.apply();
        drop.apply();

        assertThat(retries("bulk")).hasSize(40).doesNotHaveDuplicates();
        assertThat(all.list(9)).extracting(DeadLetter::messageId).containsExactly("later");
        assertThat(all.until(Instant.EPOCH).list(9)).isEmpty();
    }

    @Test
    void pauseOutlastsUpdatesAndIsShownEverywhere(@TempDir Path directory) throws IOException {
        cluster.ok("topic create jobs -q 1");
        cluster.ok("group create workers");
        assertThat(cluster.fails("group pause worker")).contains("workers");
        cluster.ok("group pause workers -b a");
        assertThat(cluster.ok("group describe workers")).contains(", paused", "not paused on b");
        admin.groups().pause("workers");
        cluster.ok("group reset workers -t jobs --to earliest -y");
        List<String> seen = new CopyOnWriteArrayList<>();
        client.consumer("workers").subscribe("jobs").listen(message -> seen.add(message.text()));
        List.of(a, b).forEach(broker -> Messages.send(broker, "jobs", "job", "KEYS=job"));

        cluster.ok("group update workers --max-retries 3");
        Path file = directory.resolve("cluster.yaml");
        cluster.ok("apply -f " + Files.writeString(file, "groups: {workers: {attributes: {priority.factor: 5}}}"));

        assertThat(admin.groups().isPaused("workers")).isTrue();
        assertThat(cluster.ok("group list")).contains("Group workers is paused");
        assertThat(cluster.ok("export")).contains("paused: true");
        assertThat(cluster.fails("doctor")).containsOnlyOnce("pharos group resume workers");
        assertThat(cluster.run("drain status a").out()).contains("pharos group resume workers");
        await().until(() -> cluster.run("message trace jobs --key job").out().contains("the group is paused"));
        assertThat(seen).isEmpty();

        cluster.ok("apply -f " + Files.writeString(file, "groups: {workers: {paused: false}}"));
        await().until(() -> seen.size() == 2);
    }

    @Test
    void liteMessageUsesNoRetryDuringAPause() {
        cluster.ok("topic create chats --attribute message.type=LITE");
        cluster.ok("group create gateways --attribute lite.bind.topic=chats");
        cluster.ok("produce chats hello --lite alice");
        try (LiteConsumer consumer = client.consumer("gateways").startLite("chats")) {
            consumer.subscribe("alice");
            PoppedMessage held = consumer.receive(1, LONG, LONG).get(0);
            admin.groups().pause("gateways");
            consumer.changeInvisibleTime(held, Duration.ZERO);
            assertThat(consumer.receive(1, LONG, SHORT)).isEmpty();

            admin.groups().resume("gateways");

            assertThat(consumer.receive(1, LONG, LONG))
                    .extracting(popped -> popped.message().retries())
                    .containsExactly(0);
        }
    }

    @Test
    void orderedListenerKeepsTheMessageThatItGivesUpDuringAPause() {
        cluster.ok("topic create outage -q 1");
        cluster.ok("group create ledger");
        List.of("first", "second").forEach(body -> Messages.send(a, "outage", body, "KEYS=k"));
        List<String> calls = new CopyOnWriteArrayList<>();
        PushConsumer consumer = client.consumer("ledger")
                .subscribe("outage")
                .maxRetries(0)
                .listenInOrder(message -> {
                    calls.add(message.text());
                    if (calls.size() == 1) {
                        admin.groups().pause("ledger");
                        throw new IllegalStateException("the database is down");
                    }
                    admin.groups().resume("ledger");
                });
        try (consumer) {
            await().until(() -> calls.contains("second"));
        }

        assertThat(calls).containsExactly("first", "first", "second");
        assertThat(admin.groups().deadLetters("ledger").list(9)).isEmpty();
    }

    @Test
    void sendBackDuringAPauseUsesNoRetry() {
        cluster.ok("group create patient --max-retries 0");
        admin.groups().pause("patient");
        Messages.sendBack(a, "patient", Messages.send(a, "orders", "failed", "KEYS=k"), 1);
        admin.groups().resume("patient");

        await().untilAsserted(() -> assertThat(Messages.read(a, "%RETRY%patient", 0))
                .map(record -> record.reconsumeTimes())
                .containsExactly(0));
    }

    @Test
    void lettersOfOneMessageAreResentOnceToABroadcast() {
        cluster.ok("group create caches --attribute pop.broadcast=true");
        for (String body : List.of("one", "two")) {
            var sent = Messages.send(a, "orders", body, "UNIQ_KEY=" + body);
            for (int clients = 0; clients < 3; clients++) {
                Messages.sendBack(a, "caches", sent, -1);
            }
        }

        cluster.ok("dlq resend caches --id two -y");
        cluster.ok("dlq resend caches -y");

        assertThat(Messages.read(a, "%RETRY%caches", 0)).hasSize(2);
        assertThat(admin.groups().deadLetters("caches").list(9)).isEmpty();
    }

    @Test
    void resendToPollingConsumersIsRefusedUntilTheyReadTheRetryTopic() {
        cluster.ok("topic create polled -q 1");
        cluster.ok("group create pollers");
        letter(a, "pollers", "orders", "dead", "KEYS=k");
        PollConsumer plain = client.consumer("pollers").subscribe("polled").startPolling();
        try (plain) {
            await().until(() -> a.members("pollers").isPresent());
            assertThat(cluster.fails("dlq resend pollers -y")).contains("do not read %RETRY%pollers");
        }

        try (PollConsumer both = client.consumer("pollers")
                .subscribe("polled")
                .subscribe("%RETRY%pollers")
                .startPolling()) {
            await().until(() -> cluster.run("dlq resend pollers -y").out().contains("1 resent"));
            assertThat(both.poll(LONG)).map(message -> message.text()).containsExactly("dead");
        }
    }

    @Test
    void selectionIsWrittenAsInTheOtherCommands() {
        cluster.ok("group create typed");
        List.of("A", "B", "C", "D", "E").forEach(id -> letter(a, "typed", "orders", id, "TAGS=" + id));

        assertThat(cluster.fails("dlq resend typed --id E,missing -y")).contains("missing");
        cluster.ok("dlq resend typed --id A,B -y");
        cluster.ok("dlq resend typed --tag C||D -y");

        assertThat(retries("typed")).containsExactly("A", "B", "C", "D");
    }

    @Test
    void dateSelectsNoLetterOfItsOwnDayAndSaysHowToIncludeThem() {
        LocalDate today = LocalDate.now(ZoneId.systemDefault());
        cluster.ok("group create nightly");
        letter(a, "nightly", "orders", "fresh", "TAGS=t");

        for (String verb : List.of("drop nightly -y", "resend nightly -y", "list nightly", "export nightly")) {
            Cli.Result result = cluster.expect(0, "dlq " + verb + " --to " + today);
            assertThat(result.out()).doesNotContain("fresh");
            assertThat(result.err()).contains("to include the day, give --to " + today.plusDays(1));
        }

        assertThat(cluster.ok("dlq list nightly --to " + today.plusDays(2))).contains("fresh");
    }

    @Test
    void dropRefusesAnExpressionThatWouldSelectOtherTags() {
        cluster.ok("group create exact");
        letter(a, "exact", "orders", "first", "TAGS=a");
        letter(b, "exact", "orders", "second", "TAGS=b");
        DeadLetterSelection letters = admin.groups().deadLetters("exact");

        for (String tags : List.of("a||b", "*")) {
            assertThat(cluster.expect(2, "dlq drop exact -y --tag " + tags).err())
                    .contains("one tag at a time");
            assertThatThrownBy(() -> letters.withTag(tags).planDrop()).hasMessageContaining("one tag at a time");
            assertThat(letters.withTag(tags).list(10)).hasSize(2);
        }
        assertThatThrownBy(() -> letters.withTag(" a").planDrop()).hasMessageContaining("one exact tag");
        cluster.ok("dlq drop exact -y --tag c||d");

        letter(b, "exact", "orders", "both", "TAGS=a||b");
        assertThat(cluster.expect(0, "dlq drop exact -y --tag a||b").err()).contains("only that tag is selected");
        assertThat(cluster.ok("dlq list exact")).contains("first", "second").doesNotContain("both");
    }
}
