package io.pharos.grpc;

import static io.pharos.grpc.GrpcCluster.stored;
import static io.pharos.grpc.GrpcRig.GROUP;
import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.commit;
import static io.pharos.grpc.GrpcRig.halfMessage;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.producerSettings;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.send;
import static io.pharos.grpc.GrpcRig.stub;
import static io.pharos.grpc.GrpcRig.telemetry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.pharos.broker.Broker;
import io.pharos.grpc.GrpcRig.Exchange;
import io.pharos.grpc.GrpcRig.Received;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.TestCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses, and calls that arrive at another broker than the one that has the message. */
@Tag(Tags.INTEGRATION)
class SeveralBrokersTest {
    private static final long LONG = 600_000;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private GrpcCluster cluster;
    private GrpcRig.SkippingClock clock;
    private NameServer names;
    private GrpcRig a;
    private GrpcRig b;

    /** The settings are those of broker b. */
    private void start(String... settings) throws Exception {
        cluster = new GrpcCluster(directory);
        clock = cluster.clock;
        names = cluster.names;
        a = cluster.broker("a", "transactionTimeOut", "1000", "transactionCheckInterval", "1000");
        b = cluster.broker("b", settings);
        for (GrpcRig rig : cluster.rigs) {
            Channel channel = rig.connect("setup");
            await().atMost(MINUTE).until(() -> route(channel).size() == 4);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** The broker and address of each queue, for a client whose access point is a load balancer. */
    private static List<String> route(Channel channel) {
        QueryRouteRequest.Builder request = QueryRouteRequest.newBuilder().setTopic(TOPIC);
        request.getEndpointsBuilder()
                .addAddressesBuilder()
                .setHost("balancer.example")
                .setPort(443);
        return stub(channel).queryRoute(request.build()).getMessageQueuesList().stream()
                .map(MessageQueue::getBroker)
                .map(broker -> broker.getName() + " "
                        + broker.getEndpoints().getAddresses(0).getHost() + ":"
                        + broker.getEndpoints().getAddresses(0).getPort())
                .toList();
    }

    private static ReceiveMessageRequest.Builder fromA(long invisibleMillis, long waitMillis) {
        ReceiveMessageRequest.Builder request = receiveRequest(invisibleMillis, waitMillis);
        request.getMessageQueueBuilder().getBrokerBuilder().setName("a");
        return request;
    }

    @Test
    void routesHaveTheAdvertisedAddress() throws Exception {
        start("grpcAdvertisedHost", "outside.example", "grpcAdvertisedPort", "18081");

        for (GrpcRig rig : cluster.rigs) {
            assertThat(route(rig.connect("client"))).containsOnly("a 127.0.0.1:" + a.port, "b outside.example:18081");
        }
    }

    /** Go and Rust ignore the permission in a route, and Rust does not retry. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendsToAFencedOrReadOnlyBrokerGoToAnother(boolean fenced) throws Exception {
        start("permissionGraceSeconds", "0");
        Channel client = b.connect("client");
        assertStatus(send(client, message("before")), Code.OK, "");
        if (fenced) {
            fenceB();
            clock.skip(5_000);
        } else {
            assertThat(b.remoting(new UpdateBrokerConfig(StandardCharsets.UTF_8.encode("brokerPermission=4")))
                            .code())
                    .isZero();
        }

        for (int i = 0; i < 20; i++) {
            assertStatus(send(client, message("m" + i)), Code.OK, "");
        }

        assertThat(stored(a)).isEqualTo(20);
        assertThat(stored(b)).isEqualTo(1);
    }

    @Test
    void fenceHoldsWhileTheNameServerDoesNotRespond() throws Exception {
        start();
        fenceB();
        int port = names.port();
        names.close();

        try (ServerSocket unresponsive = new ServerSocket()) {
            unresponsive.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertStatus(send(b.connect("client"), message("m")), Code.OK, "");
        }

        assertThat(stored(a)).isOne();
    }

    @Test
    void aTopicWhoseMasterDoesNotRespondIsNotReportedAsMissing() throws Exception {
        start();
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + unresponsive.getLocalPort();
            TopicConfig topic = new TopicConfig("Far", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of());
            Registration registration =
                    new Registration(new DataVersion(0, 1, 1), Map.of("Far", topic), Map.of(), null);
            ByteBuffer body = ByteBuffer.wrap(RegistrationCodec.encodePlain(registration, 0));
            RegisterBroker register =
                    new RegisterBroker("c", address, "DefaultCluster", address, 0, null, false, false, 0, null, body);
            assertThat(a.broker
                            .core()
                            .cluster()
                            .callAsBroker(names.address(), register, MINUTE)
                            .join()
                            .code())
                    .isZero();
            cluster.awaitRoute("Far", 1);

            QueryRouteRequest query = QueryRouteRequest.newBuilder()
                    .setTopic(GrpcRig.resource("Far"))
                    .build();
            assertStatus(
                    stub(a.connect("client")).queryRoute(query).getStatus(), Code.INTERNAL_SERVER_ERROR, "no master");
        }
    }

    /** Returns once b has seen the fence in a route, because a send waits only briefly for its own lookup. */
    private void fenceB() {
        SetFence fence = new SetFence("DefaultCluster", "b", null, "test", null);
        assertThat(b.remoting(names.address(), fence).code()).isZero();
        await().until(() -> b.broker.core().cluster().route(TOPIC.getName()).join().orElseThrow().queues().stream()
                .anyMatch(queues -> (queues.permission() & Permission.WRITE) == 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDisconnectedConsumerKeepsItsMessageOnlyIfItHasMovedToAnotherBroker(boolean moves) throws Exception {
        start("grpcRouteMode", "PROXY");
        GrpcRig next = cluster.broker("c", "grpcRouteMode", "PROXY");
        await().until(() -> b.broker
                        .core()
                        .cluster()
                        .route(TOPIC.getName())
                        .join()
                        .orElseThrow()
                        .brokers()
                        .size()
                == 3);
        Channel other = a.connect("other");
        send(other, message("slow"));
        Channel atB = b.connect("client");
        Exchange<TelemetryCommand, TelemetryCommand> stream = subscribe(atB);
        receive(atB, fromA(0, LONG).setAutoRenew(true)).handle();

        stream.call.cancel("the balancer restarts", null);
        subscribe(next.connect(moves ? "client" : "stranger"));
        await().atMost(MINUTE).until(() -> {
            clock.skip(500);
            return a.metrics().contains("change_message_invisibletime");
        });
        clock.skip(2_000);

        assertThat(receive(other, fromA(LONG, 0)).messages()).hasSize(moves ? 0 : 1);
    }

    @Test
    void aMessageWhoseResponseMayBeLostWithItsConnectionIsNotRenewed() throws Exception {
        start("grpcRouteMode", "PROXY");
        Channel producer = a.connect("producer");
        Channel reconnected = b.connect("client");
        subscribe(reconnected);
        ManagedChannel breaking = b.channelBuilder().usePlaintext().build();
        Channel first = GrpcRig.withHeaders(breaking, "client");
        send(producer, message("arrived"));
        receive(first, fromA(0, LONG).setAutoRenew(true)).handle();
        clock.skip(11_000);
        send(producer, message("lost"));
        receive(first, fromA(0, LONG).setAutoRenew(true)).handle();

        breaking.shutdownNow();
        await().until(() -> b.broker.core().enteringClients().list().stream()
                .noneMatch(client -> client.clientId().equals("client")));
        clock.skip(31_000);
        await().atMost(MINUTE).until(() -> a.metrics().contains("change_message_invisibletime"));
        clock.skip(30_000);

        assertThat(receive(reconnected, fromA(LONG, 0)).bodies()).containsExactly("lost");
    }

    @Test
    void aConsumerWithoutSettingsDoesNotCountAsSubscribingDifferently() throws Exception {
        start("refuseDifferentSubscriptions", "true");
        subscribe(b.connect("settled"));
        HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                .setGroup(GROUP)
                .setClientType(ClientType.PUSH_CONSUMER)
                .build();

        assertStatus(stub(b.connect("moved")).heartbeat(heartbeat).getStatus(), Code.OK, "");
    }

    private static Exchange<TelemetryCommand, TelemetryCommand> subscribe(Channel channel) throws Exception {
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(channel);
        stream.call.sendMessage(GrpcRig.settings(ClientType.PUSH_CONSUMER));
        stream.next();
        return stream;
    }

    /** Rust spreads the calls of one client over all its endpoints. */
    @Test
    void aRetryTimeSetThroughAnotherBrokerIsNotRenewed() throws Exception {
        start();
        Channel atA = a.connect("rust");
        Channel atB = b.connect("rust");
        send(atA, message("fails"));
        String handle = receive(atB, fromA(0, LONG).setAutoRenew(true)).handle();

        ChangeInvisibleDurationRequest retry = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(handle)
                .setInvisibleDuration(Resources.duration(80_000))
                .build();
        assertStatus(stub(atA).changeInvisibleDuration(retry).getStatus(), Code.OK, "");
        clock.skip(31_000);
        await().atMost(MINUTE)
                .until(() -> a.metrics()
                        .lines()
                        .anyMatch(
                                line -> line.matches(".*change_message_invisibletime.*response_code=\"(?!success).*")));

        assertThat(receive(atA, fromA(LONG, 0)).messages()).isEmpty();
        clock.skip(49_000);
        assertThat(receive(atA, fromA(LONG, 0)).bodies()).containsExactly("fails");
    }

    /** C# takes one address, and C++ never follows a new master. The balancer may pick a slave or another group. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneAddressServesEverything(boolean slave) throws Exception {
        start("grpcRouteMode", "PROXY");
        GrpcRig entry =
                slave ? cluster.broker("a", "grpcRouteMode", "PROXY", "brokerId", "1", "brokerRole", "SLAVE") : b;
        Channel client = entry.connect("client");
        await().atMost(MINUTE)
                .untilAsserted(() ->
                        assertThat(route(client)).containsOnly("a balancer.example:443", "b balancer.example:443"));
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        stream.call.sendMessage(producerSettings().build());
        stream.next();

        assertStatus(send(a.connect("client"), halfMessage("half")), Code.OK, "");

        assertStatus(commit(client, stream.next()), Code.OK, "");
        Received received = receive(client, fromA(LONG, LONG));
        assertThat(received.bodies()).containsExactly("half");
        assertStatus(ack(client, received.handle()).getStatus(), Code.OK, "");
        assertStatus(send(client, message("plain")), Code.OK, "");
        stream.call.cancel("the producer has stopped", null);
        await().atMost(MINUTE)
                .until(() -> a.remoting(new GetProducerConnectionList(TOPIC.getName()))
                                .code()
                        != 0);
    }

    private static Message.Builder ordered(int key) {
        Message.Builder message = message("m");
        message.getSystemPropertiesBuilder().setMessageGroup("group" + key);
        return message;
    }

    private static long countAccepted(Channel client) {
        return IntStream.range(0, 40)
                .filter(key -> send(client, ordered(key)).getCode() == Code.OK)
                .count();
    }

    @Test
    void messageGroupsAvoidRemovedQueuesBeforeTheRouteDoes() throws Exception {
        start();
        Channel client = a.connect("client");
        assertThat(countAccepted(client)).isEqualTo(40);
        names.close();

        TopicConfig smaller = new TopicConfig(TOPIC.getName(), 1, 1, 6, 0, false, "SINGLE_TAG", Map.of());
        a.remoting(a.broker.address(), new CreateTopic(smaller, "TBW102", null));

        assertThat(countAccepted(client)).isEqualTo(40);
    }

    @Test
    void messageGroupsStayWithAStoppedBrokerUntilItIsRemoved() throws Exception {
        start();
        Channel client = a.connect("client");
        assertThat(countAccepted(client)).isEqualTo(40);
        long own = stored(a);

        b.broker.close();
        await().atMost(MINUTE).until(() -> route(client).size() == 2);

        assertThat(countAccepted(client)).isEqualTo(own).isBetween(1L, 39L);
        assertThat(stored(a)).isEqualTo(2 * own);
        // The front end has forgotten its layout by then, like one that has just started.
        clock.skip(Duration.ofMinutes(11).toMillis());
        assertThat(countAccepted(client)).isEqualTo(own);

        a.remoting(names.address(), new ChangeBrokerRoster("b", RosterEntry.State.RETIRED, null));
        clock.skip(31_000);
        assertThat(countAccepted(client)).isEqualTo(40);
    }

    @Test
    void nothingIsSentToABrokerWithoutAGrpcPort() throws Exception {
        start();
        BrokerNode c = TestCluster.loneBroker(directory.resolve("c"), "brokerName=c", "namesrvAddr=" + names.address());
        c.setClock(clock);
        try (Broker remotingOnly = c.start("mappedFileSizeCommitLog=33554432")) {
            TopicConfig topic = new TopicConfig(TOPIC.getName(), 8, 8, 6, 0, false, "SINGLE_TAG", Map.of());
            a.remoting(remotingOnly.address(), new CreateTopic(topic, "TBW102", null));
            await().atMost(MINUTE)
                    .until(() -> a.broker
                                    .core()
                                    .cluster()
                                    .route(TOPIC.getName())
                                    .join()
                                    .orElseThrow()
                                    .queues()
                                    .size()
                            == 3);

            assertThat(countAccepted(a.connect("client"))).isEqualTo(40);
            assertThat(stored(a) + stored(b)).isEqualTo(40);
        }
    }
}
