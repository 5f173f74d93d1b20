package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a group with order per key gets when a consumer or its broker stops, or when messages lack a key. */
@Tag(Tags.INTEGRATION)
class KeyHoldersTest {
    private static final int HOUR_MILLIS = 3_600_000;

    @TempDir
    Path directory;

    private OperatedCluster cluster;
    private BrokerClient broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("broker-a");
        cluster.ok("topic create orders -q 1");
        cluster.ok("group create billing --attribute key.max.inflight=1");
        broker.commit("billing", "orders", 0, 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private List<MessageRecord> pop(AdminClient consumer) {
        return Records.of(consumer.call(
                        broker.ref().address(),
                        new PopMessage("billing", "orders", -1, 8, HOUR_MILLIS, 0, 0, true, "TAG", "*", false, null),
                        PopCodes.POLLING_TIMEOUT)
                .body());
    }

    /** The requests of Apache RocketMQ's push consumer in pop mode. */
    private AdminClient startHolding(String clientId) {
        Messages.send(broker, "orders", clientId, PopMode.ORDERING_KEY + "=" + clientId);
        AdminClient consumer = cluster.newClient();
        Membership membership = new Membership(
                "billing", "CONSUME_PASSIVELY", "CLUSTERING", "CONSUME_FROM_FIRST_OFFSET", false, new TreeMap<>());
        consumer.call(
                broker.ref().address(),
                HeartBeat.of(new HeartBeatBody(
                        clientId, new TreeSet<>(), new TreeMap<>(Map.of("billing", membership)), 0, false)));
        assertThat(pop(consumer)).hasSize(1);
        return consumer;
    }

    @Test
    void keysAreFreeOnceTheirConsumerHasUnregisteredAndDisconnected() {
        AdminClient disconnected = startHolding("disconnected");
        AdminClient working = startHolding("working");
        AdminClient stopped = startHolding("stopped");

        disconnected.close();
        working.call(broker.ref().address(), new UnregisterClient("working", null, "billing"));
        stopped.call(broker.ref().address(), new UnregisterClient("stopped", null, "billing"));
        stopped.close();

        assertThat(await().until(() -> pop(broker.client()), records -> !records.isEmpty()))
                .extracting(record -> UTF_8.decode(record.body()) + " " + record.reconsumeTimes())
                .containsExactly("stopped 0");
    }

    private static long receive(ManagedChannel channel, boolean isPush) {
        ReceiveMessageRequest.Builder request =
                ReceiveMessageRequest.newBuilder().setBatchSize(1).setAutoRenew(isPush);
        request.getGroupBuilder().setName("billing");
        request.getMessageQueueBuilder().getTopicBuilder().setName("orders");
        request.getInvisibleDurationBuilder().setSeconds(3_600);
        request.getLongPollingTimeoutBuilder().setSeconds(0);
        List<ReceiveMessageResponse> responses = new ArrayList<>();
        MessagingServiceGrpc.newBlockingStub(channel)
                .receiveMessage(request.build())
                .forEachRemaining(responses::add);
        return responses.stream().filter(ReceiveMessageResponse::hasMessage).count();
    }

    private ManagedChannel connect() throws IOException {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "consumer");
        return NettyChannelBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.serveGrpc("broker-a")))
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    private static Code sendWithKey(ManagedChannel channel) {
        SendMessageRequest.Builder request = SendMessageRequest.newBuilder();
        var message = request.addMessagesBuilder().setBody(ByteString.copyFromUtf8("paid"));
        message.getTopicBuilder().setName("payments");
        message.getSystemPropertiesBuilder().setMessageId("01").setMessageGroup("order-7");
        return MessagingServiceGrpc.newBlockingStub(channel)
                .sendMessage(request.build())
                .getStatus()
                .getCode();
    }

    @Test
    void keyedSendIsNotRefusedForAFenceThatHasEnded() throws Exception {
        cluster.ok("topic create payments --attribute message.type=FIFO");
        cluster.ok("fence set broker-a -y");
        ManagedChannel channel = connect();
        try {
            assertThat(sendWithKey(channel)).isEqualTo(Code.FORBIDDEN);

            cluster.ok("fence lift broker-a");

            assertThat(sendWithKey(channel)).isEqualTo(Code.OK);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void drainedBrokerGivesAPushConsumerNoMessageOfAnotherGroup() throws Exception {
        BrokerClient other = cluster.startBroker("broker-b");
        cluster.ok("broker add broker-b");
        cluster.serveGrpc("broker-b");
        ManagedChannel channel = connect();
        try {
            Messages.send(other, "orders", "before", PopMode.ORDERING_KEY + "=one");
            await().until(() -> receive(channel, true) == 1);

            Messages.send(other, "orders", "after", PopMode.ORDERING_KEY + "=two");
            cluster.ok("drain broker-a -y --ignore-endpoint " + channel.authority());

            assertThat(receive(channel, true)).isZero();
            assertThat(receive(channel, false)).isOne();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void groupIsToldThatMessagesWithoutAKeyHaveNoOrder() {
        Messages.send(broker, "orders", "keyed", PopMode.ORDERING_KEY + "=one");
        assertThat(pop(broker.client())).hasSize(1);
        assertThat(cluster.run("doctor").out()).doesNotContain("without a key");

        List.of("first", "second").forEach(body -> Messages.send(broker, "orders", body));
        assertThat(pop(broker.client())).hasSize(2);
        assertThat(cluster.run("doctor").out()).contains("without a key", "pharos group update billing --ordered");

        cluster.ok("group update billing --ordered");
        cluster.advanceWallClock(Duration.ofHours(2));
        assertThat(pop(broker.client()))
                .extracting(record -> UTF_8.decode(record.body()).toString())
                .containsExactlyInAnyOrder("keyed", "first");
        assertThat(cluster.run("doctor").out()).doesNotContain("without a key");
    }
}
