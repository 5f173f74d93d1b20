package io.pharos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Message;
import io.grpc.Channel;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.internal.trace.TraceRecord;
import io.pharos.protocol.message.Records;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcTraceTest {
    @Test
    void brokerWritesTheRecordsOfAGrpcClient(@TempDir Path directory) throws Exception {
        try (GrpcRig rig = new GrpcRig(directory, Clock.system(), "traceTopicEnable", "true")) {
            Channel client = rig.connect("client");
            Message.Builder message = GrpcRig.message("x");
            message.getSystemPropertiesBuilder().addKeys("order-1");
            String id = message.getSystemProperties().getMessageId();
            GrpcRig.send(client, message);
            String handle = GrpcRig.receive(client, GrpcRig.receiveRequest(600_000, 30_000))
                    .handle();
            AckMessageRequest.Builder ack =
                    AckMessageRequest.newBuilder().setGroup(GrpcRig.GROUP).setTopic(GrpcRig.TOPIC);
            ack.addEntriesBuilder().setReceiptHandle(handle).setMessageId(id);
            GrpcRig.stub(client).ackMessage(ack.build());

            await().untilAsserted(() -> assertThat(records(rig, id))
                    .extracting(TraceRecord::type, TraceRecord::group, TraceRecord::messageId)
                    .containsExactly(
                            tuple(TraceRecord.Type.PUB, "Orders", id),
                            tuple(TraceRecord.Type.SUB_BEFORE, "workers", id),
                            tuple(TraceRecord.Type.SUB_AFTER, "workers", id)));
            List<TraceRecord> records = records(rig, id);
            assertThat(records.get(2).field(1))
                    .as("request id")
                    .isEqualTo(records.get(1).field(4));
            assertThat(records(rig, "order-1")).contains(records.get(0));
        }
    }

    private static List<TraceRecord> records(GrpcRig rig, String key) {
        QueryMessage query = new QueryMessage(TraceRecord.DEFAULT_TOPIC, key, 64, 0, Long.MAX_VALUE, null, null, false);
        return Records.of(rig.remoting(query).body()).stream()
                .flatMap(record -> TraceRecord.parse(UTF_8.decode(record.body()).toString()).stream())
                .toList();
    }
}
