package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.SystemProperties;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Batches;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link GrpcApiTest} on batch topics. */
@Tag(Tags.INTEGRATION)
class BatchGrpcApiTest extends GrpcApiTest {
    @Override
    void start(String... settings) throws Exception {
        super.start(GrpcRig.withBatchTopics(settings));
    }

    @Test
    void onlyTheUnacknowledgedMemberOfABatchIsRedelivered() throws Exception {
        start();
        Command sent = rig.remoting(Batches.of(TOPIC.getName(), List.of("a", "b", "c")));
        assertThat(sent.ext().get(TopicType.RESPONSE_FIELD)).isEqualTo("true");
        List<SystemProperties> members = receive(client, receiveRequest(60_000, LONG)).messages().stream()
                .map(Message::getSystemProperties)
                .toList();
        assertThat(members)
                .extracting(SystemProperties::getMessageId, SystemProperties::getQueueOffset)
                .containsExactly(tuple("id-a", 0L), tuple("id-b", 1L), tuple("id-c", 2L));

        assertThat(ack(client, members.get(0).getReceiptHandle(), members.get(2).getReceiptHandle())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.OK);
        clock.skip(60_000);

        assertThat(receive(client, receiveRequest(LONG, LONG)).bodies()).containsExactly("b");
    }
}
