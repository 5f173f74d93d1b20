package io.pharos.broker.replication.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.route.BrokerMemberGroup;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A master that has lost its role, and two name servers that still list it. */
class RouteHandoverTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler loop = new ManualScheduler(clock);
    private final Map<String, String> masters = new HashMap<>(Map.of("ns1:1", "old:1", "ns2:1", "old:1"));
    private final List<String> changes = new ArrayList<>();
    private final RouteHandover routes = new RouteHandover(
            new ReplicaContext(
                    null, loop, Runnable::run, (address, request, timeout) -> members(address), clock, new Random(1)),
            new BrokerIdentity("c", "g", "old:1"),
            () -> List.of("ns1:1", "ns2:1"));

    private CompletableFuture<Command> members(String nameServer) {
        if (!masters.containsKey(nameServer)) {
            return CompletableFuture.failedFuture(new IOException("down"));
        }
        BrokerMemberGroup group = new BrokerMemberGroup("c", "g", new TreeMap<>(Map.of(0L, masters.get(nameServer))));
        return CompletableFuture.completedFuture(Command.response(1, Reply.ok(group.encode(JsonDialect.STANDARD))));
    }

    @BeforeEach
    void loseTheRole() {
        routes.now(true, () -> {});
        routes.afterSuccessor(() -> changes.add("slave"));
    }

    @Test
    void staysUntilEveryNameServerHasTheSuccessor() {
        masters.put("ns1:1", "new:1");
        loop.advance(SECOND);
        assertThat(changes).isEmpty();
        masters.put("ns2:1", "new:1");
        loop.advance(SECOND);
        routes.afterSuccessor(() -> changes.add("withdrawn"));
        assertThat(changes).containsExactly("slave", "withdrawn");
    }

    @Test
    void nameServerThatIsDownIsNotAwaited() {
        masters.put("ns1:1", "new:1");
        masters.remove("ns2:1");
        loop.advance(SECOND);
        assertThat(changes).containsExactly("slave");
    }

    @Test
    void waitIsBoundedAndMakesOnlyTheLatestChange() {
        routes.afterSuccessor(() -> changes.add("withdrawn"));
        loop.advance(RouteHandover.MAX_WAIT.plus(SECOND));
        assertThat(changes).containsExactly("withdrawn");
    }

    @Test
    void reelectionCancelsTheChange() {
        routes.now(true, () -> changes.add("master"));
        loop.advance(RouteHandover.MAX_WAIT.plus(SECOND));
        assertThat(changes).containsExactly("master");
        assertThat(routes.isRegisteredAsMaster()).isTrue();
    }
}
