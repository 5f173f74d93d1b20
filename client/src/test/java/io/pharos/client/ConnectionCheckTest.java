package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.Broker;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionCheckTest {
    @Test
    void expectedTopicMayBeMissingOnlyWhileEveryGroupIsUp(@TempDir Path directory) throws Exception {
        List<String> missing = List.of("Missing");
        try (LocalCluster cluster = new LocalCluster(directory, Map.of());
                PharosClient client = cluster.client().connect()) {
            client.checkConnection(List.of(cluster.topic("OnA", 1)), missing);
            assertThatThrownBy(() -> client.checkConnection(missing)).isInstanceOf(TopicNotFoundException.class);

            List<String> onB;
            Broker first = cluster.broker;
            try (first) {
                cluster.startBroker(Map.of(
                        "brokerName",
                        "b",
                        "listenPort",
                        Integer.toString(TestPorts.reserve()),
                        "storePathRootDir",
                        directory.resolve("b").toString()));
                onB = List.of(cluster.topic("OnB", 1));
                client.checkConnection(onB, missing);
            }

            await().untilAsserted(() -> assertThatThrownBy(() -> client.checkConnection(onB, List.of("OnA")))
                    .isInstanceOf(TopicNotFoundException.class));
        }
    }
}
