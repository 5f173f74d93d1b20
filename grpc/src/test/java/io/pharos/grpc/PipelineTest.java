package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.GROUP;
import static io.pharos.grpc.GrpcRig.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.TransactionResolution;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.pharos.base.Clock;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.RecallHandle;
import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every gRPC method passes the broker's pipeline, so a stage that refuses all requests refuses all calls. */
class PipelineTest {
    private static final String HANDLE =
            new Handles.Receipt(GROUP.getName(), TOPIC.getName(), new PopReceipt(0, 1, 0, 0, 0, "b", 0, 0), 0).text();

    /** A valid request for each method. */
    private static final Map<String, Message.Builder> REQUESTS = Map.ofEntries(
            Map.entry("QueryRoute", QueryRouteRequest.newBuilder().setTopic(TOPIC)),
            Map.entry(
                    "QueryAssignment",
                    QueryAssignmentRequest.newBuilder().setTopic(TOPIC).setGroup(GROUP)),
            Map.entry(
                    "SyncLiteSubscription",
                    SyncLiteSubscriptionRequest.newBuilder().setTopic(TOPIC).setGroup(GROUP)),
            Map.entry("Heartbeat", HeartbeatRequest.newBuilder()),
            Map.entry("NotifyClientTermination", NotifyClientTerminationRequest.newBuilder()),
            Map.entry("Telemetry", GrpcRig.producerSettings()),
            Map.entry("SendMessage", SendMessageRequest.newBuilder().addMessages(GrpcRig.message("m"))),
            Map.entry("ReceiveMessage", GrpcRig.receiveRequest(10_000, 0)),
            Map.entry(
                    "AckMessage",
                    AckMessageRequest.newBuilder()
                            .setTopic(TOPIC)
                            .setGroup(GROUP)
                            .addEntries(AckMessageEntry.newBuilder().setReceiptHandle(HANDLE))),
            Map.entry(
                    "ChangeInvisibleDuration",
                    ChangeInvisibleDurationRequest.newBuilder()
                            .setTopic(TOPIC)
                            .setGroup(GROUP)
                            .setReceiptHandle(HANDLE)
                            .setInvisibleDuration(
                                    com.google.protobuf.Duration.newBuilder().setSeconds(10))),
            Map.entry(
                    "ForwardMessageToDeadLetterQueue",
                    ForwardMessageToDeadLetterQueueRequest.newBuilder()
                            .setTopic(TOPIC)
                            .setGroup(GROUP)
                            .setReceiptHandle(HANDLE)),
            Map.entry(
                    "EndTransaction",
                    EndTransactionRequest.newBuilder()
                            .setTopic(TOPIC)
                            .setResolution(TransactionResolution.COMMIT)
                            .setTransactionId(new Handles.Transaction("b", 0, 0).text(TOPIC.getName()))),
            Map.entry(
                    "RecallMessage",
                    RecallMessageRequest.newBuilder()
                            .setTopic(TOPIC)
                            .setRecallHandle(new RecallHandle(TOPIC.getName(), "b", 1, "id", 1).text())));

    @Test
    void noMethodBypassesThePipeline(@TempDir Path directory) throws Exception {
        try (GrpcRig rig = new GrpcRig(
                directory,
                Clock.system(),
                PipelineTest::refusingAll,
                Runtime.getRuntime().maxMemory())) {
            Channel channel = rig.connect("client");
            List<String> refused = new ArrayList<>();
            for (MethodDescriptor<?, ?> method :
                    MessagingServiceGrpc.getServiceDescriptor().getMethods()) {
                Status status = statusOf(channel, method);
                if (status.getCode() != Code.NOT_IMPLEMENTED) {
                    assertThat(status.getMessage())
                            .as("%s; a new method needs a request in this test", method.getBareMethodName())
                            .contains("refused by a stage");
                    refused.add(method.getBareMethodName());
                }
            }
            assertThat(refused).containsExactlyInAnyOrderElementsOf(REQUESTS.keySet());
        }
    }

    private static BrokerCore refusingAll(BrokerCore core) {
        return (BrokerCore) Proxy.newProxyInstance(
                BrokerCore.class.getClassLoader(),
                new Class<?>[] {BrokerCore.class},
                (proxy, method, arguments) -> method.getName().equals("dispatch")
                        ? CompletableFuture.completedFuture(
                                Reply.failed(ResponseCode.NO_PERMISSION, "refused by a stage"))
                        : method.invoke(core, arguments));
    }

    static <Q, R> Status statusOf(Channel channel, MethodDescriptor<Q, R> method) throws Exception {
        Message.Builder request = REQUESTS.get(method.getBareMethodName());
        GrpcRig.Exchange<Q, R> exchange = new GrpcRig.Exchange<>(channel, method).start(1);
        exchange.call.sendMessage(method.parseRequest(new ByteArrayInputStream(
                request == null ? new byte[0] : request.build().toByteArray())));
        if (method.getType().clientSendsOneMessage()) {
            exchange.call.halfClose();
        }
        await().until(() -> !exchange.responses.isEmpty() || exchange.ended.isDone());
        Message response = (Message) exchange.responses.peek();
        if (response == null) {
            assertThat(exchange.ended.get().getCode()).isEqualTo(io.grpc.Status.Code.UNIMPLEMENTED);
            return Status.newBuilder().setCode(Code.NOT_IMPLEMENTED).build();
        }
        return response instanceof AckMessageResponse ack && ack.getEntriesCount() > 0
                ? ack.getEntries(0).getStatus()
                : (Status) response.getField(response.getDescriptorForType().findFieldByName("status"));
    }
}
