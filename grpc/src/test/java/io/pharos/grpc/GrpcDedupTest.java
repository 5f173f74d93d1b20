package io.pharos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendResultEntry;
import io.grpc.Channel;
import io.pharos.base.Clock;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class GrpcDedupTest {
    @Test
    void repeatedCallGetsTheFirstReceipts(@TempDir Path directory) throws Exception {
        try (GrpcRig rig = new GrpcRig(directory, Clock.system())) {
            rig.createTopic("Orders", Map.of("+dedup.window", "10m"));
            Channel client = rig.connect("client");
            Message.Builder plain = GrpcRig.message("plain");
            Message.Builder half = GrpcRig.halfMessage("half");

            List<SendResultEntry> first = send(client, plain, half, keyed());
            List<SendResultEntry> second = send(client, plain, half, keyed());

            assertThat(first).allSatisfy(entry -> assertThat(entry.getStatus()).isEqualTo(Statuses.OK));
            assertThat(second).isEqualTo(first);
            assertThat(GrpcRig.receive(client, GrpcRig.receiveRequest(600_000, 0))
                            .bodies())
                    .containsExactlyInAnyOrder("plain", "keyed");
            assertThat(rig.metrics()).containsPattern("pharos_duplicate_messages_total\\{.*Orders.*} 3");
        }
    }

    /** Has a new message id each time. */
    private static Message.Builder keyed() {
        return GrpcRig.message("keyed").putUserProperties("IDEMPOTENCY_KEY", "order-1");
    }

    private static List<SendResultEntry> send(Channel client, Message.Builder... messages) {
        SendMessageRequest.Builder request = SendMessageRequest.newBuilder();
        Stream.of(messages).forEach(request::addMessages);
        return GrpcRig.stub(client).sendMessage(request.build()).getEntriesList();
    }
}
