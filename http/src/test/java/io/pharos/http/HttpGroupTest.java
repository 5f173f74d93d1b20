package io.pharos.http;

import static io.pharos.http.TwoGroups.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.Groups;
import io.pharos.http.ApiClient.Reply;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators, autoscalers and the workers themselves learn about a group that reads over HTTP. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpGroupTest {
    private TwoGroups brokers;
    private Groups groups;
    private ApiClient a;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        brokers = new TwoGroups(directory);
        groups = brokers.admin.groups();
        a = brokers.a;
    }

    @AfterAll
    void stop() {
        brokers.close();
    }

    private static void send(ApiClient at, String topic, int count) {
        at.batch(topic, Collections.nCopies(count, "{'text':'x'}").toArray(String[]::new))
                .ok();
    }

    @ParameterizedTest
    @ValueSource(strings = {"busy", "canary"})
    void groupThatIsBeingReadCannotBeDeleted(String group) {
        brokers.topicOnB(group);
        if (group.equals("canary")) {
            groups.create("stable", 2, Map.of());
            a.receive("stable", group, "").ok();
            groups.create(group, 2, Map.of("lane.of", "stable", "lane.percent", "50"));
        }
        a.receive(group, group, "").ok();

        CompletableFuture<Void> deletion = CompletableFuture.runAsync(() -> groups.delete(group));
        await().until(() -> a.receive(group, group, "").messages().isEmpty() && deletion.isDone());

        assertThatThrownBy(deletion::join).hasMessageContaining("is being read over HTTP");
        assertThat(groups.list()).contains(group);
    }

    @Test
    void deletionWaitsForAScriptThatHasJustEnded() {
        brokers.topicOnB("script");
        send(a, "script", 1);
        a.ack("script", "script", a.receive("script", "script", "").receipts()).ok();

        CompletableFuture<Void> deletion = CompletableFuture.runAsync(() -> groups.delete("script"));
        assertThat(groups.describe("script").members()).hasSize(1);
        brokers.clock.skip(30_000);

        deletion.join();
        assertThat(groups.list()).doesNotContain("script");
    }

    @Test
    void workerIsListedWhileItHoldsAMessageButNotForHours() {
        brokers.topicOnB("slow");
        send(a, "slow", 1);
        a.receive("slow", "slow", 1);

        brokers.clock.skip(14 * 60_000);
        assertThat(groups.describe("slow").members()).singleElement().asString().contains("http@127.0.0.1");

        brokers.clock.skip(60_000);
        assertThat(groups.describe("slow").members()).isEmpty();
    }

    @Test
    void newGroupIsOwedTheMessagesOfABrokerGroupThatItHasNotRead() {
        brokers.admin.topics().create("halves", 1);
        send(a, "halves", 500);
        send(brokers.b, "halves", 500);

        a.ack("halves", "halves", a.receive("halves", "halves", "").receipts()).ok();

        await().untilAsserted(() -> assertThat(groups.describe("halves").lag()).hasValue(999));
    }

    @Test
    void backlogCountsWhatIsNotFinishedOnEachBrokerGroupThatRuns() throws Exception {
        brokers.admin.topics().create("work", 2);
        send(a, "work", 3);
        send(brokers.b, "work", 4);
        brokers.clock.skip(90_000);

        JsonNode unread = a.backlog("scaled", "work").ok().json();
        assertThat(unread.get("messages").asInt()).isEqualTo(7);
        assertThat(unread.get("ageSeconds").asInt()).isBetween(90, 200);
        assertThat(unread.get("complete").asBoolean()).isTrue();
        assertThat(groups.list()).doesNotContain("scaled");

        brokers.node("b").stop();
        try {
            JsonNode part = a.backlog("scaled", "work").ok().json();
            assertThat(part.get("messages").asInt()).isEqualTo(3);
            assertThat(part.get("complete").asBoolean()).isFalse();
        } finally {
            brokers.startB();
        }

        List<String> receipts = field("receipt", a.receive("scaled", "work", 7));
        a.ack("scaled", "work", receipts.subList(2, 7)).ok();
        a.extend("scaled", "work", receipts.subList(0, 1), 600).ok();
        assertThat(brokers.b.backlog("scaled", "work").field("messages")).isEqualTo("2");
        a.ack("scaled", "work", receipts.subList(0, 2)).ok();
        assertThat(a.backlog("scaled", "work").field("ageSeconds")).isEqualTo("0");
        a.backlog("scaled", "misspelt").refused(ProblemCode.TOPIC_NOT_FOUND);
    }

    @Test
    void deadLetterRefusesALateAcknowledgementAndBeginsWithAttemptOne() {
        brokers.topicOnB("late");
        groups.create("late", 0, Map.of());
        send(a, "late", 1);
        List<String> receipts = a.receive("late", "late", "").receipts();
        brokers.clock.skip(31_000);
        await().until(() -> a.receive("late", "late", "").messages().isEmpty()
                && a.backlog("late", "late").field("messages").equals("0"));

        a.ack("late", "late", receipts).refused(ProblemCode.RECEIPT_EXPIRED, "dead letter");

        for (int attempt = 1; attempt <= 2; attempt++) {
            List<JsonNode> letters = brokers.b.receive("coroner", "%DLQ%late", 1);
            assertThat(field("attempt", letters)).containsExactly(Integer.toString(attempt));
            assertThat(field("originalTopic", letters)).containsExactly("late");
            brokers.b
                    .extend("coroner", "%DLQ%late", field("receipt", letters), 0)
                    .ok();
        }
    }

    @Test
    void resentDeadLetterCountsInTheBacklog() {
        brokers.topicOnB("resent");
        send(a, "resent", 1);
        String receipt = a.receive("resent", "resent", "").receipts().get(0);
        a.post(Operation.ACK, "resent", "resent", "{'failures':[{'receipt':'" + receipt + "','deadLetter':true}]}")
                .join()
                .ok();
        assertThat(a.backlog("resent", "resent").field("messages")).isEqualTo("0");

        await().ignoreExceptions()
                .until(() -> groups.deadLetters("resent").list(1).size() == 1);
        groups.deadLetters("resent").planResend().apply();

        await().until(() -> a.backlog("resent", "resent").field("messages").equals("1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyReceiveNamesTheQuotaThatHoldsMessagesBack(boolean isOfGroup) {
        String name = "metered-" + isOfGroup;
        brokers.admin.topics().create(name, 1);
        assertThat(a.receive(name, name, "").ok().json().has("throttled")).isFalse();
        QuotaSubject subject = isOfGroup ? QuotaSubject.group(name) : QuotaSubject.topic(name);
        assertThat(brokers.call("b", new SetQuota(new Quota(subject, Map.of(Limit.MESSAGES_OUT, 1L))))
                        .code())
                .isZero();
        send(brokers.b, name, 620);

        Reply empty = await().until(
                        () -> a.receive(name, name, "{'max':32,'invisibleSeconds':3600}"),
                        reply -> reply.messages().isEmpty());

        assertThat(empty.field("throttled")).contains("quota");
    }
}
