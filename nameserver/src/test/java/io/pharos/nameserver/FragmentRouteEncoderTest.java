package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FragmentRouteEncoderTest {
    private final Random random = new Random(15);

    @Test
    void writesTheSameBytesAsTheCodecWhileBrokersChangeAndCachesOverflow() {
        FragmentRouteEncoder encoder = new FragmentRouteEncoder();
        for (int i = 0; i < 6_000; i++) {
            TopicRoute route = randomRoute();
            assertThat(encoder.encode(route, true)).isEqualTo(RouteCodec.encode(route, JsonDialect.STANDARD));
            assertThat(encoder.encode(route, false)).isEqualTo(RouteCodec.encode(route, JsonDialect.UNQUOTED_KEYS));
        }
    }

    private TopicRoute randomRoute() {
        List<BrokerData> brokers = new ArrayList<>();
        List<QueueData> queues = new ArrayList<>();
        for (int count = random.nextInt(6); count > 0; count--) {
            String name = "b\"]é" + random.nextInt(8);
            SortedMap<Long, String> addresses = new TreeMap<>(Map.of(random.nextLong(2), "h:1", 5L, "h:2"));
            brokers.add(new BrokerData("c", name, addresses, random.nextBoolean() ? "z" : null, random.nextBoolean()));
            queues.add(new QueueData(name, random.nextInt(64), random.nextInt(64), random.nextInt(8), 0));
        }
        return new TopicRoute(
                brokers,
                queues,
                rarely() ? Map.of("h:1", List.of("f:1")) : Map.of(),
                rarely() ? "b:4" : null,
                rarely() ? Map.of() : null,
                rarely() ? Map.of("r\"]é", random.nextInt(3), "s", 8) : Map.of());
    }

    private boolean rarely() {
        return random.nextInt(20) == 0;
    }
}
