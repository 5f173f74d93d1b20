package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.GROUP;
import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.send;
import static io.pharos.grpc.GrpcRig.stub;
import static io.pharos.grpc.GrpcRig.telemetry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.ThreadStackTrace;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.pharos.broker.Broker;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.NameServerNode;
import io.pharos.testcluster.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bad input, access rules and client lifetimes, through the API itself. */
class GrpcApiTest {
    static final long LONG = 600_000;

    @TempDir
    Path directory;

    final GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
    private final AtomicLong skippedMillis = clock.skippedMillis;

    GrpcRig rig;
    Channel client;

    void start(String... settings) throws Exception {
        rig = new GrpcRig(directory.resolve("store"), clock, settings);
        client = rig.connect("client");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void invalidMessagesGetTheirCodeAndAreNotStored() throws Exception {
        start("maxMessageSize", "1024");
        rig.createTopic("Fifo", Map.of("+message.type", "FIFO"));

        assertRefused(message(""), Code.MESSAGE_BODY_EMPTY, "empty");
        assertRefused(message("x".repeat(5 << 20)), Code.MESSAGE_BODY_TOO_LARGE, "maxMessageSize is 1024");
        assertRefused(
                message("x").setTopic(GrpcRig.resource("Fifo")),
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                "accepts [FIFO]");
        assertRefused(message("x").setTopic(GrpcRig.resource("Missing")), Code.TOPIC_NOT_FOUND, "create it");
        assertRefused(message("x").setTopic(GrpcRig.resource("a b")), Code.ILLEGAL_TOPIC, "characters");
        assertRefused(message("x").putUserProperties("TAGS", "t"), Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "reserved");
        assertRefused(
                message("x").putUserProperties("a", "b\u0002DELAY\u00013"),
                Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                "control");
        assertRefused(
                message("x").putUserProperties("a", "b".repeat(20_000)), Code.MESSAGE_PROPERTIES_TOO_LARGE, "16384");
        assertRefused(with(system -> system.setTag("a|b")), Code.ILLEGAL_MESSAGE_TAG, "'|'");
        assertRefused(with(system -> system.addKeys(" ")), Code.ILLEGAL_MESSAGE_KEY, "blank");
        assertRefused(with(SystemProperties.Builder::clearMessageId), Code.ILLEGAL_MESSAGE_ID, "blank");
        assertRefused(with(system -> system.setMessageGroup("g".repeat(64))), Code.ILLEGAL_MESSAGE_GROUP, "63");
        assertRefused(
                with(system -> system.setMessageType(MessageType.FIFO)),
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                "only FIFO messages have a message group");
        assertRefused(with(system -> system.setPriority(-1)), Code.BAD_REQUEST, "must not be negative");
        assertRefused(with(system -> system.setPriority(1)), Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE, "not PRIORITY");
        assertRefused(
                with(system -> system.setPriority(1).setMessageGroup("g")),
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                "[FIFO, PRIORITY]");
        assertRefused(
                with(system -> system.setDeliveryTimestamp(Resources.timestamp(Long.MAX_VALUE))),
                Code.ILLEGAL_DELIVERY_TIME,
                "timerMaxDelaySec");

        assertThat(receive(client, receiveRequest(LONG, 0)).status().getCode()).isEqualTo(Code.MESSAGE_NOT_FOUND);
        assertThat(send(rig.connect(""), message("x")).getCode()).isEqualTo(Code.CLIENT_ID_REQUIRED);
    }

    private static Message.Builder with(Consumer<SystemProperties.Builder> change) {
        Message.Builder message = message("x");
        change.accept(message.getSystemPropertiesBuilder());
        return message;
    }

    private void assertRefused(Message.Builder message, Code code, String cause) {
        assertStatus(send(client, message), code, cause);
    }

    @Test
    void invalidReceivesGetTheirCode() throws Exception {
        start();
        FilterExpression sql = FilterExpression.newBuilder()
                .setType(FilterType.SQL)
                .setExpression("a >")
                .build();

        assertStatus(receive(client, receiveRequest(0, 0)).status(), Code.ILLEGAL_INVISIBLE_TIME, "12 h");
        assertStatus(
                receive(client, receiveRequest(13 * 3_600_000, 0)).status(),
                Code.ILLEGAL_INVISIBLE_TIME,
                "the invisibleTime is too large");
        assertStatus(receive(client, receiveRequest(LONG, -1)).status(), Code.ILLEGAL_POLLING_TIME, "negative");
        assertStatus(receive(client, receiveRequest(LONG, 0).setBatchSize(0)).status(), Code.BAD_REQUEST, "batch_size");
        assertStatus(receive(client, receiveRequest(LONG, 0).clearGroup()).status(), Code.ILLEGAL_CONSUMER_GROUP, "");
        assertStatus(
                receive(client, receiveRequest(LONG, 0).setFilterExpression(sql))
                        .status(),
                Code.ILLEGAL_FILTER_EXPRESSION,
                "");
    }

    @Test
    void handlesSurviveARestartAndForgedOrExpiredOnesAreRefused() throws Exception {
        start();
        send(client, message("kept"));
        String kept = receive(client, receiveRequest(LONG, LONG)).handle();
        send(client, message("expires"));
        String expires = receive(client, receiveRequest(60_000, LONG)).handle();
        rig.close();
        skippedMillis.set(60_000);
        start();

        AckMessageResponse response = ack(client, kept.replace(":b", ":c"), "", expires, kept);

        assertThat(response.getStatus().getCode()).isEqualTo(Code.MULTIPLE_RESULTS);
        assertStatus(response.getEntries(0).getStatus(), Code.INVALID_RECEIPT_HANDLE, "is no receipt handle");
        assertStatus(response.getEntries(1).getStatus(), Code.INVALID_RECEIPT_HANDLE, "is no receipt handle");
        assertStatus(response.getEntries(2).getStatus(), Code.INVALID_RECEIPT_HANDLE, "expired");
        assertThat(response.getEntries(2).getStatus().getMessage()).contains("INVALID_RECEIPT_HANDLE");
        assertStatus(response.getEntries(3).getStatus(), Code.OK, "");
        assertThat(receive(client, receiveRequest(LONG, LONG)).messages())
                .extracting(message -> message.getBody().toStringUtf8())
                .containsExactly("expires");
        EndTransactionRequest forged = EndTransactionRequest.newBuilder()
                .setTopic(TOPIC)
                .setTransactionId(kept)
                .build();
        assertStatus(stub(client).endTransaction(forged).getStatus(), Code.INVALID_TRANSACTION_ID, "unchanged");
    }

    @Test
    void malformedRequestsAreRefused() throws Exception {
        start();
        ByteString valid = SendMessageRequest.newBuilder()
                .addMessages(message("x"))
                .build()
                .toByteString();
        ByteString twice =
                message("x").build().toByteString().concat(message("y").build().toByteString());

        assertStatus(sendBytes(valid.substring(0, valid.size() - 1)), Code.BAD_REQUEST, "malformed");
        assertStatus(
                sendBytes(ByteString.copyFromUtf8("\n\0".repeat(3_000_000))),
                Code.BAD_REQUEST,
                "more than 200000 fields");
        assertStatus(
                sendBytes(ByteString.copyFrom(new byte[] {10, (byte) twice.size()})
                        .concat(twice)),
                Code.BAD_REQUEST,
                "occurs twice");
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            byte[] bytes = valid.toByteArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            assertThat(sendBytes(ByteString.copyFrom(bytes)).getCode()).isNotEqualTo(Code.INTERNAL_SERVER_ERROR);
        }
    }

    private Status sendBytes(ByteString bytes) throws InterruptedException {
        MethodDescriptor<SendMessageRequest, SendMessageResponse> send = MessagingServiceGrpc.getSendMessageMethod();
        GrpcRig.Exchange<byte[], SendMessageResponse> exchange = new GrpcRig.Exchange<>(
                        client,
                        send.toBuilder(RequestParser.BYTES, send.getResponseMarshaller())
                                .build())
                .start(1);
        exchange.call.sendMessage(bytes.toByteArray());
        exchange.call.halfClose();
        return exchange.next().getStatus();
    }

    @Test
    void aPushConsumerKeepsItsMessagesUntilItLeaves() throws Exception {
        start();
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        stream.call.sendMessage(GrpcRig.settings(ClientType.PUSH_CONSUMER));
        assertThat(stream.next().getSettings().getBackoffPolicy().getMaxAttempts())
                .isEqualTo(17);
        await().atMost(Duration.ofMinutes(1)).until(() -> connections().code() == 0);
        assertThat(StandardCharsets.UTF_8.decode(connections().body()).toString())
                .contains("\"client\"", "CONSUME_POP");
        send(client, message("slow"));
        receive(client, receiveRequest(0, LONG).setAutoRenew(true)).handle();
        Channel other = rig.connect("other");

        skippedMillis.addAndGet(35_000);
        await().atMost(Duration.ofMinutes(1)).until(() -> rig.metrics().contains("change_message_invisibletime"));
        skippedMillis.addAndGet(26_000);
        assertThat(receive(other, receiveRequest(LONG, 0)).messages()).isEmpty();

        stub(client).notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance());
        assertThat(receive(other, receiveRequest(LONG, 20_000)).messages())
                .extracting(message -> message.getSystemProperties().getDeliveryAttempt())
                .containsExactly(1);
        assertThat(connections().code()).isEqualTo(ResponseCode.CONSUMER_NOT_ONLINE);
        assertThat(rig.metrics())
                .containsPattern("pharos_grpc_calls_total\\{.*method=\"SendMessage\".*status=\"OK\".*} 1.0");
    }

    @Test
    void aBrokenStreamEndsTheSessionAndOperatorsReachALiveOne() throws Exception {
        start();
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        stream.call.sendMessage(GrpcRig.settings(ClientType.SIMPLE_CONSUMER));
        stream.next();
        await().atMost(Duration.ofMinutes(1)).until(() -> connections().code() == 0);
        CompletableFuture<Command> info = CompletableFuture.supplyAsync(
                () -> rig.remoting(new GetConsumerRunningInfo(GROUP.getName(), "client", true)));
        String nonce = stream.next().getPrintThreadStackTraceCommand().getNonce();
        stream.call.sendMessage(TelemetryCommand.newBuilder()
                .setThreadStackTrace(
                        ThreadStackTrace.newBuilder().setNonce(nonce).setThreadStackTrace("at main"))
                .build());
        assertThat(StandardCharsets.UTF_8.decode(info.join().body()).toString()).contains("at main", TOPIC.getName());

        stream.call.cancel("the process has died", null);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> skippedMillis.addAndGet(1_000) > 0 && connections().code() != 0);
    }

    @Test
    void aStreamWithBadSettingsIsEnded() throws Exception {
        start();
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> bad = telemetry(client);
        bad.call.sendMessage(GrpcRig.settings(ClientType.PULL_CONSUMER));

        assertStatus(bad.next().getStatus(), Code.UNRECOGNIZED_CLIENT_TYPE, "PULL_CONSUMER");
        assertThat(bad.ended.join().getCode()).isEqualTo(io.grpc.Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void aClientThatNeverReadsIsRefusedAndOthersAreServed() throws Exception {
        start();
        int messages = 50;
        IntStream.range(0, messages).forEach(i -> send(client, message("x".repeat(3 << 20))));
        Channel deaf = rig.connect(rig.channelBuilder().usePlaintext().flowControlWindow(65_535), "deaf");

        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    GrpcRig.Exchange<ReceiveMessageRequest, ReceiveMessageResponse> unread =
                            new GrpcRig.Exchange<>(deaf, MessagingServiceGrpc.getReceiveMessageMethod()).start(1);
                    unread.call.sendMessage(receiveRequest(LONG, 0).build());
                    unread.call.halfClose();
                    return rig.metrics().contains("TOO_MANY_REQUESTS");
                });

        assertThat(receive(client, receiveRequest(LONG, LONG)).messages()).hasSize(1);
    }

    @Test
    void compressedRequestsCountWithTheirInflatedSize() throws Exception {
        start();
        ReceiveMessageRequest.Builder padded = receiveRequest(LONG, LONG);
        padded.getGroupBuilder().setResourceNamespace("x".repeat(8 << 20));
        ReceiveMessageRequest request = padded.build();
        Channel compressing = ClientInterceptors.intercept(client, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withCompression("gzip"));
            }
        });
        CompletableFuture<Status> firstEnd = new CompletableFuture<>();

        // A connection may hold at most 128 MiB.
        for (int i = 0; i < 17 && !firstEnd.isDone(); i++) {
            GrpcRig.Exchange<ReceiveMessageRequest, ReceiveMessageResponse> poll =
                    new GrpcRig.Exchange<>(compressing, MessagingServiceGrpc.getReceiveMessageMethod()).start(10);
            poll.call.sendMessage(request);
            poll.call.halfClose();
            var unused = poll.ended.thenRun(
                    () -> firstEnd.complete(poll.responses.element().getStatus()));
        }

        assertThat(firstEnd.get(2, TimeUnit.MINUTES).getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
    }

    @Test
    void filtersOfAllClientsShareALimitAndAreReleasedWithTheirSession() throws Exception {
        start();
        TelemetryCommand.Builder large = GrpcRig.settings(ClientType.SIMPLE_CONSUMER).toBuilder();
        large.getSettingsBuilder()
                .getSubscriptionBuilder()
                .getSubscriptionsBuilder(0)
                .getTopicBuilder()
                .setResourceNamespace("x"
                        .repeat((int) Math.min(12 << 20, Runtime.getRuntime().maxMemory() / 160)));
        List<Channel> accepted = new ArrayList<>();
        Status status;
        do {
            Channel next = rig.connect("client" + accepted.size());
            status = settle(next, large.build());
            accepted.add(next);
        } while (status.getCode() == Code.OK
                && accepted.size() * (12L << 20) < Runtime.getRuntime().maxMemory() / 8);

        assertStatus(status, Code.TOO_MANY_REQUESTS, "shorter filters");
        assertStatus(settle(client, GrpcRig.settings(ClientType.SIMPLE_CONSUMER)), Code.OK, "");
        stub(accepted.get(0)).notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance());
        assertStatus(settle(rig.connect("late"), large.build()), Code.OK, "");
    }

    private static Status settle(Channel channel, TelemetryCommand settings) throws InterruptedException {
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(channel);
        stream.call.sendMessage(settings);
        return stream.next().getStatus();
    }

    @Test
    void aSlaveAsAccessPointRoutesToItsMaster() throws Exception {
        NameServerNode nameServer = TestCluster.loneNameServer(directory.resolve("names"));
        nameServer.setClock(clock);
        try (NameServer names = nameServer.start()) {
            start("namesrvAddr", names.address());
            BrokerNode replica = TestCluster.loneBroker(directory.resolve("slave"), "namesrvAddr=" + names.address());
            replica.setClock(clock);
            try (Broker slave = replica.launch("brokerId=1", "brokerRole=SLAVE", "mappedFileSizeCommitLog=33554432")) {
                GrpcPort.open(slave.core(), 0);
                int port = slave.core().grpcEndpoint("").port();
                Channel channel = rig.connect(
                        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext(), "client");
                QueryRouteRequest.Builder request =
                        QueryRouteRequest.newBuilder().setTopic(TOPIC);
                request.getEndpointsBuilder()
                        .addAddressesBuilder()
                        .setHost("127.0.0.1")
                        .setPort(port);

                assertThat(await().atMost(Duration.ofMinutes(1))
                                .until(
                                        () -> stub(channel)
                                                .queryRoute(request.build())
                                                .getMessageQueuesList(),
                                        queues -> !queues.isEmpty()))
                        .extracting(queue ->
                                queue.getBroker().getEndpoints().getAddresses(0).getPort())
                        .containsOnly(rig.port);
            }
        }
    }

    @Test
    void messagesOfACancelledCallReturnAtOnce() throws Exception {
        start();
        send(client, message("x".repeat(1 << 19)));
        Channel slow = rig.connect(rig.channelBuilder().usePlaintext().flowControlWindow(65_535), "slow");
        GrpcRig.Exchange<ReceiveMessageRequest, ReceiveMessageResponse> unread =
                new GrpcRig.Exchange<>(slow, MessagingServiceGrpc.getReceiveMessageMethod()).start(1);
        unread.call.sendMessage(receiveRequest(0, LONG).setAutoRenew(true).build());
        unread.call.halfClose();
        assertStatus(unread.next().getStatus(), Code.OK, "");

        unread.call.cancel("the deadline has passed", null);

        assertThat(receive(client, receiveRequest(LONG, 30_000)).messages())
                .extracting(message -> message.getSystemProperties().getDeliveryAttempt())
                .containsExactly(1);
    }

    @Test
    void credentialsAddressListsAndRatesApply() throws Exception {
        Path file = Files.writeString(
                directory.resolve("credentials.json"),
                "{\"credentials\": [{\"accessKey\": \"ak\", \"secretKey\": \"sk\"}]}");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        start("credentialsFile", file.toString(), "clientSigned", "true");
        Channel signed = signedBy("7D48B06369adc2335751b3604f89ea92f419dab4");

        assertStatus(send(client, message("x")), Code.UNAUTHORIZED, "not signed");
        assertStatus(send(signedBy("00"), message("x")), Code.UNAUTHORIZED, "signature is wrong");
        assertStatus(send(signed, message("x")), Code.OK, "");
        assertStatus(
                ack(signed, receive(signed, receiveRequest(LONG, LONG)).handle())
                        .getStatus(),
                Code.OK,
                "");
        GrpcRig.Exchange<TelemetryCommand, TelemetryCommand> unsigned = telemetry(client);
        unsigned.call.sendMessage(GrpcRig.settings(ClientType.PUSH_CONSUMER));
        assertStatus(unsigned.next().getStatus(), Code.UNAUTHORIZED, "not signed");

        rig.close();
        start("clientAllow", "192.0.2.1", "maxRequestsPerSecondPerPeer", "3");
        assertStatus(send(client, message("x")), Code.UNAUTHORIZED, "clientAllow");
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(1))
                .until(() -> send(client, message("x")).getCode() == Code.TOO_MANY_REQUESTS);
    }

    private Channel signedBy(String signature) {
        return rig.connect(
                "signed",
                "x-mq-date-time",
                "20260101T000000Z",
                "authorization",
                "MQv2-HMAC-SHA1 Credential=ak//rocketmq, SignedHeaders=x-mq-date-time, Signature=" + signature);
    }

    @Test
    void onePortServesPlainAndTlsAndRoutesRepeatTheAccessPoint() throws Exception {
        start();
        Channel tls = rig.connect(
                rig.channelBuilder()
                        .sslContext(GrpcSslContexts.forClient()
                                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                                .endpointIdentificationAlgorithm(null)
                                .build()),
                "secure");
        Endpoints mapped = Endpoints.newBuilder()
                .addAddresses(Address.newBuilder().setHost("mapped.example").setPort(443))
                .build();
        QueryRouteRequest request = QueryRouteRequest.newBuilder()
                .setTopic(TOPIC)
                .setEndpoints(mapped)
                .build();

        for (Channel channel : List.of(client, tls)) {
            assertThat(stub(channel).queryRoute(request).getMessageQueuesList())
                    .hasSize(2)
                    .allMatch(queue -> queue.getBroker().getEndpoints().equals(mapped));
        }
    }

    private Command connections() {
        return rig.remoting(new GetConsumerConnectionList(GROUP.getName()));
    }
}
