package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.message.MessageRecord;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names, labels and units that alerts written for Apache RocketMQ rely on. */
class ApacheMetricsTest {
    private List<String> lines = List.of();

    @Test
    void exportsAPlainMessageADelayedOneAndADeadLetter(@TempDir Path folder) throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker = rig.broker(folder, "metricsPort", "0");
            String heartbeat =
                    "{'clientID':'c','producerDataSet':[{'groupName':'p'}],'consumerDataSet':[{'groupName':'consumers','consumeType':'CONSUME_PASSIVELY'}]}";
            rig.ask(broker, new HeartBeat(ByteBuffer.wrap(heartbeat.getBytes(StandardCharsets.UTF_8))));
            rig.send(broker, "T", "a", "");
            ByteBuffer first = rig.ask(broker, BrokerRig.pull("T", 0, 0)).body();
            int recordBytes = first.remaining();
            long offset =
                    MessageRecord.at(first, first.position(), first.limit()).physicalOffset();
            rig.send(broker, "T", "b", "");
            rig.send(broker, "T", "c", "");
            rig.send(broker, "T", "d", "DELAY\u000118\u0002");
            rig.ask(broker, new UpdateConsumerOffset("consumers", "T", 0, 0));
            rig.ask(broker, new SendBack(offset, "consumers", -1, null, "T", false, null));
            try (InputStream page = URI.create(broker.metricsUrl().orElseThrow() + "/metrics")
                    .toURL()
                    .openStream()) {
                lines = new String(page.readAllBytes(), StandardCharsets.UTF_8)
                        .replace("\"", "")
                        .lines()
                        .toList();
            }

            assertThat(value("messages_in_total", "message_type=delay")).isEqualTo(1);
            assertThat(value("throughput_in_total", "message_type=normal")).isEqualTo(3.0 * recordBytes);
            assertThat(value("message_size_bucket", "message_type=normal", "le=1024.0"))
                    .isEqualTo(3);
            assertThat(value("send_to_dlq_messages_total", "topic=T", "is_system=false"))
                    .isEqualTo(1);
            assertThat(value("consumer_lag_messages", "topic=T", "is_system=false"))
                    .isEqualTo(3);
            assertThat(value("consumer_ready_messages", "topic=T")).isEqualTo(2);
            assertThat(value("consumer_inflight_messages", "topic=T")).isEqualTo(1);
            assertThat(value("consumer_lag_latency_milliseconds", "topic=T")).isBetween(1.0, 600_000.0);
            assertThat(value("consumer_connections", "consume_mode=push", "version=v5_5_0"))
                    .isEqualTo(1);
            assertThat(value("producer_connections", "language=java")).isEqualTo(1);
            assertThat(List.of(value("storage_size_bytes"), value("storage_size")))
                    .allMatch(size -> size > 4 * recordBytes);
            assertThat(value("rpc_latency_milliseconds_count", "request_code=pull_message"))
                    .isEqualTo(1);
        }
    }

    private double value(String name, String... labels) {
        List<String> found = lines.stream()
                .filter(line -> line.startsWith("rocketmq_" + name + "{")
                        && Stream.of(labels).allMatch(line::contains))
                .toList();
        assertThat(found).as(name).singleElement().asString().contains("cluster=DefaultCluster", "node_id=b");
        return Double.parseDouble(found.get(0).substring(found.get(0).lastIndexOf(' ')));
    }
}
