package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.ClientCalls;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.LogLines;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A whole broker on loopback. */
class BrokerTest {
    @TempDir
    private Path folder;

    private BrokerRig rig;

    @BeforeEach
    void open() throws IOException {
        rig = new BrokerRig();
    }

    @AfterEach
    void close() {
        rig.close();
    }

    /** Sends a consumer's first heartbeat for a group. */
    private void join(Broker broker, String group) throws Exception {
        SortedMap<String, Membership> groups = new TreeMap<>(Map.of(group, GroupFixture.member(group)));
        HeartBeatBody first = new HeartBeatBody("c", new TreeSet<>(), groups, 0, false);
        assertThat(rig.ask(broker, HeartBeat.of(first)).code()).isZero();
    }

    @Test
    void sentMessagesArePulledEvenAfterARestart() throws Exception {
        Broker broker = rig.broker(folder);
        assertThat(rig.send(broker, "T", "one", "").code()).isZero();
        assertThat(rig.send(broker, "T", "two", "").code()).isZero();
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 0, 0)))).containsExactly("one", "two");
        assertThat(broker.stop().isNothing()).isTrue();

        Broker again = rig.broker(folder);
        assertThat(BrokerRig.bodies(rig.ask(again, BrokerRig.pull("T", 1, 0)))).containsExactly("two");
        assertThat(rig.ask(again, BrokerRig.pull("T", 2, 0)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void longPollIsCompletedByTheNextMessage() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "one", "");
        CompletableFuture<Command> held = rig.asking(broker, BrokerRig.pull("T", 1, 60_000));
        // Answered on the same event loop, so the pull before it is being held by now.
        assertThat(rig.ask(broker, BrokerRig.pull("T", 1, 0)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(held).isNotDone();
        rig.send(broker, "T", "two", "");
        assertThat(BrokerRig.bodies(held.get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS)))
                .containsExactly("two");
    }

    @Test
    void shutdownCompletesLongPolls() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "one", "");
        CompletableFuture<Command> held = rig.asking(broker, BrokerRig.pull("T", 1, 60_000));
        // Answered on the same event loop, so the pull before it is being held by now.
        assertThat(rig.ask(broker, BrokerRig.pull("T", 1, 0)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(broker.stop().isNothing()).isTrue();
        assertThat(held.get(60, TimeUnit.SECONDS).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void resetReachesALongPoll() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "one", "");
        join(broker, "consumers");
        CompletableFuture<Command> held = rig.asking(broker, BrokerRig.pull("T", 1, 60_000));
        // Answered on the same event loop, so the pull before it is being held by now.
        assertThat(rig.ask(broker, BrokerRig.pull("T", 1, 0)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(rig.ask(broker, new InvokeBrokerToResetOffset("consumers", "T", 0, 0L, -1, true))
                        .code())
                .isZero();
        assertThat(held.get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS).code())
                .isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
    }

    @Test
    void pullByAnOmittedSubscriptionRequestsAFullHeartbeat() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "one", "");
        assertThat(isAskedForAll(broker, 1, false)).isFalse();
        PullMessage next =
                new PullMessage(false, "g", "T", 0, 0, 32, PullMessage.SUSPEND, 0, 60_000, null, 2, "TAG", null);
        CompletableFuture<Command> early = rig.asking(broker, next);

        assertThat(isAskedForAll(broker, 1, true)).isTrue();
        assertThat(early).isNotDone();
        assertThat(isAskedForAll(broker, 2, false)).isFalse();
        assertThat(BrokerRig.bodies(early.get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS)))
                .containsExactly("one");
        assertThat(isAskedForAll(broker, 2, true)).isFalse();
    }

    /** Sends a heartbeat of the second version, whose fingerprint leaves out the versions of subscriptions. */
    private boolean isAskedForAll(Broker broker, long version, boolean isShort) throws Exception {
        Membership full = GroupFixture.member("g", Subscription.toTags("T", "*", version));
        Membership said = isShort ? GroupFixture.member("g") : full;
        SortedMap<String, Membership> groups = new TreeMap<>(Map.of("g", said));
        Command answer = rig.ask(broker, HeartBeat.of(new HeartBeatBody("c", new TreeSet<>(), groups, 7, isShort)));
        assertThat(answer.code()).isZero();
        return Boolean.parseBoolean(answer.ext().get("IS_SUB_CHANGE"));
    }

    @Test
    void clientRejectedForItsIdCannotPull() throws Exception {
        Broker broker = rig.broker(folder, "refuseDuplicateClientIds", "true");
        rig.send(broker, "T", "one", "");
        join(broker, "consumers");
        SortedMap<String, Membership> groups = new TreeMap<>(Map.of("consumers", GroupFixture.member("consumers")));
        HeartBeatBody same = new HeartBeatBody("c", new TreeSet<>(), groups, 0, false);
        try (BrokerRig other = new BrokerRig()) {
            Command refused = other.ask(broker, HeartBeat.of(same));
            assertThat(refused.remark()).startsWith("client id [c] is in use by");

            assertThat(other.ask(broker, BrokerRig.pull("T", 0, 0)).remark()).isEqualTo(refused.remark());
        }
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 0, 0)))).containsExactly("one");
    }

    @Test
    void administratorsKeepNoClientWaiting() throws Exception {
        BrokerConfig config = BrokerRig.config(folder);
        BrokerThreads threads = BrokerThreads.start(config, Clock.system());
        CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            Broker broker = rig.broker(config, threads);
            for (int i = 0; i < 10; i++) {
                threads.admin().execute(done::join);
            }
            assertThat(rig.send(broker, "new", "one", "").code()).isZero();
            join(broker, "g");
            assertThat(rig.ask(broker, new SearchOffsetByTimestamp("new", 0, 0, true, null))
                            .code())
                    .isZero();
        } finally {
            done.complete(null);
        }
    }

    @Test
    void aProducerIsServedUntilItsConnectionEnds() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "first", "");
        AtomicInteger served = new AtomicInteger();
        CompletableFuture<Integer> refused = CompletableFuture.supplyAsync(() -> {
            try {
                while (true) {
                    int code = rig.send(broker, "T", "next", "").code();
                    if (code != 0) {
                        return code;
                    }
                    served.incrementAndGet();
                }
            } catch (Exception ended) {
                return 0;
            }
        });
        await().until(() -> served.get() > 0);
        assertThat(broker.stop().isNothing()).isTrue();
        assertThat(refused.get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isZero();
    }

    @Test
    void shutdownReportsPendingDelayedMessages() throws Exception {
        Broker broker = rig.broker(folder);
        assertThat(rig.send(broker, "T", "later", "DELAY\u000118\u0002").code()).isZero();
        try (LogLines log = new LogLines(Broker.class.getName())) {
            Broker.LeftBehind left = broker.stop();
            assertThat(left.isNothing()).isFalse();
            assertThat(left.sentence()).isEqualTo("1 delayed messages wait for its next start");
            assertThat(log.of("broker stopped"))
                    .singleElement()
                    .asString()
                    .endsWith("leftBehind=[" + left.sentence() + "]");
        }
    }

    @Test
    void shutdownReportsFailedWrites() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "one", "");
        join(broker, "g");
        BrokerRig.blockTable(folder, "consumerOffset.json");
        assertThat(rig.ask(broker, new UpdateConsumerOffset("g", "T", 0, 1)).code())
                .isZero();
        Broker.LeftBehind left = broker.stop();
        assertThat(left.isNothing()).isFalse();
        assertThat(left.sentence()).startsWith("offsets were not stored").contains("consumerOffset.json");
    }

    @Test
    void secondBrokerOnTheDirectoryIsRejectedWithoutHarm() throws Exception {
        Broker broker = rig.broker(folder);
        assertThatThrownBy(() -> rig.broker(folder))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("store directory " + folder + " is in use by another broker")
                .hasMessageContaining("storePathRootDir");
        assertThat(rig.send(broker, "T", "one", "").code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/commitlog", "log"})
    void secondBrokerOnTheCommitLogIsRejectedWithoutHarm(String name) throws Exception {
        Path log = folder.resolve(name);
        Broker broker = rig.broker(folder.resolve("a"), "storePathCommitLog", log.toString());
        assertThat(rig.send(broker, "T", "one", "").code()).isZero();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> rig.broker(folder.resolve("b"), "storePathCommitLog", log.toString()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("commit log " + log + " is in use by another broker")
                    .hasMessageContaining("storePathCommitLog");
        }
        assertThat(rig.send(broker, "T", "two", "").code()).isZero();
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 0, 0)))).containsExactly("one", "two");
        broker.close();
        assertThat(rig.broker(folder.resolve("b"), "storePathCommitLog", log.toString())
                        .port())
                .isPositive();
    }

    @Test
    void commitLogIsUsedEvenIfItsLockCannotBeCreated() throws Exception {
        Files.createDirectory(folder.resolve("log.lock"));
        Broker broker = rig.broker(
                folder.resolve("a"), "storePathCommitLog", folder.resolve("log").toString());
        assertThat(rig.send(broker, "T", "one", "").code()).isZero();
    }

    @Test
    void portInUseFailsStartupAndReleasesTheDirectory() throws Exception {
        try (ServerSocket other = new ServerSocket(TestPorts.reserve(), 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(other.getLocalPort());
            assertThatThrownBy(() -> rig.broker(folder, "listenPort", port))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("address in use");
        }
        assertThat(rig.send(rig.broker(folder), "T", "one", "").code()).isZero();
    }

    @Test
    void whatAnOperatorAllowsIsInTheRoutesAtOnce() throws Exception {
        try (NameServer names = nameServer("0")) {
            // The periodic registration would report it too, but only after the test has timed out.
            Broker broker = rig.broker(
                    folder.resolve("broker"), "namesrvAddr", names.address(), "registerNameServerPeriod", "60000");
            rig.send(broker, "T", "one", "");
            await().atMost(BrokerRig.TIMEOUT).until(() -> permission(names) == 6);
            ByteBuffer update = ByteBuffer.wrap("brokerPermission=4".getBytes(StandardCharsets.UTF_8));
            assertThat(rig.ask(broker, new UpdateBrokerConfig(update)).code()).isZero();
            await().atMost(BrokerRig.TIMEOUT).until(() -> permission(names) == 4);
        }
    }

    private int permission(NameServer names) throws Exception {
        Command route = rig.asking(names.address(), new GetRouteInfo("T", true, false, null, null))
                .get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return route.code() == 0
                ? RouteCodec.decode(route.body()).queues().get(0).permission()
                : -1;
    }

    @Test
    void aTopicIsOrderedOnceTheNameServersSaySo() throws Exception {
        try (NameServer names = nameServer("0")) {
            assertThat(rig.asking(names.address(), new PutKvConfig("ORDER_TOPIC_CONFIG", "T", "b:4"))
                            .get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .code())
                    .isZero();
            Broker broker = rig.broker(folder.resolve("broker"), "namesrvAddr", names.address());
            rig.send(broker, "T", "one", "");
            await().atMost(BrokerRig.TIMEOUT)
                    .untilAsserted(() -> assertThat(StandardCharsets.UTF_8
                                    .decode(rig.ask(broker, new GetTopicConfig("T", null))
                                            .body())
                                    .toString())
                            .contains("\"order\":true"));
        }
    }

    @Test
    void shutdownReportsFailedUnregistrations() throws Exception {
        try (NameServer told = nameServer("0")) {
            NameServer gone = nameServer("0");
            Broker broker = rig.broker(
                    folder.resolve("broker"), "metricsPort", "0", "namesrvAddr", told.address() + ";" + gone.address());
            await().untilAsserted(() -> assertThat(get(broker, "/metrics").body())
                    .contains("pharos_name_servers{registered=\"true\"} 2.0"));
            gone.close();
            Broker.LeftBehind left = broker.stop();
            assertThat(left.untold()).containsOnlyKeys(gone.address());
            assertThat(left.sentence()).startsWith("unregistering from name servers failed: {" + gone.address() + "=");
        }
    }

    private NameServer nameServer(String port) throws Exception {
        return TestCluster.loneNameServer(Files.createTempDirectory(folder, "nameserver"))
                .start("listenPort=" + port);
    }

    @Test
    void aBrokerIsReadyWhenClientsFindIt() throws Exception {
        String port = Integer.toString(TestPorts.reserve());
        Broker broker = rig.broker(folder.resolve("broker"), "metricsPort", "0", "namesrvAddr", "127.0.0.1:" + port);
        HttpResponse<String> lost = get(broker, "/readyz");
        assertThat(lost.statusCode()).isEqualTo(503);
        assertThat(lost.body()).startsWith("no name server has this broker: 127.0.0.1:" + port);
        assertThat(get(broker, "/metrics").body())
                .contains("pharos_name_servers{registered=\"false\"} 1.0")
                .containsPattern("pharos_disk_used_percent [0-9]");

        try (NameServer server = nameServer(port)) {
            assertThat(server.port()).isPositive();
            await().atMost(BrokerRig.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(get(broker, "/readyz").body()).isEqualTo("ready\n"));
            assertThat(get(broker, "/metrics").body()).contains("pharos_name_servers{registered=\"true\"} 1.0");
        }
    }

    @Test
    void aNameOfSeveralNameServersIsLookedUp() throws Exception {
        String port = Integer.toString(TestPorts.reserve());
        Broker broker = rig.broker(
                folder, "metricsPort", "0", "namesrvAddr", "localhost:" + port, "fetchNameSrvAddrByDnsLookup", "true");
        await().atMost(BrokerRig.TIMEOUT)
                .untilAsserted(() -> assertThat(get(broker, "/readyz").body()).contains(" 127.0.0.1:" + port + " "));
    }

    @Test
    void aChangedTopicTakesAllOthersAlongWhereTheFileAsksForIt() throws Exception {
        BrokerConfig usual = BrokerRig.config(folder);
        BrokerConfig whole = BrokerRig.config(folder, "enableSingleTopicRegister", "true");
        assertThat(NameServers.settings(usual).size().partsFrom()).isEqualTo(1_000);
        assertThat(NameServers.settings(whole).size().partsFrom()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void aRegistrationComesAsOftenAsTheFileSays() throws Exception {
        BrokerConfig config = BrokerRig.config(folder, "registerNameServerPeriod", "45000");
        assertThat(NameServers.settings(config).period()).isEqualTo(Duration.ofSeconds(45));
    }

    private static HttpResponse<String> get(Broker broker, String path) throws Exception {
        URI uri = URI.create(broker.metricsUrl().orElseThrow() + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void whatIsWrongInAGroupIsShownToOperatorsAndAdministrators() throws Exception {
        Broker broker = rig.broker(folder, "metricsPort", "0");
        try (BrokerRig other = new BrokerRig()) {
            rig.ask(broker, HeartBeat.of(subscribing("red")));
            other.ask(broker, HeartBeat.of(subscribing("blue")));

            List<String> metrics =
                    List.of("pharos_duplicate_client_ids 1.0", "pharos_mixed_groups 1.0", "pharos_stuck_queues 0.0");
            await().atMost(BrokerRig.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(get(broker, "/metrics").body().lines()).containsAll(metrics));
            ConsumerConnections seen = ConsumerConnections.decode(
                    rig.ask(broker, new GetConsumerConnectionList("g")).body());
            assertThat(seen.findings())
                    .hasSize(2)
                    .anySatisfy(finding -> assertThat(finding).contains("topic[T] as [blue] against [red]"))
                    .anySatisfy(finding -> assertThat(finding).startsWith("client id[c] is used by"));
        }
    }

    private static HeartBeatBody subscribing(String tag) {
        return subscribing("c", tag);
    }

    private static HeartBeatBody subscribing(String clientId, String tag) {
        Membership membership = GroupFixture.member("g", Subscription.toTags("T", tag, 1));
        return new HeartBeatBody(clientId, new TreeSet<>(), new TreeMap<>(Map.of("g", membership)), 0, false);
    }

    @Test
    void eachMemberOfAGroupPullsWhatItSubscribedItself() throws Exception {
        Broker broker = rig.broker(folder, "metricsPort", "0");
        rig.send(broker, "T", "a red one", "TAGS\u0001red\u0002");
        rig.send(broker, "T", "a blue one", "TAGS\u0001blue\u0002");
        try (BrokerRig other = new BrokerRig();
                LogLines lines = new LogLines(ClientCalls.class.getName())) {
            rig.ask(broker, HeartBeat.of(subscribing("first", "red")));
            other.ask(broker, HeartBeat.of(subscribing("second", "blue")));
            assertThat(lines.of("subscriptions differ"))
                    .singleElement()
                    .asString()
                    .contains("topic[T] as [blue] against [red]");

            PullMessage pull = new PullMessage(false, "g", "T", 0, 0, 32, 0, 0, 0, null, 1, "TAG", null);
            assertThat(BrokerRig.bodies(rig.ask(broker, pull))).containsExactly("a red one");
            assertThat(BrokerRig.bodies(other.ask(broker, pull))).containsExactly("a blue one");
            assertThat(get(broker, "/metrics").body().lines())
                    .contains("pharos_passed_over_messages{consumer_group=\"g\"} 2.0");
        }
    }

    @Test
    void differingSubscriptionIsRejectedIfConfigured() throws Exception {
        Broker broker = rig.broker(folder, "refuseDifferentSubscriptions", "true");
        assertThat(rig.ask(broker, HeartBeat.of(subscribing("first", "red"))).code())
                .isZero();
        try (BrokerRig other = new BrokerRig()) {
            assertThat(other.ask(broker, HeartBeat.of(subscribing("second", "blue")))
                            .remark())
                    .contains("topic[T] as [blue] against [red]", "must subscribe alike");
            assertThat(other.ask(broker, HeartBeat.of(subscribing("second", "red")))
                            .code())
                    .isZero();
        }
    }

    @Test
    void halfPropertiesCostNeitherTheMessageNorTheOtherProperties() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "one", "empty\u0001\u0002\u0001nameless\u0002TAGS\u0001red\u0002cut");
        PullMessage red =
                new PullMessage(false, "g", "T", 0, 0, 32, PullMessage.SUBSCRIPTION, 0, 0, "red", 0, "TAG", null);
        assertThat(BrokerRig.bodies(rig.ask(broker, red))).containsExactly("one");
    }

    @Test
    void metricsHaveTheNamesAndLabelsOfApacheRocketMq() throws Exception {
        Broker broker = rig.broker(folder, "metricsPort", "0");
        rig.send(broker, "T", "one", "");
        rig.send(broker, "T", "three", "");
        assertThat(rig.ask(broker, new CreateGroup(GroupConfig.of("consumers"))).code())
                .isZero();
        rig.ask(broker, BrokerRig.pull("T", 0, 0));
        String shown = get(broker, "/metrics").body();
        String self = "cluster=\"DefaultCluster\",";
        assertThat(shown.lines())
                .contains(
                        "rocketmq_messages_in_total{" + self
                                + "is_system=\"false\",message_type=\"normal\",node_id=\"b\",node_type=\"broker\",topic=\"T\"} 2.0",
                        "rocketmq_throughput_in_total{" + self
                                + "is_system=\"false\",message_type=\"normal\",node_id=\"b\",node_type=\"broker\",topic=\"T\"} 400.0",
                        "rocketmq_messages_out_total{" + self
                                + "consumer_group=\"consumers\",is_retry=\"false\",is_system=\"false\",node_id=\"b\",node_type=\"broker\",topic=\"T\"} 2.0",
                        "rocketmq_broker_permission{" + self + "node_id=\"b\",node_type=\"broker\"} 6.0");
        assertThat(shown).contains("rocketmq_storage_size{" + self).contains("pharos_store_refusing{");
    }
}
