package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.GROUP;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.commit;
import static io.pharos.grpc.GrpcRig.halfMessage;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.producerSettings;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.resource;
import static io.pharos.grpc.GrpcRig.send;
import static io.pharos.grpc.GrpcRig.settings;
import static io.pharos.grpc.GrpcRig.stub;
import static io.pharos.grpc.GrpcRig.telemetry;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.pharos.broker.frontend.bridge.Renewals;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.TestCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and their rights over gRPC, at the broker that has the topic and through another one. */
@Tag(Tags.INTEGRATION)
class GrpcAccessTest {
    private static final Credential ROOT = new Credential("root", "root-secret");
    private static final AclEntry[] OWNER = {
        AclEntry.allow("Topic:Orders", AclAction.PUB, AclAction.SUB), AclEntry.allow("Group:workers", AclAction.SUB)
    };

    @TempDir
    private Path directory;

    private final GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
    private final List<GrpcRig> rigs = new ArrayList<>();
    private NameServer names;
    private GrpcRig rig;

    @BeforeEach
    void start() throws Exception {
        names = TestCluster.loneNameServer(directory.resolve("names")).start();
        rig = broker("b");
        asRoot(
                rig,
                new CreateTopic(new TopicConfig("Orders", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
        addUser("owner", OWNER);
    }

    private GrpcRig broker(String name) throws Exception {
        rigs.add(new GrpcRig(
                directory.resolve(name),
                clock,
                "brokerName",
                name,
                "namesrvAddr",
                names.address(),
                "grpcRouteMode",
                "PROXY",
                "transactionTimeOut",
                "1000",
                "transactionCheckInterval",
                "1000",
                "transactionCheckMax",
                "1000",
                "authenticationEnabled",
                "true",
                "authorizationEnabled",
                "true",
                "initAuthenticationUser",
                "{\"username\":\"root\",\"password\":\"root-secret\"}",
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"servers\",\"secretKey\":\"s\"}"));
        return rigs.get(rigs.size() - 1);
    }

    @AfterEach
    void stop() {
        rigs.forEach(GrpcRig::close);
        names.close();
    }

    private static Command asRoot(GrpcRig at, Request request) {
        Command response = at.remoting(new SignedRequest(request, ROOT));
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    private void addUser(String name, AclEntry... entries) {
        rigs.forEach(each -> asRoot(
                each, new AddUser(new UserDetails(new UserInfo(name, "secret", false, true), List.of(entries)))));
    }

    private static String[] signature(String user, String secret) throws Exception {
        String date = "20270101T000000Z";
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA1"));
        String signature = HexFormat.of().formatHex(mac.doFinal(date.getBytes(UTF_8)));
        return new String[] {
            "x-mq-date-time",
            date,
            "authorization",
            "MQv2-HMAC-SHA1 Credential=" + user + ", SignedHeaders=x-mq-date-time, Signature=" + signature
        };
    }

    /** All users have the same client id. */
    private static Channel connect(GrpcRig to, String user) throws Exception {
        return to.connect("client", signature(user, "secret"));
    }

    @Test
    void everyCallIsDeniedWithoutTheRight() throws Exception {
        addUser("nobody");
        addUser("other", AclEntry.allow("Topic:Other", AclAction.ALL), AclEntry.allow("Group:*", AclAction.ALL));
        assertStatus(send(connect(rig, "owner"), message("m")), Code.OK, "");
        // A producer's heartbeat and termination concern only itself.
        Set<String> withoutResources = Set.of("Heartbeat", "NotifyClientTermination");
        for (MethodDescriptor<?, ?> method :
                MessagingServiceGrpc.getServiceDescriptor().getMethods()) {
            boolean served =
                    PipelineTest.statusOf(connect(rig, "owner"), method).getCode() != Code.NOT_IMPLEMENTED;
            if (served) {
                assertStatus(
                        PipelineTest.statusOf(rig.connect("client"), method),
                        Code.UNAUTHORIZED,
                        "username cannot be null");
                assertStatus(
                        PipelineTest.statusOf(rig.connect("client", signature("owner", "wrong")), method),
                        Code.UNAUTHORIZED,
                        "check signature failed");
            }
            for (String user : served && !withoutResources.contains(method.getBareMethodName())
                    ? List.of("nobody", "other")
                    : List.<String>of()) {
                assertStatus(
                        PipelineTest.statusOf(connect(rig, user), method),
                        Code.UNAUTHORIZED,
                        "User:" + user + " has no permission");
            }
        }
        assertStatus(
                stub(connect(rig, "nobody"))
                        .heartbeat(HeartbeatRequest.newBuilder().setGroup(GROUP).build())
                        .getStatus(),
                Code.UNAUTHORIZED,
                "Group:workers");
    }

    @Test
    void forgedReceiptCannotCopyAnotherTopicsMessage() throws Exception {
        addUser("other", AclEntry.allow("Topic:Other", AclAction.ALL), AclEntry.allow("Group:others", AclAction.ALL));
        asRoot(
                rig,
                new CreateTopic(new TopicConfig("Other", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
        Channel owner = connect(rig, "owner");
        Channel other = connect(rig, "other");
        send(owner, message("classified"));
        send(other, message("own").setTopic(resource("Other")));
        long classified = Handles.Receipt.parse(
                        "workers",
                        "Orders",
                        receive(owner, receiveRequest(600_000, 60_000)).handle())
                .physicalOffset();
        ReceiveMessageRequest.Builder own = receiveRequest(600_000, 60_000).setGroup(resource("others"));
        own.getMessageQueueBuilder().setTopic(resource("Other"));
        Handles.Receipt held =
                Handles.Receipt.parse("others", "Other", receive(other, own).handle());

        Status status = stub(other)
                .forwardMessageToDeadLetterQueue(ForwardMessageToDeadLetterQueueRequest.newBuilder()
                        .setGroup(resource("others"))
                        .setTopic(resource("Other"))
                        .setReceiptHandle(new Handles.Receipt("others", "Other", held.receipt(), classified).text())
                        .build())
                .getStatus();

        assertStatus(status, Code.UNAUTHORIZED, "Topic:Orders");
    }

    @Test
    void revocationEndsTheStreamTheReceiveCallAndTheRenewals() throws Exception {
        Channel owner = connect(rig, "owner");
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(owner);
        stream.call.sendMessage(settings(ClientType.PUSH_CONSUMER));
        assertStatus(stream.next().getStatus(), Code.OK, "");
        send(owner, message("held"));
        assertThat(receive(
                                owner,
                                receiveRequest(0, 60_000)
                                        .clearInvisibleDuration()
                                        .setAutoRenew(true))
                        .bodies())
                .containsExactly("held");
        CompletableFuture<GrpcRig.Received> waiting =
                CompletableFuture.supplyAsync(() -> receive(owner, receiveRequest(10_000, 60_000)));
        await().untilAsserted(() -> assertThat(rig.metrics()).contains("pharos_held_pops 1.0"));

        asRoot(rig, new DeleteAcl("owner", AclEntry.Policy.CUSTOM, AclResource.parse("Topic:Orders")));

        assertStatus(waiting.get().status(), Code.UNAUTHORIZED, "Topic:Orders");
        await().until(stream.ended::isDone);
        clock.skip(Renewals.LEASE_MILLIS + 1_000);
        addUser("successor", OWNER);
        assertThat(receive(connect(rig, "successor"), receiveRequest(10_000, 60_000))
                        .bodies())
                .containsExactly("held");
    }

    @Test
    void whitelistOfRequestCodesExemptsNoCall() throws Exception {
        try (GrpcRig listing = new GrpcRig(
                directory.resolve("listing"),
                clock,
                "authenticationEnabled",
                "true",
                "authorizationEnabled",
                "true",
                "authorizationWhitelist",
                "10,310",
                "initAuthenticationUser",
                "{\"username\":\"root\",\"password\":\"root-secret\"}")) {
            asRoot(
                    listing,
                    new CreateTopic(
                            new TopicConfig("Orders", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
            asRoot(listing, new AddUser(new UserDetails(new UserInfo("nobody", "secret", false, true), List.of())));

            assertStatus(send(connect(listing, "nobody"), message("m")), Code.UNAUTHORIZED, "Topic:Orders");
        }
    }

    @Test
    void bothSecretsSignDuringARotation() throws Exception {
        asRoot(rig, new RotateSecret("owner", "next", 600_000));
        assertStatus(send(rig.connect("new", signature("owner", "next")), message("m")), Code.OK, "");
        assertStatus(send(connect(rig, "owner"), message("m")), Code.OK, "");
        clock.skip(600_001);
        assertStatus(send(connect(rig, "owner"), message("m")), Code.UNAUTHORIZED, "check signature failed");
    }

    @Test
    void anotherGroupSeesTheClientsAddress() throws Exception {
        GrpcRig front = broker("front");
        addUser(
                "remote",
                new AclEntry(
                        AclEntry.Policy.CUSTOM,
                        AclResource.parse("Topic:Orders"),
                        Set.of(AclAction.PUB),
                        List.of("127.0.0.5"),
                        true));
        NettyChannelBuilder elsewhere = front.channelBuilder()
                .usePlaintext()
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return new InetSocketAddress(
                                assertDoesNotThrow(() -> InetAddress.getByAddress(new byte[] {127, 0, 0, 5})), 0);
                    }
                });
        Channel allowed = front.connect(elsewhere, "client", signature("remote", "secret"));

        await().untilAsserted(() -> assertStatus(send(allowed, message("m")), Code.OK, ""));
        assertStatus(send(connect(front, "remote"), message("m")), Code.UNAUTHORIZED, "from 127.0.0.1");
        asRoot(rig, new DeleteAcl("remote", AclEntry.Policy.CUSTOM, null));
        assertStatus(send(allowed, message("m")), Code.UNAUTHORIZED, "from 127.0.0.5");
    }

    @Test
    void checksReachTheTopicsProducerThroughAnotherGroupAndNobodyWithItsClientId() throws Exception {
        GrpcRig front = broker("front");
        addUser("owner", OWNER);
        addUser("spy");
        Channel owner = connect(front, "owner");
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(owner);
        stream.call.sendMessage(producerSettings().build());
        assertStatus(stream.next().getStatus(), Code.OK, "");
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> spying = telemetry(connect(front, "spy"));
        await().untilAsserted(() -> assertStatus(send(owner, halfMessage("classified")), Code.OK, ""));

        assertStatus(commit(owner, stream.next()), Code.OK, "");
        assertThat(spying.responses).isEmpty();
    }

    /** A release is a renewal with a short time. */
    @Test
    void renewalsReachAnotherGroup() throws Exception {
        GrpcRig front = broker("front");
        addUser("owner", OWNER);
        Channel owner = connect(front, "owner");
        await().untilAsserted(() -> assertStatus(send(owner, message("held")), Code.OK, ""));
        assertThat(receive(owner, receiveRequest(0, 60_000).setAutoRenew(true)).bodies())
                .containsExactly("held");

        NotifyClientTerminationRequest leaving = NotifyClientTerminationRequest.newBuilder()
                .setGroup(GrpcRig.GROUP)
                .build();
        assertStatus(GrpcRig.stub(owner).notifyClientTermination(leaving).getStatus(), Code.OK, "");

        assertThat(receive(owner, receiveRequest(60_000, 50_000)).bodies()).containsExactly("held");
    }

    @Test
    void usersQuotaAppliesThroughAnotherGroup() throws Exception {
        GrpcRig front = broker("front");
        addUser("owner", OWNER);
        addUser("peer", OWNER);
        Channel owner = connect(front, "owner");
        await().untilAsserted(() -> assertStatus(send(owner, message("first")), Code.OK, ""));
        var request = receiveRequest(60_000, 0);
        request.getMessageQueueBuilder().getBrokerBuilder().setName("b");
        asRoot(
                rig,
                new SetQuota(new Quota(QuotaSubject.user("owner"), Map.of(Limit.BYTES_IN, 1L, Limit.BYTES_OUT, 1L))));

        assertStatus(send(owner, message("x".repeat(1_000))), Code.OK, "");
        assertStatus(send(owner, message("rejected")), Code.TOO_MANY_REQUESTS, "bytesIn=1");
        GrpcRig.Received received = receive(owner, request);
        assertThat(received.bodies()).as("%s", received.status()).isNotEmpty();

        Channel peer = connect(front, "peer");
        assertStatus(send(peer, message("not limited")), Code.OK, "");
        assertThat(receive(owner, request).bodies()).isEmpty();
        assertThat(receive(peer, request).bodies()).contains("not limited").doesNotContain("rejected");
        assertStatus(GrpcRig.ack(owner, received.handle()).getStatus(), Code.OK, "");
    }
}
