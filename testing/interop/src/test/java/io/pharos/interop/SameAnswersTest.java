package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.RawConnection;
import io.pharos.interop.peer.RawResponse;
import io.pharos.interop.peer.Requests;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the responses of a Pharos and an Apache RocketMQ name server. Two masters, one of them of the older release,
 * and a slave register with both.
 */
@Tag(Tags.INTEGRATION)
class SameAnswersTest {
    private static final Duration REGISTERED = Duration.ofMinutes(3);
    private static final String TOPIC = "Orders";

    private static final Lab LAB = new Lab(SameAnswersTest.class);
    private static final NameServer OURS = LAB.subject(Map.of());
    private static final NameServer THEIRS = LAB.nameServer(NameServer.Kind.STOCK);

    @BeforeAll
    static void startBrokers() {
        String both = OURS.address() + ";" + THEIRS.address();
        BrokerSpec first = BrokerSpec.master("broker-a", both);
        List<Broker> brokers = List.of(
                LAB.broker(first),
                LAB.broker(first.slave(1)),
                LAB.broker(BrokerSpec.master("broker-b", both).as(Broker.Kind.OLD_STOCK)));
        brokers.forEach(broker -> broker.awaitRegistered(OURS, THEIRS));
        MqAdmin admin = LAB.mqAdmin();
        admin.mustSucceed(THEIRS.address(), "updateTopic", "-c", "lab", "-t", TOPIC, "-r", "6", "-w", "4");
        for (NameServer server : List.of(OURS, THEIRS)) {
            await(TOPIC + " at " + server.address())
                    .atMost(REGISTERED)
                    .untilAsserted(() -> assertThat(server.route(TOPIC).body())
                            .contains("broker-a")
                            .contains("broker-b"));
        }
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {RawConnection.VERSION_5_5_0, RawConnection.VERSION_4_9_3})
    void everyRouteMatchesApacheInBothDialects(int version) {
        List<String> topics = THEIRS.call(Requests.TOPIC_LIST, Map.of())
                .json()
                .getJSONArray("topicList")
                .toJavaList(String.class);
        assertThat(topics).contains(TOPIC, "broker-a", "broker-b", "lab");
        for (String topic : topics) {
            RawResponse ours = RawConnection.callOnce(OURS.port(), Requests.ROUTE, version, Map.of("topic", topic));
            RawResponse theirs = RawConnection.callOnce(THEIRS.port(), Requests.ROUTE, version, Map.of("topic", topic));
            assertSame(topic, ours, theirs);
            assertThat(ours.body().contains("{0:")).isEqualTo(theirs.body().contains("{0:"));
            assertThat(ours.body().contains("{\"0\":")).isEqualTo(theirs.body().contains("{\"0\":"));
        }
    }

    /** Apache's client for Go 2.1.2 maps keys by this order. */
    @Test
    void routeListsItsGroupsInTheOrderOfApache() {
        assertThat(groupsInRoute(OURS)).isEqualTo(groupsInRoute(THEIRS)).containsExactly("broker-b", "broker-a");
    }

    private static List<String> groupsInRoute(NameServer server) {
        var queues = server.route(TOPIC).json().getJSONArray("queueDatas");
        return IntStream.range(0, queues.size())
                .mapToObj(i -> queues.getJSONObject(i).getString("brokerName"))
                .toList();
    }

    @Test
    void oldClientGetsStandardJsonOnRequest() {
        Map<String, String> fields = Map.of("topic", TOPIC, "acceptStandardJsonOnly", "true");
        RawResponse ours = RawConnection.callOnce(OURS.port(), Requests.ROUTE, RawConnection.VERSION_4_9_3, fields);
        RawResponse theirs = RawConnection.callOnce(THEIRS.port(), Requests.ROUTE, RawConnection.VERSION_4_9_3, fields);
        assertSame(TOPIC, ours, theirs);
        assertThat(ours.body()).contains("{\"0\":");
        assertThat(theirs.body()).contains("{\"0\":");
    }

    @ParameterizedTest
    @ValueSource(ints = {Requests.CLUSTER_INFO, Requests.TOPIC_LIST, 311, 312, 313})
    void listsWithoutParametersMatchApache(int code) {
        assertSame("request " + code, OURS.call(code, Map.of()), THEIRS.call(code, Map.of()));
    }

    /** The named broker depends on Apache RocketMQ's hash order, so any registered one is correct. */
    @Test
    void systemTopicsMatchApacheAndNameARegisteredBroker() {
        RawResponse ours = OURS.call(304, Map.of());
        RawResponse theirs = THEIRS.call(304, Map.of());
        assertThat(ours.code()).isZero().isEqualTo(theirs.code());
        assertThat(Set.copyOf(ours.json().getJSONArray("topicList")))
                .isEqualTo(Set.copyOf(theirs.json().getJSONArray("topicList")));
        String members = OURS.call(Requests.CLUSTER_INFO, Map.of()).body();
        assertThat(members).contains('"' + ours.json().getString("brokerAddr") + '"');
        assertThat(members).contains('"' + theirs.json().getString("brokerAddr") + '"');
    }

    @Test
    void clusterTopicsAndGroupMembersMatchApache() {
        Map<String, String> cluster = Map.of("cluster", "lab");
        assertSame("topics by cluster", OURS.call(224, cluster), THEIRS.call(224, cluster));
        Map<String, String> group = Map.of("clusterName", "lab", "brokerName", "broker-a");
        RawResponse ours = OURS.call(901, group);
        assertThat(ours.code()).isZero();
        assertThat(ours.canonicalBody()).isEqualTo(THEIRS.call(901, group).canonicalBody());
    }

    /** The remarks differ only in the middle line, which names the cause. */
    @Test
    void unknownTopicGetsTheSameRemark() {
        RawResponse ours = OURS.route("Nobody");
        RawResponse theirs = THEIRS.route("Nobody");
        assertThat(ours.code()).isEqualTo(Requests.TOPIC_NOT_EXIST).isEqualTo(theirs.code());
        assertThat(String.valueOf(ours.remark()).replaceFirst("\nLikeliest cause: [^\n]+\\.\n", "\n"))
                .isEqualTo(theirs.remark())
                .isNotEqualTo(ours.remark());
    }

    /** Only a request with a revision can get "unchanged". Apache RocketMQ ignores the field. */
    @Test
    void pollWithRevisionGetsUnchangedFromPharosAndAFullRouteFromApache() {
        RawResponse whole = OURS.route(TOPIC);
        Map<String, String> poll =
                Map.of("topic", TOPIC, "revision", whole.fields().get("revision"));

        RawResponse ours = OURS.call(Requests.ROUTE, poll);
        assertThat(ours.code()).isEqualTo(31_090);
        assertThat(ours.body()).isEmpty();
        assertThat(ours.fields()).isEqualTo(whole.fields());
        RawResponse theirs = THEIRS.call(Requests.ROUTE, poll);
        assertThat(theirs.code()).isZero();
        assertThat(theirs.canonicalBody()).isEqualTo(whole.canonicalBody());
    }

    private static void assertSame(String what, RawResponse ours, RawResponse theirs) {
        assertThat(ours.code()).as(what).isEqualTo(theirs.code());
        assertThat(ours.remark()).as(what).isEqualTo(theirs.remark());
        Map<String, String> fields = new TreeMap<>(ours.fields());
        // The only field that Apache RocketMQ lacks: the revision of a route response.
        String revision = fields.remove("revision");
        assertThat(revision == null || revision.matches("[0-9a-z]+-[0-9]+(-u)?"))
                .as(what + " " + revision)
                .isTrue();
        assertThat(fields).as(what).isEqualTo(theirs.fields());
        assertThat(ours.canonicalBody()).as(what).isEqualTo(theirs.canonicalBody());
    }
}
