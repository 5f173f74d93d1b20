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
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import io.grpc.Channel;
import io.pharos.grpc.GrpcRig.Received;
import io.pharos.protocol.broker.GetMaxOffset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What uses the only attempt of a push consumer's messages. */
class GrpcAttemptsTest {
    private final GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
    private GrpcRig rig;
    private Channel first;
    private Channel second;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        rig = new GrpcRig(directory, clock);
        first = rig.connect("first", "x-mq-language", "JAVA", "x-mq-client-version", "5.0.7");
        second = rig.connect("second");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private void setAttribute(String name, String value) {
        rig.createGroup(
                "{\"groupName\":\"workers\",\"retryMaxTimes\":0,\"attributes\":{\"+" + name + "\":\"" + value + "\"}}");
    }

    private static Received push(Channel client, long waitMillis) {
        return receive(client, receiveRequest(0, waitMillis).setAutoRenew(true));
    }

    private static void fail(Channel client, Received message, Duration delay) {
        var request = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(message.handle())
                .setInvisibleDuration(Resources.duration(delay.toMillis()));
        assertStatus(stub(client).changeInvisibleDuration(request.build()).getStatus(), Code.OK, "");
    }

    private long deadLetters() {
        String offset =
                rig.remoting(new GetMaxOffset("%DLQ%workers", 0, true)).ext().get("offset");
        return offset == null ? 0 : Long.parseLong(offset);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfALostConsumerComeAloneUntilOneFails(boolean isLite) {
        if (isLite) {
            rig.createTopic(TOPIC.getName(), Map.of("+message.type", "LITE"));
            setAttribute("lite.bind.topic", TOPIC.getName());
            List.of(first, second).forEach(client -> LiteApiTest.sync(client, LiteApiTest.add("a", "b")));
        } else {
            setAttribute("order.check", "false");
        }
        List.of("a", "b").forEach(name -> send(first, isLite ? LiteApiTest.lite(name, name) : message(name)));
        assertThat(push(first, 0).messages()).hasSize(2);
        clock.skip(100_000);

        Received one = push(second, 60_000);
        assertThat(one.messages())
                .singleElement()
                .matches(again -> again.getSystemProperties().getDeliveryAttempt() == 1);
        assertThat(push(second, 0).messages()).isEmpty();
        ack(second, one.handle());
        // The SDK asks for the delay of a retry, also after the last attempt.
        fail(second, push(second, 60_000), Duration.ofHours(1));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> push(second, 0).messages().isEmpty() && deadLetters() == 1);
    }

    @Test
    void consumerThatWorksAfterItUnregistersKeepsItsKeysAndUsesNoAttempt() {
        setAttribute("key.max.inflight", "1");
        List.of("a", "b").forEach(body -> send(first, message(body)));
        assertThat(push(first, 0).messages()).hasSize(2);
        stub(first).notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance());
        // Its lease follows the releases in the log.
        send(second, message("later"));
        ack(second, push(second, 0).handle());

        clock.skip(5_000);
        assertThat(push(second, 0).messages()).isEmpty();
        clock.skip(26_000);
        assertThat(push(second, 0).bodies()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void slowConsumerThatWorksAfterItUnregistersGetsNoMoreThanItsKeysWaitFor() {
        setAttribute("key.max.inflight", "1");
        IntStream.range(0, 60).forEach(number -> send(first, message("m" + number)));
        Received cache = push(first, 0);
        assertThat(cache.messages()).hasSize(32);
        assertThat(push(first, 0).messages()).isEmpty();
        assertThat(push(first, 1_000).messages()).isEmpty();

        // It needs 2 s for each message.
        clock.skip(2_000);
        ack(first, cache.handle());
        assertThat(push(first, 0).messages()).hasSize(1);
        stub(first).notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance());
        // Their leases follow the releases in the log.
        Received rest = push(second, 0);
        assertThat(rest.messages()).hasSize(27);
        rest.messages().forEach(one -> ack(second, one.getSystemProperties().getReceiptHandle()));

        clock.skip(64_000);
        assertThat(push(second, 0).messages()).isEmpty();
        clock.skip(240_000);
        assertThat(push(second, 0).messages()).hasSize(32);
    }

    @Test
    void failuresDuringAPauseUseNoAttempt() {
        setAttribute("order.check", "false");
        send(first, message("failed"));
        Received failed = push(first, 0);
        send(first, message("given up"));
        var givenUp = ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(push(first, 0).handle());

        setAttribute("consume.paused", "true");
        fail(first, failed, Duration.ZERO);
        assertStatus(
                stub(first).forwardMessageToDeadLetterQueue(givenUp.build()).getStatus(), Code.OK, "");
        setAttribute("consume.paused", "false");

        assertThat(push(first, 0).bodies()).containsExactlyInAnyOrder("failed", "given up");
        assertThat(deadLetters()).isZero();
    }
}
