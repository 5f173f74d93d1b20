package io.pharos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.internal.cluster.BrokerClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MessageScanTest {
    @Test
    void pagesOfTwoBrokersHaveEachMatchOnceInBothDirections(@TempDir Path directory) throws Exception {
        try (ConsoleFixture cluster = new ConsoleFixture(directory)) {
            List<BrokerClient> brokers =
                    List.of(cluster.startBroker("a", Map.of()), cluster.startBroker("b", Map.of()));
            cluster.createTopic("T", 3);
            Random random = new Random(1);
            List<String> wanted = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                String tag = random.nextBoolean() ? "paid" : "open";
                ConsoleFixture.send(
                        brokers.get(random.nextInt(2)),
                        "T",
                        random.nextInt(3),
                        ("m" + i).getBytes(UTF_8),
                        "TAGS\1" + tag + "\2shop\1" + i % 2 + "\2");
                if (tag.equals("paid") && i % 2 == 1) {
                    wanted.add("m" + i);
                }
            }
            ApiClient api = new ApiClient(cluster.startConsole());
            List<String> forward = read(api, false);
            assertThat(forward).containsExactlyInAnyOrderElementsOf(wanted);
            Collections.reverse(forward);
            assertThat(read(api, true)).isEqualTo(forward);
            assertThat(api.expect(200, "POST", "/topics/T/scan", "{'to':'2001-01-01T00:00:00Z'}")
                            .toString())
                    .contains("\"messages\":[]", "\"remaining\":0");
            api.expect(400, "POST", "/topics/T/scan", "{'property':'shop'}");
            api.expect(400, "GET", "/groups?sort=size", "");
        }
    }

    private static List<String> read(ApiClient api, boolean backward) throws Exception {
        List<String> bodies = new ArrayList<>();
        JsonNode page = null;
        do {
            page = api.expect(
                    200,
                    "POST",
                    "/topics/T/scan",
                    "{'tag':'paid','property':'shop=1','limit':7,'backward':%s,'positions':%s}"
                            .formatted(backward, page == null ? null : page.get("next")));
            bodies.addAll(page.get("messages").findValuesAsText("body"));
        } while (page.get("remaining").asLong() > 0);
        return bodies;
    }
}
