package io.pharos.console.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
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
        api = new ApiClient(cluster.startConsole());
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
                "/storage",
                "/quotas")) {
            assertThat(api.get(path).at("/failures/0/target").asText()).as(path).isEqualTo("b");
        }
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
