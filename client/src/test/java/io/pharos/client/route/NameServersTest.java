package io.pharos.client.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NameServersTest {
    private final NameServers servers = new NameServers(List.of("a:9876", "b:9876"), 0);

    @Test
    void reportsOnlyTheFirstFailureOfAnOutage() {
        assertThat(servers.failed("a:9876")).isTrue();
        assertThat(servers.failed("b:9876")).isTrue();
        servers.nextRound();

        assertThat(servers.failed("a:9876")).isFalse();
        assertThat(servers.failed("b:9876")).isFalse();
    }

    @Test
    void reportsAFailureAgainAfterTheNameServerHasResponded() {
        servers.failed("a:9876");
        servers.failed("b:9876");
        servers.succeeded();
        servers.cannotBeWatched("b:9876");

        assertThat(servers.failed("a:9876")).isTrue();
        assertThat(servers.failed("b:9876")).isTrue();
    }
}
