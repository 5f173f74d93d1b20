package io.pharos.broker.frontend.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.grpc.ListGrpcClients.Client;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PinnedProducersTest {
    private static final Link OPEN = new Link("10.0.0.9:1", true);

    private final ManualClock clock = new ManualClock();
    private final PinnedProducers producers = new EnteringClients(clock).pinned();

    private record Link(String address, boolean mayReturn) implements EnteringClients.Link {
        @Override
        public boolean reconnect() {
            return false;
        }
    }

    @Test
    void idleProducerStaysOnlyWhileItSendsHeartbeats() {
        producers.add("idle", OPEN);
        producers.add("silent", OPEN);
        for (int minute = 0; minute < 3; minute++) {
            clock.advance(Duration.ofMinutes(1));
            producers.renew("idle", OPEN);
            producers.renew("consumer", OPEN);
            assertThat(producers.list("a:8081")).isNotEmpty();
        }

        assertThat(producers.list("a:8081")).extracting(Client::clientId).containsExactly("idle");
    }

    @Test
    void producerWithAClosedConnectionCountsAgainWhenItReconnects() {
        producers.add("orders", new Link("10.0.0.9:2", false));
        assertThat(producers.list("a:8081")).isEmpty();

        producers.renew("orders", OPEN);

        assertThat(producers.list("a:8081")).containsExactly(new Client("orders", "10.0.0.9:1", "a:8081", false));
    }
}
