package io.pharos.app.admin.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Removes attributes of topics and consumer groups. */
@Tag(Tags.INTEGRATION)
class RemovedAttributesTest {
    private OperatedCluster cluster;
    private BrokerClient first;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        first = cluster.startBroker("a");
        cluster.startBroker("b");
        cluster.ok("group create billing --backoff 1s,5s");
        cluster.ok("topic create orders -q 1 --attribute order.gather=always --dedup 10m");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static Map<String, String> attributesAt(BrokerClient broker) {
        return broker.topics().get("orders").attributes();
    }

    @Test
    void removalsWorkTwiceAndReachAGroupThatWasDown() throws Exception {
        cluster.stopBroker("b");

        for (int round = 0; round < 2; round++) {
            cluster.ok("group update billing --remove-attribute retry.backoff");
            cluster.ok("topic update orders --remove-attribute order.gather");
        }

        for (BrokerClient broker : List.of(first, cluster.startBroker("b"))) {
            await().untilAsserted(() -> {
                assertThat(attributesAt(broker)).containsOnlyKeys("dedup.window");
                assertThat(broker.groups().get("billing").attributes()).isEmpty();
            });
        }
    }

    @Test
    void removalThatCanExpireMessagesNamesTheOptionThatAsksFirst() {
        cluster.ok("topic update orders --keep-for billing --keep-max-age 30d");
        String removal = "topic update orders --remove-attribute keep.groups --remove-attribute keep.max.age";

        assertThat(cluster.expect(2, removal).all()).contains("--keep-max-age off");
        assertThat(cluster.expect(2, "topic update orders --remove-attribute reserve.time")
                        .all())
                .contains("--retention default");

        cluster.ok("topic update orders --keep-max-age off --yes");
        cluster.ok(removal);
        assertThat(attributesAt(first)).containsOnlyKeys("dedup.window", "order.gather");
    }
}
