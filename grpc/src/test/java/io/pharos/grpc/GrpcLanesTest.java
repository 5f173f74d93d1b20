package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.grpc.Channel;
import io.pharos.grpc.GrpcRig.Received;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each lane takes all messages of its base group. */
@Tag(Tags.INTEGRATION)
class GrpcLanesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "consumeMessageOrderly":true                                    | ''                       | 1
            "consumeMessageOrderly":true                                    | ,"+key.max.inflight":"3" | 1
            "attributes":{"+key.max.inflight":"2","+key.property":"tenant"} | ''                       | 2
            "attributes":{"+key.max.inflight":"2"}                          | ,"+key.max.inflight":"3" | 3
            """)
    void laneInheritsTheOrderAndTheKeyLimit(String ofBase, String ofLane, int inFlight) throws Exception {
        try (GrpcRig rig = new GrpcRig(directory, new GrpcRig.SkippingClock())) {
            rig.createGroup("{\"groupName\":\"stable\"," + ofBase + "}");
            rig.createGroup("""
                    {"groupName":"workers","attributes":{"+lane.of":"stable","+lane.percent":"100"%s}}
                    """.formatted(ofLane));
            Channel client = rig.connect("canary");
            assertThat(push(client, 0).bodies()).isEmpty();
            await().until(() -> rig.metric("pharos_lane_open") == 1);
            for (int i = 0; i < 5; i++) {
                Message.Builder message = message("m" + i).putUserProperties("tenant", "acme");
                message.getSystemPropertiesBuilder().setMessageGroup("order-7");
                assertStatus(send(client, message), Code.OK, "");
            }

            Received first = push(client, 60_000);

            assertThat(first.bodies()).hasSize(inFlight).startsWith("m0");
            assertThat(push(client, 0).bodies()).isEmpty();
            assertStatus(ack(client, first.handle()).getStatus(), Code.OK, "");
            assertThat(push(client, 60_000).bodies()).containsExactly("m" + inFlight);
        }
    }

    /** The receives end before a notification request expires, which would find the messages too. */
    @Test
    void expiryAndAckOfHandedBackMessagesWakeAWaitingReceive() throws Exception {
        try (GrpcRig rig = new GrpcRig(directory, new GrpcRig.SkippingClock())) {
            Channel client = rig.connect("stable");
            assertThat(push(client, 0).bodies()).isEmpty();
            rig.createGroup("""
                    {"groupName":"canary","attributes":{"+lane.of":"workers","+lane.percent":"100"}}""");
            receive(rig.connect("canary"), receiveRequest(1_000, 0).setGroup(GrpcRig.resource("canary")));
            await().until(() -> rig.metric("pharos_lane_open") == 1);
            assertStatus(send(client, message("job")), Code.OK, "");
            assertStatus(send(client, message("job")), Code.OK, "");
            rig.createGroup("""
                    {"groupName":"canary","attributes":{"+lane.closed":"true"}}""");
            assertThat(receive(client, receiveRequest(1_500, 60_000).setBatchSize(1))
                            .bodies())
                    .hasSize(1);
            rig.createGroup("""
                    {"groupName":"workers","consumeMessageOrderly":true}""");

            Received retry = push(client, 15_000);

            assertThat(retry.messages())
                    .extracting(message -> message.getSystemProperties().getDeliveryAttempt())
                    .containsExactly(2);
            CompletableFuture<Received> next =
                    CompletableFuture.supplyAsync(() -> push(client, 15_000), task -> new Thread(task).start());
            await().until(() -> rig.metric("pharos_grpc_open_receives") == 1 && rig.metric("pharos_held_pops") >= 1);
            assertStatus(ack(client, retry.handle()).getStatus(), Code.OK, "");
            assertThat(next.get().bodies()).containsExactly("job");
        }
    }

    private static Received push(Channel client, long waitMillis) {
        return receive(client, receiveRequest(600_000, waitMillis).setAutoRenew(true));
    }
}
