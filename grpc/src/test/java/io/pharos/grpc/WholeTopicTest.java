package io.pharos.grpc;

import static io.pharos.grpc.GrpcCluster.stored;
import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.grpc.Channel;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.grpc.GrpcRig.Exchange;
import io.pharos.grpc.GrpcRig.Received;
import io.pharos.suite.internal.Tags;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A call serves its topic on all broker groups. Broker a is the clients' entry, and b is in {@code DIRECT} mode. */
@Tag(Tags.INTEGRATION)
class WholeTopicTest {
    private static final long LONG = 600_000;

    @TempDir
    Path directory;

    private GrpcCluster cluster;
    private GrpcRig a;
    private GrpcRig b;
    private Channel client;

    private void start(String mode) throws Exception {
        cluster = new GrpcCluster(directory);
        a = cluster.broker("a", "grpcRouteMode", mode);
        b = cluster.broker("b");
        cluster.awaitRoute(TOPIC.getName(), 2);
        client = a.connect("client");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static ReceiveMessageRequest.Builder naming(String brokerName, long waitMillis) {
        ReceiveMessageRequest.Builder request = receiveRequest(LONG, waitMillis);
        request.getMessageQueueBuilder().getBrokerBuilder().setName(brokerName);
        return request;
    }

    private CompletableFuture<Received> waitingReceive(ReceiveMessageRequest.Builder request) {
        CompletableFuture<Received> received =
                CompletableFuture.supplyAsync(() -> receive(client, request), task -> new Thread(task).start());
        await().until(() -> a.metric("pharos_grpc_open_receives") == 1 && a.metric("pharos_held_pops") >= 1);
        return received;
    }

    @ParameterizedTest
    @CsvSource({"DIRECT,false", "PROXY,false", "PROXY,true"})
    void aWaitingReceiveGetsAMessageFromAnyGroup(String mode, boolean push) throws Exception {
        start(mode);
        CompletableFuture<Received> waiting = waitingReceive(naming("a", LONG).setAutoRenew(push));

        send(b.connect("producer"), message("elsewhere"));

        assertThat(waiting.get().bodies()).containsExactly("elsewhere");
        assertStatus(ack(client, waiting.get().handle()).getStatus(), Code.OK, "");
        assertThat(b.metric("pharos_pop_unacknowledged_messages")).isZero();
        send(b.connect("producer"), message("at once"));
        assertThat(receive(client, naming("a", 0)).bodies()).containsExactly("at once");
    }

    @Test
    void aReceiveThatWaitsWhileItsGroupBecomesOrderedLeavesTheMessagesToTheNext() throws Exception {
        start("DIRECT");
        CompletableFuture<Received> waiting = waitingReceive(naming("a", LONG));

        a.createGroup("{\"groupName\":\"workers\",\"consumeMessageOrderly\":true}");
        send(client, message("first"));

        assertThat(waiting.get().bodies()).isEmpty();
        assertThat(receive(client, naming("a", LONG)).bodies()).containsExactly("first");
    }

    /** Apache RocketMQ's tools ask only the brokers in this route for a group's lag. */
    @Test
    void theRouteOfAGroupsRetryTopicHasEveryBrokerGroupThatItReads() throws Exception {
        start("PROXY");
        send(b.connect("producer"), message("elsewhere"));
        ReceiveMessageRequest.Builder request = naming("a", LONG);

        assertThat(receive(client, request).bodies()).containsExactly("elsewhere");

        cluster.awaitRoute("%RETRY%" + request.getGroup().getName(), 2);
    }

    @Test
    void idleReceivesShareTheirRequestsAndLeaseOnlyWhatTheyDeliver() throws Exception {
        start("PROXY");
        List<Exchange<ReceiveMessageRequest, ReceiveMessageResponse>> calls = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            calls.add(new Exchange<>(
                            GrpcRig.withHeaders(client, "idle" + i), MessagingServiceGrpc.getReceiveMessageMethod())
                    .start(10));
            calls.get(i).call.sendMessage(naming("b", LONG).build());
            calls.get(i).call.halfClose();
        }
        await().until(() -> a.metric("pharos_grpc_open_receives") == 100 && b.metric("pharos_held_pops") == 1);

        send(b.connect("producer"), message("one"));
        await().until(() -> a.metric("pharos_grpc_open_receives") == 99);
        calls.forEach(call -> call.call.cancel("the consumer has stopped", null));
        await().until(() -> a.metric("pharos_grpc_open_receives") == 0);
        send(b.connect("producer"), message("later"));

        Message later = receive(client, naming("a", LONG)).messages().stream()
                .filter(message -> message.getBody().toStringUtf8().equals("later"))
                .findAny()
                .orElseThrow();
        assertThat(later.getSystemProperties().getDeliveryAttempt()).isOne();
    }

    @Test
    void aWaitingReceiveOutlastsAStoppedGroupAndFindsANewOne() throws Exception {
        start("DIRECT");
        CompletableFuture<Received> waiting = waitingReceive(naming("b", LONG));

        b.broker.close();
        send(cluster.broker("c").connect("producer"), message("new"));

        assertThat(waiting.get().bodies()).containsExactly("new");
    }

    @Test
    void aSlowGroupHoldsUpNoReceiveAndItsLateMessagesAreGivenBack() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        cluster = new GrpcCluster(directory);
        a = cluster.broker("a", core -> delayingResponses(core, released));
        b = cluster.broker("b");
        cluster.awaitRoute(TOPIC.getName(), 2);
        client = a.connect("client");
        send(b.connect("producer"), message("late"));
        send(client, message("near"));

        assertThat(receive(client, naming("b", LONG)).bodies()).containsExactly("near");
        released.complete(null);

        List<Message> late = receive(client, naming("b", LONG)).messages();
        assertThat(late)
                .extracting(message -> message.getSystemProperties().getDeliveryAttempt())
                .containsExactly(1);
    }

    private static BrokerCore delayingResponses(BrokerCore core, CompletableFuture<Void> until) {
        return (BrokerCore) Proxy.newProxyInstance(
                BrokerCore.class.getClassLoader(), new Class<?>[] {BrokerCore.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(core, arguments);
                    return method.getName().equals("forward")
                            ? ((CompletableFuture<?>) result).thenCombine(until, (response, done) -> response)
                            : result;
                });
    }

    @Test
    void aGroupThatRefusesIsReportedAndDoesNotStopTheOthers() throws Exception {
        start("DIRECT");
        b.createGroup("{\"groupName\":\"workers\",\"consumeEnable\":false}");
        send(client, message("m"));

        assertThat(receive(client, naming("b", LONG)).bodies()).containsExactly("m");
        assertStatus(receive(client, naming("a", 0)).status(), Code.FORBIDDEN, "workers");
    }

    @Test
    void anInvalidFilterIsRefusedWithoutAWait() throws Exception {
        start("PROXY");
        ReceiveMessageRequest.Builder request = naming("a", LONG);
        request.getFilterExpressionBuilder().setType(FilterType.SQL).setExpression("a ==== 1");

        assertStatus(receive(client, request).status(), Code.ILLEGAL_FILTER_EXPRESSION, "");
    }

    @Test
    void aRepeatedAttemptGetsItsMessageFromAnyGroup() throws Exception {
        start("PROXY");
        cluster.rigs.forEach(rig -> rig.createGroup("{\"groupName\":\"workers\",\"consumeMessageOrderly\":true}"));
        send(b.connect("producer"), message("lost on its way"));
        ReceiveMessageRequest.Builder request =
                naming("a", LONG).setAutoRenew(true).setAttemptId("first");
        assertThat(receive(client, request).bodies()).hasSize(1);
        assertThat(receive(client, naming("a", 0).setAutoRenew(true)).bodies()).isEmpty();

        assertThat(receive(client, request).bodies()).containsExactly("lost on its way");
    }

    @Test
    void proxySpreadsSendsAndAvoidsAGroupThatIsDown() throws Exception {
        start("PROXY");
        Runnable sendHundred = () -> IntStream.range(0, 100).forEach(i -> {
            Message.Builder message = message("m");
            message.getSystemPropertiesBuilder().setMessageId("id" + i);
            assertStatus(send(client, message), Code.OK, "");
        });

        sendHundred.run();
        long own = stored(a);
        assertThat(own).isBetween(35L, 65L).isEqualTo(100 - stored(b));
        sendHundred.run();
        assertThat(stored(a)).as("repeats go where deduplication finds them").isEqualTo(2 * own);

        b.broker.close();
        sendHundred.run();
        assertThat(stored(a)).isEqualTo(2 * own + 100);
    }
}
