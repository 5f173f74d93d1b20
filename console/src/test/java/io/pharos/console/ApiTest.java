package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.drain.StopWrite;
import io.pharos.protocol.message.MessageId;
import io.pharos.suite.internal.Tags;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiTest {
    private static ConsoleFixture cluster;
    private static BrokerClient broker;
    private static ApiClient api;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new ConsoleFixture(directory);
        broker = cluster.startBroker("broker-a", Map.of());
        cluster.createTopic("known", 2);
        ConsoleFixture.commit(broker, "readers", "known", 0);
        api = new ApiClient(cluster.startConsole());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            400 | POST  | /topics | {'name':'a b'}                      | name       | a b
            400 | POST  | /topics | {}                                  | name       | required
            400 | POST  | /topics | {'name':'t','queues':0}             | queues     | 1 to 65535
            400 | POST  | /topics | {'name':'t','queues':1.5}           | queues     | whole number
            400 | POST  | /topics | {'name':'t','queue':4}              | queue      | unknown field
            400 | POST  | /topics | {'name':'t','permission':'x'}       | permission | rw, r, w or none
            400 | POST  | /topics | {'name':'t','attributes':'x'}       | attributes | KEY=VALUE
            404 | POST  | /topics | {'name':'t','brokers':['broker-b']} | brokers    | did you mean 'broker-a'
            409 | POST  | /topics | {'name':'known','queues':3}         | name       | already exists
            400 | POST  | /topics | {'name':                            | null       | not valid JSON
            400 | POST  | /topics | []                                  | null       | JSON object
            400 | PATCH | /topics/known | {'writeQueues':3}                | writeQueues | read queues
            409 | PATCH | /topics/known | {'readQueues':1,'writeQueues':1} | force       | hide the messages
            404 | GET   | /topics/knwon | ``                               | null        | did you mean 'known'
            400 | GET   | /topics?limit=-1                | ``             | limit       | 1 to 1000
            400 | GET   | /topics?sort=size               | ``             | sort        | name, messages, bytes
            400 | GET   | /history?minutes=361            | ``             | minutes     | 1 to 360
            404 | GET   | /groups/reader/history          | ``             | null        | did you mean 'readers'
            400 | GET   | /topics/known/messages?from=now | ``             | from        | not a time
            400 | GET   | /topics/known/messages?id=      | ``             | id          | empty
            400 | POST  | /topics/known/messages | {'body':''}             | body        | required
            400 | POST  | /topics/known/tail     | {'positions':{'a':1}}   | positions   | earlier response
            400 | POST  | /groups/readers/reset  | {'topic':'known','to':'x'} | to       | not a time
            400 | POST  | /groups/readers/dead-letters/resend | {'id':''}  | id          | required
            409 | PATCH | /brokers/broker-a/config | {'key':'fileReservedTime','value':'x'} | value | fileReservedTime
            404 | GET   | /brokers/127.0.0.1:1/config | ``                 | null        | does not exist
            409 | POST  | /brokers/broker-a/drain  | {}                    | null        | no other writable broker
            404 | POST  | /brokers/broker-a/drain  | {'ignoreGroups':'no'} | ignoreGroups | does not exist
            404 | GET   | /nothing | `` | null | not found
            """)
    void badInputNamesItsFieldAndCause(int status, String method, String path, String body, String field, String cause)
            throws Exception {
        JsonNode error = api.expect(status, method, path, body);

        assertThat(error.get("field").asText()).isEqualTo(field);
        assertThat(error.get("error").asText()).contains(cause);
    }

    @Test
    void oversizedRequestIsRefused() throws Exception {
        String body = "{'body':'" + "x".repeat(1 << 20) + "'}";

        assertThat(api.expect(413, "POST", "/topics/known/messages", body)
                        .get("error")
                        .asText())
                .contains("1 MiB");
    }

    @Test
    void topicsAreSearchedAndPagedAndChangesShowAtOnce() throws Exception {
        assertThat(api.get("/topics?q=page").get("total").asInt()).isZero();
        for (String name : new String[] {"page-a", "page%b|c", "page-d"}) {
            api.expect(200, "POST", "/topics", "{'name':'" + name + "','queues':2}");
        }
        api.expect(200, "PATCH", "/topics/page%25b%7Cc", "{'readQueues':1,'writeQueues':1,'force':true}");
        api.expect(200, "DELETE", "/topics/page-d", "");

        JsonNode page = api.get("/topics?q=PAGE&limit=1");

        assertThat(page.get("total").asInt()).isEqualTo(2);
        assertThat(page.get("topics").findValuesAsText("name")).containsExactly("page%b|c");
        assertThat(page.at("/topics/0/readQueues").asInt()).isEqualTo(1);
        assertThat(api.get("/topics?q=page&offset=1").findValuesAsText("name")).containsExactly("page-a");
    }

    @Test
    void tailReturnsEachMessageOnceAndCountsWhatItSkips() throws Exception {
        cluster.createTopic("tailed", 1);
        ConsoleFixture.send(broker, "tailed", "old");
        JsonNode first = api.expect(200, "POST", "/topics/tailed/tail", "{}");
        for (int i = 0; i < 105; i++) {
            ConsoleFixture.send(broker, "tailed", "new " + i);
        }

        JsonNode second = tailAfter(first);

        assertThat(first.findValuesAsText("body")).containsExactly("old");
        assertThat(second.findValuesAsText("body"))
                .hasSize(100)
                .startsWith("new 104")
                .endsWith("new 5");
        assertThat(second.get("skipped").asInt()).isEqualTo(5);
        assertThat(tailAfter(second).get("messages")).isEmpty();
    }

    private static JsonNode tailAfter(JsonNode page) throws Exception {
        return api.expect(200, "POST", "/topics/tailed/tail", "{'positions':" + page.get("positions") + "}");
    }

    @Test
    void listsTruncateBodiesAndALookupByIdDoesNot() throws Exception {
        cluster.createTopic("large", 1);
        String body = "a" + "😀".repeat(10_000);
        ConsoleFixture.send(broker, "large", body);

        JsonNode listed =
                api.get("/topics/large/messages?from=1970-01-01T00:00:00Z").at("/messages/0");
        JsonNode whole = api.get(
                        "/topics/large/messages?id=" + listed.get("offsetId").asText())
                .at("/messages/0");

        assertThat(listed.get("truncated").asBoolean()).isTrue();
        assertThat(listed.get("bodyBytes").asInt()).isEqualTo(40_001);
        assertThat(listed.get("body").asText()).isEqualTo("a" + "😀".repeat(4095));
        assertThat(whole.get("body").asText()).isEqualTo(body);
    }

    @Test
    void ageIsThatOfTheOldestUnconsumedMessage() throws Exception {
        cluster.createTopic("aging", 2);
        ConsoleFixture.send(broker, "aging", "consumed");
        long before = cluster.admin.clock().wallMillis();
        ConsoleFixture.send(broker, "aging", "waiting");
        long after = cluster.admin.clock().wallMillis();
        ConsoleFixture.commit(broker, "aging", "aging", 1);

        long asked = cluster.admin.clock().wallMillis();
        JsonNode queues = api.get("/groups/aging").at("/group/queues");

        assertThat(queues.at("/0/ageMillis").asLong())
                .isBetween(asked - after, cluster.admin.clock().wallMillis() - before);
        assertThat(queues.at("/0/ageMillis").isNumber()).isTrue();
        assertThat(queues.at("/1/ageMillis").isNull()).isTrue();
    }

    @Test
    void resentDeadLettersLeaveTheList() throws Exception {
        cluster.createTopic("failing", 1);
        MessageId id = ConsoleFixture.send(broker, "failing", "poison");
        ConsoleFixture.commit(broker, "failing", "failing", 1);
        ConsoleFixture.makeDeadLetter(broker, "failing", id);
        assertThat(api.get("/groups/failing/dead-letters").findValuesAsText("body"))
                .containsExactly("poison");

        assertThat(api.get("/groups/failing/dead-letters?tag=other").get("messages"))
                .isEmpty();
        api.expect(400, "POST", "/groups/failing/dead-letters/resend", "{'tag':''}");
        api.expect(409, "POST", "/groups/failing/dead-letters/drop", "{'topic':'failing','count':0}");

        api.expect(200, "POST", "/groups/failing/dead-letters/resend", "");

        assertThat(api.get("/groups/failing/dead-letters").get("messages")).isEmpty();
        assertThat(broker.ranges("%RETRY%failing", 1).get(0).max()).isEqualTo(1);
    }

    @Test
    void changeReportsItsOwnWarnings(@TempDir Path directory) throws Exception {
        try (ConsoleFixture own = new ConsoleFixture(directory)) {
            own.startBroker("broker-a", Map.of());
            ApiClient console = new ApiClient(own.startConsole());

            assertThat(console.expect(200, "POST", "/topics", "{'name':'orders','attributes':'message.type=FIFO'}")
                            .get("warnings")
                            .toString())
                    .contains("raises the feature level");
            assertThat(console.expect(200, "POST", "/topics", "{'name':'plain'}")
                            .get("warnings"))
                    .isEmpty();
        }
    }

    @Test
    void configurationIsEdited() throws Exception {
        api.expect(200, "PATCH", "/brokers/broker-a/config", "{'key':'fileReservedTime','value':'12'}");

        JsonNode config = api.get("/brokers/broker-a/config").get("config");

        assertThat(config.get("fileReservedTime").asText()).isEqualTo("12");
    }

    @Test
    void runningDrainCanBeReplacedAndUndone(@TempDir Path directory) throws Exception {
        try (ConsoleFixture own = new ConsoleFixture(directory)) {
            BrokerClient draining = own.startBroker("broker-a", Map.of());
            own.createTopic("unread", 1);
            ConsoleFixture.send(draining, "unread", "nobody consumes this");
            ApiClient client = new ApiClient(own.startConsole());
            String path = "/brokers/broker-a/drain";
            client.expect(200, "POST", path, "{'force':true}");
            await().atMost(ConsoleFixture.TIMEOUT)
                    .until(() -> client.get(path).findValuesAsText("kind").contains("unconsumed"));
            client.expect(200, "POST", path, "{'force':true,'ignoreTopics':['unread']}");
            await().atMost(ConsoleFixture.TIMEOUT)
                    .until(() -> client.get(path).at("/status/safeToStop").asBoolean());
            client.expect(200, "POST", path, "{'force':true}");

            client.expect(200, "DELETE", path, "");

            await().atMost(ConsoleFixture.TIMEOUT).until(() -> !new TopicRoutes(own.admin).isWriteStopped(draining));
            assertThat(client.get(path)).hasToString("{\"running\":false,\"status\":null,\"problem\":null}");
        }
    }

    @Test
    void drainFromElsewhereDoesNotInheritIgnoredTopics(@TempDir Path directory) throws Exception {
        try (ConsoleFixture own = new ConsoleFixture(directory)) {
            BrokerClient draining = own.startBroker("broker-a", Map.of());
            own.createTopic("unread", 1);
            ConsoleFixture.send(draining, "unread", "nobody consumes this");
            ApiClient client = new ApiClient(own.startConsole());
            String path = "/brokers/broker-a/drain";
            client.expect(200, "POST", path, "{'force':true,'ignoreTopics':['unread']}");
            await().atMost(ConsoleFixture.TIMEOUT)
                    .until(() -> !client.get(path).get("running").asBoolean());
            await().atMost(ConsoleFixture.TIMEOUT)
                    .until(() -> client.get(path).at("/status/safeToStop").asBoolean());

            new StopWrite(draining).resume(Roster.read(draining.client()));
            new FenceAdmin(own.admin).set("broker-a", null, "another drain", null);

            assertThat(client.get(path).findValuesAsText("kind")).contains("unconsumed");
        }
    }

    /** The broker reports a stuck queue after 30 s at the earliest. */
    @Test
    @Tag(Tags.SOAK)
    void stuckQueueHasItsReason(@TempDir Path directory) throws Exception {
        try (ConsoleFixture own = new ConsoleFixture(directory)) {
            BrokerClient strict = own.startBroker("broker-a", Map.of("stuckQueueSeconds", "30"));
            own.createTopic("orders", 1);
            ConsoleFixture.send(strict, "orders", "waiting");
            own.join(strict, "billing", "idle@1", "orders");
            ApiClient client = new ApiClient(own.startConsole());

            await().atMost(Duration.ofSeconds(100))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(
                            () -> assertThat(client.get("/groups/billing").findValuesAsText("stuck"))
                                    .anyMatch(reason -> reason.startsWith("not pulled for")));
        }
    }

    @Test
    void frozenBrokerIsMarkedAndItsFiguresAreUnknown(@TempDir Path directory) throws Exception {
        try (ConsoleFixture own = new ConsoleFixture(directory);
                ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            BrokerClient master = own.startBroker("broker-a", Map.of());
            own.createTopic("orders", 1);
            ConsoleFixture.send(master, "orders", "x");
            ConsoleFixture.commit(master, "billing", "orders", 0);
            new FenceAdmin(own.admin).set("broker-a", null, "maintenance", null);
            own.register("broker-a", 1, own.startUnregisteredBroker("empty", Map.of()));
            own.register("broker-z", 0, "127.0.0.1:" + frozen.getLocalPort());
            ApiClient client = new ApiClient(own.startConsole(null, Set.of(), Duration.ofSeconds(1)));

            // On a loaded machine, a healthy server can miss the probe timeout too.
            await().atMost(ConsoleFixture.TIMEOUT).untilAsserted(() -> {
                JsonNode groups = client.get("/groups");
                assertThat(groups.findValuesAsText("target")).containsExactly("broker-z");
                assertThat(groups.at("/failures/0/detail").asText()).contains("unresponsive");
                assertThat(groups.at("/groups/0/lag").isNull()).isTrue();
                JsonNode brokers = client.get("/cluster").at("/cluster/brokers");
                assertThat(brokers.at("/0/writesStopped").asBoolean()).isTrue();
                assertThat(brokers.at("/0/replicas/1/role").asText()).isEqualTo("slave");
                assertThat(brokers.at("/0/replicas/1/lagBytes").asLong())
                        .isPositive()
                        .isEqualTo(brokers.at("/0/replicas/0/stats/commitLogOffset")
                                        .asLong()
                                - brokers.at("/0/replicas/1/stats/commitLogOffset")
                                        .asLong());
                assertThat(brokers.at("/1/replicas/0/stats").isNull()).isTrue();
                assertThat(client.get("/samples").at("/samples/0/inPerSecond").isNull())
                        .isTrue();
            });
        }
    }
}
