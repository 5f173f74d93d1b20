package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.protocol.broker.SendBack;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster changes while an operator uses the console. */
class OutageTest {
    private static final String RESET = "/groups/billing/reset";

    private ConsoleFixture cluster;
    private BrokerClient first;
    private BrokerClient second;
    private Console console;
    private ApiClient api;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new ConsoleFixture(directory);
        first = cluster.startBroker("a", Map.of());
        second = cluster.startBroker("b", Map.of());
        cluster.createTopic("orders", 1);
        for (BrokerClient broker : List.of(first, second)) {
            ConsoleFixture.send(broker, "orders", "old");
            ConsoleFixture.commit(broker, "billing", "orders", 0);
        }
        console = cluster.startConsole();
        api = new ApiClient(console);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void resetSkipsOnlyWhatItsPreviewCounted() throws Exception {
        ConsoleFixture.send(first, "orders", "after the preview");

        assertThat(api.expect(409, "POST", RESET, "{'topic':'orders','to':'latest','previewed':{'a':[1]}}")
                        .get("error")
                        .asText())
                .contains("the preview lacks queue 0 of b");
        assertThat(first.offsets().get("billing", "orders", 0)).isZero();

        api.expect(200, "POST", RESET, "{'topic':'orders','to':'latest','previewed':{'a':[1],'b':[1]}}");
        assertThat(first.offsets().get("billing", "orders", 0)).isEqualTo(1);
        assertThat(second.offsets().get("billing", "orders", 0)).isEqualTo(1);
    }

    @Test
    void repairsLeaveATopicThatWasRecreatedAfterTheirPreview() throws Exception {
        String topicId = api.get("/topics/orders/purge").get("topicId").asText();
        api.expect(200, "DELETE", "/topics/orders", "");
        cluster.createTopic("orders", 1);
        ConsoleFixture.send(first, "orders", "new");
        ConsoleFixture.commit(first, "billing", "orders", 0);

        api.expect(409, "POST", "/topics/orders/purge", "{'previewed':{'a':[1],'b':[1]},'topicId':'" + topicId + "'}");
        api.expect(
                409,
                "POST",
                "/groups/billing/skip",
                "{'topic':'orders','broker':'a','queueId':0,'offset':0,'id':'old'}");

        assertThat(first.ranges("orders", 1).get(0).countFrom(0)).isEqualTo(1);
        assertThat(first.offsets().get("billing", "orders", 0)).isZero();
    }

    private JsonNode latest(String path) throws Exception {
        JsonNode points = api.get(path).get("points");
        return points.get(points.size() - 1);
    }

    @Test
    void chartsSumTheBrokersAndForgetARecreatedTopic() throws Exception {
        console.sample();
        ConsoleFixture.makeDeadLetter(first, "billing", ConsoleFixture.send(first, "orders", "poison"));
        second.call(new SendBack(
                ConsoleFixture.send(second, "orders", "again").physicalOffset(), "billing", 18, null, null, false, 16));
        console.sample();

        for (String path : List.of("/history", "/groups/billing/history", "/topics/orders/history")) {
            assertThat(latest(path).get("lag").asLong()).as(path).isEqualTo(4);
            assertThat(latest(path).get("ageMillis").asLong()).as(path).isPositive();
            for (String rate : List.of("retriesPerSecond", "deadLettersPerSecond")) {
                assertThat(api.get(path).findValues(rate)).as(path + rate).anyMatch(value -> value.asDouble() > 0);
            }
        }
        assertThat(api.get("/topics/orders/history").findValues("producedPerSecond"))
                .anyMatch(value -> value.asDouble() > 0);

        api.expect(200, "DELETE", "/topics/orders", "");
        cluster.createTopic("orders", 1);
        console.sample();
        assertThat(api.get("/topics/orders/history").findValues("lag"))
                .isNotEmpty()
                .allMatch(lag -> lag.asLong() == 0);
    }

    @Test
    void listsHaveSizesAndPendingLettersOfAllBrokers() throws Exception {
        cluster.createTopic("empty", 1);
        ConsoleFixture.commit(first, "audit", "orders", 0);
        for (BrokerClient broker : List.of(first, first, second)) {
            ConsoleFixture.makeDeadLetter(broker, "billing", ConsoleFixture.send(broker, "orders", "poison"));
        }
        JsonNode letters = api.get("/groups/billing/dead-letters").get("messages");

        assertThat(api.get("/topics?sort=bytes").at("/topics/0/size/messages").asLong())
                .isEqualTo(5);
        assertThat(api.get("/topics/orders").at("/size/bytes").asLong()).isGreaterThan(500);
        assertThat(api.get("/topics?reverse=true").findValuesAsText("name")).containsExactly("orders", "empty");
        assertThat(api.get("/groups?sort=letters").findValuesAsText("pending")).containsExactly("3", "0");
        assertThat(api.get("/groups?state=attention").findValuesAsText("name")).containsExactly("billing");
        assertThat(api.get("/groups/billing").at("/group/deadLetters/oldest")).isEqualTo(letters.at("/0/storeTime"));

        api.expect(
                200,
                "POST",
                "/groups/billing/dead-letters/drop",
                "{'ids':['%s']}".formatted(letters.at("/2/offsetId").asText()));
        assertThat(api.get("/groups/billing").at("/group/deadLetters/newest")).isEqualTo(letters.at("/1/storeTime"));
        api.expect(200, "POST", "/groups/billing/dead-letters/resend", "");
        assertThat(api.get("/groups").findValuesAsText("pending")).containsExactly("0", "0");
        assertThat(api.get("/groups").findValuesAsText("growing")).containsOnly("false");
    }

    @Test
    void deadGroupIsNamedAndMakesTheTotalLagUnknown() throws Exception {
        cluster.stopBroker("b");
        await().atMost(ConsoleFixture.TIMEOUT)
                .until(() -> !Roster.read(cluster.admin).missing(Scope.ALL).isEmpty());

        for (String path : List.of(
                "/cluster",
                "/topics",
                "/topics/orders",
                "/topics/orders/messages?key=k",
                "/groups",
                "/groups/billing",
                "/groups/billing/dead-letters",
                "/groups/billing/history",
                "/clients",
                "/storage",
                "/quotas")) {
            assertThat(api.get(path).at("/failures/0/target").asText()).as(path).isEqualTo("b");
        }
        console.sample();
        console.sample();
        assertThat(latest("/groups/billing/history").toString()).contains("\"complete\":false", "\"lag\":1,");
        assertThat(api.get("/topics").at("/topics/0/size").isNull()).isTrue();
        assertThat(api.get("/groups").at("/groups/0/deadLetters").isNull()).isTrue();
        assertThat(api.get("/samples").at("/samples/0/lag").isNull()).isTrue();
        assertThat(api.get("/cluster").at("/cluster/brokers/1/sends/status").asText())
                .isEqualTo("group_down");
        assertThat(api.expect(502, "POST", RESET, "{'topic':'orders','to':'latest'}")
                        .get("error")
                        .asText())
                .contains("b has no registered replica");
        assertThat(first.offsets().get("billing", "orders", 0)).isZero();
    }
}
