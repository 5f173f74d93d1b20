package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.GROUP;
import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.resource;
import static io.pharos.grpc.GrpcRig.send;
import static io.pharos.grpc.GrpcRig.settings;
import static io.pharos.grpc.GrpcRig.stub;
import static io.pharos.grpc.GrpcRig.telemetry;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.LiteSubscriptionAction;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.OffsetOption;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.common.hash.Hashing;
import io.grpc.Channel;
import io.pharos.base.Clock;
import io.pharos.grpc.GrpcRig.Exchange;
import io.pharos.grpc.GrpcRig.Received;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lite topics through the gRPC API. */
class LiteApiTest {
    private static final long LONG = 600_000;

    private GrpcRig rig;
    private Channel client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        rig = new GrpcRig(directory, Clock.system());
        rig.createTopic(TOPIC.getName(), Map.of("+message.type", "LITE"));
        bind(rig, "\"+lite.sub.client.quota\":\"3\",\"+lite.sub.model\":\"Exclusive\"");
        client = rig.connect("client");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    static void bind(GrpcRig rig, String attributes) {
        String json = "{\"groupName\":\"workers\",\"attributes\":{\"+lite.bind.topic\":\"Orders\"," + attributes + "}}";
        Command created = rig.remoting(new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode(json))));
        assertThat(created.code()).as(created.remark()).isZero();
    }

    static Message.Builder lite(String name, String body) {
        Message.Builder message = message(body);
        message.getSystemPropertiesBuilder().setMessageType(MessageType.LITE).setLiteTopic(name);
        return message;
    }

    static SyncLiteSubscriptionRequest.Builder add(String... names) {
        return SyncLiteSubscriptionRequest.newBuilder()
                .setAction(LiteSubscriptionAction.PARTIAL_ADD)
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .addAllLiteTopicSet(List.of(names));
    }

    static Status sync(Channel channel, SyncLiteSubscriptionRequest.Builder request) {
        return stub(channel).syncLiteSubscription(request.build()).getStatus();
    }

    @Test
    void aPushConsumerGetsOneMessageOfEachNameUntilItAcknowledges() {
        List.of("a1", "a2", "b1", "c1")
                .forEach(body -> assertStatus(send(client, lite(body.substring(0, 1), body)), Code.OK, ""));
        assertStatus(sync(client, add("a", "b")), Code.OK, "");

        Received first = receive(client, receiveRequest(LONG, 0).setAutoRenew(true));

        assertThat(first.bodies()).containsExactlyInAnyOrder("a1", "b1");
        assertThat(receive(client, receiveRequest(LONG, 0)).messages()).isEmpty();
        first.messages()
                .forEach(message -> assertStatus(
                        ack(client, message.getSystemProperties().getReceiptHandle())
                                .getStatus(),
                        Code.OK,
                        ""));
        Message second = receive(client, receiveRequest(LONG, 0)).messages().get(0);
        assertThat(second.getUserPropertiesMap())
                .doesNotContainKeys(LiteTopics.DISPATCH, LiteTopics.OFFSET, LiteTopics.PROPERTY);
        assertThat(second.getSystemProperties())
                .extracting(
                        SystemProperties::getLiteTopic,
                        SystemProperties::getQueueOffset,
                        SystemProperties::getMessageType)
                .containsExactly("a", 1L, MessageType.LITE);
        assertStatus(
                ack(
                                client,
                                "b"
                                        + second.getSystemProperties()
                                                .getReceiptHandle()
                                                .substring(1))
                        .getStatus(),
                Code.INVALID_RECEIPT_HANDLE,
                "unchanged");
    }

    @Test
    void anEvictedClientIsNotifiedAndDoesNotReturnThroughItsNextSync() throws Exception {
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        stream.call.sendMessage(settings(ClientType.LITE_PUSH_CONSUMER));
        assertThat(stream.next().getSettings().getSubscription().getLiteSubscriptionQuota())
                .isEqualTo(3);
        assertStatus(
                stub(client)
                        .heartbeat(HeartbeatRequest.newBuilder().setGroup(GROUP).build())
                        .getStatus(),
                Code.OK,
                "");
        assertStatus(sync(client, add("a")), Code.OK, "");
        Channel other = rig.connect("other");

        assertStatus(sync(other, add("a")), Code.OK, "");

        assertThat(stream.next().getNotifyUnsubscribeLiteCommand().getLiteTopic())
                .isEqualTo("a");
        assertStatus(sync(client, add("a").setAction(LiteSubscriptionAction.COMPLETE_ADD)), Code.OK, "");
        assertThat(stream.next().getNotifyUnsubscribeLiteCommand().getLiteTopic())
                .isEqualTo("a");
        assertStatus(send(client, lite("a", "1")), Code.OK, "");
        assertThat(receive(client, receiveRequest(LONG, 0)).messages()).isEmpty();
        assertThat(receive(other, receiveRequest(LONG, 0)).bodies()).containsExactly("1");
    }

    @Test
    void aLiteConsumerGetsNothingWhileItsGroupIsNotBound() throws Exception {
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        stream.call.sendMessage(settings(ClientType.LITE_PUSH_CONSUMER));
        assertThat(stream.next().hasSettings()).isTrue();
        assertStatus(sync(client, add("own")), Code.OK, "");
        List.of("own", "other").forEach(name -> assertStatus(send(client, lite(name, name)), Code.OK, ""));

        GroupConfig unbound = GroupConfig.of("workers").withAttributes(Map.of("-lite.bind.topic", ""));
        assertThat(rig.remoting(new CreateGroup(unbound)).code()).isZero();

        assertStatus(
                receive(client, receiveRequest(LONG, 0).setAutoRenew(true)).status(),
                Code.ILLEGAL_CONSUMER_GROUP,
                "lite.bind.topic");
        bind(rig, "\"+lite.sub.model\":\"Exclusive\"");
        assertThat(receive(client, receiveRequest(LONG, 0)).bodies()).containsExactly("own");
    }

    @Test
    void ourClientChoosesTheQueueThatTheApiChooses() {
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            int hash = random.nextInt();
            int queues = 1 + random.nextInt(200);
            assertThat(LiteTopics.queueIndex(hash, queues)).isEqualTo(Hashing.consistentHash(hash, queues));
        }
    }

    @Test
    void theParentsQuotaSlowsItsLiteConsumers() {
        assertStatus(sync(client, add("a", "b")), Code.OK, "");
        IntStream.range(0, 32).forEach(i -> assertStatus(send(client, lite("a", "x".repeat(10_000))), Code.OK, ""));
        assertStatus(send(client, lite("b", "x")), Code.OK, "");
        assertThat(rig.remoting(new SetQuota(new Quota(
                                new QuotaSubject(QuotaSubject.Kind.TOPIC, TOPIC.getName()),
                                Map.of(Limit.BYTES_OUT, 100L))))
                        .code())
                .isZero();

        assertThat(receive(client, receiveRequest(LONG, 0)).messages()).hasSize(32);

        assertStatus(receive(client, receiveRequest(LONG, 0)).status(), Code.MESSAGE_NOT_FOUND, "quota");
    }

    @Test
    void badInputGetsItsStatusAndChangesNothing() throws Exception {
        rig.createTopic("Plain", Map.of());
        assertStatus(sync(client, add("kept")), Code.OK, "");
        for (String name : List.of("a b", "a,b", "a$b", "größe", "x".repeat(65))) {
            assertStatus(send(client, lite(name, "x")), Code.ILLEGAL_LITE_TOPIC, "letters, digits");
            assertStatus(sync(client, add("fine", name)), Code.ILLEGAL_LITE_TOPIC, "letters, digits");
        }
        assertStatus(send(client, lite("", "x")), Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE, "lite topic");
        assertStatus(send(client, message("x")), Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE, "accepts [LITE]");
        assertStatus(
                send(client, lite("a", "x").setTopic(resource("Plain"))),
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                "message.type");
        assertStatus(
                send(client, lite("a", "x").putUserProperties(LiteTopics.DISPATCH, "%LMQ%$Orders$kept")),
                Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                "reserved");
        assertStatus(sync(client, add("a").setTopic(resource("Plain"))), Code.ILLEGAL_TOPIC, "lite.bind.topic");
        assertStatus(
                sync(client, add("a").setGroup(resource("ordinary"))), Code.ILLEGAL_CONSUMER_GROUP, "lite.bind.topic");
        assertStatus(sync(client, add("a", "b", "c")), Code.LITE_SUBSCRIPTION_QUOTA_EXCEEDED, "lite.sub.client.quota");
        assertStatus(
                sync(client, add("a").setOffsetOption(OffsetOption.newBuilder().setTailN(-1))),
                Code.BAD_REQUEST,
                "at least 0");
        assertStatus(
                receive(
                                client,
                                receiveRequest(LONG, 0)
                                        .setFilterExpression(
                                                FilterExpression.newBuilder().setExpression("red")))
                        .status(),
                Code.ILLEGAL_FILTER_EXPRESSION,
                "*");
        Exchange<TelemetryCommand, TelemetryCommand> ordinary = telemetry(rig.connect("ordinary"));
        ordinary.call.sendMessage(settings(ClientType.PUSH_CONSUMER));
        assertStatus(ordinary.next().getStatus(), Code.ILLEGAL_CONSUMER_GROUP, "use a lite consumer");

        assertStatus(send(client, lite("kept", "only")), Code.OK, "");
        assertThat(receive(client, receiveRequest(LONG, 0)).bodies()).containsExactly("only");
        assertThat(rig.metrics())
                .containsPattern("pharos_lite_topics\\{.*} 1.0")
                .containsPattern("pharos_lite_subscriptions\\{.*} 1.0");
    }
}
