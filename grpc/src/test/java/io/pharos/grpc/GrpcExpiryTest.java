package io.pharos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Message;
import io.grpc.Channel;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class GrpcExpiryTest {
    @Test
    void expiredMessageIsNotReceived(@TempDir Path directory) throws Exception {
        GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
        try (GrpcRig rig = new GrpcRig(directory, clock)) {
            Channel client = rig.connect("client");
            Message.Builder code = GrpcRig.message("code").putUserProperties("PHAROS_TTL_MS", "60000");
            assertThat(GrpcRig.send(client, code).getMessage()).contains("do not expire");
            rig.createTopic("Orders", Map.of("+message.ttl", "1h"));
            assertThat(GrpcRig.send(client, code)).isEqualTo(Statuses.OK);
            assertThat(GrpcRig.send(client, GrpcRig.message("default"))).isEqualTo(Statuses.OK);

            clock.skip(120_000);

            assertThat(GrpcRig.receive(client, GrpcRig.receiveRequest(600_000, 0))
                            .bodies())
                    .containsExactly("default");
        }
    }
}
