package io.pharos.client.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.Connection;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RouteWatcherTest {
    private static final Duration LONGEST_RECONNECT = Duration.ofSeconds(2);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final RoutePushes pushes = new RoutePushes();
    private final Map<String, FakeServer> servers = new LinkedHashMap<>();
    private final FakeServer first = server("first");
    private final FakeServer second = server("second");
    private final List<String> reported = new ArrayList<>();

    private FakeServer server(String name) {
        FakeServer server = new FakeServer(name, scheduler, pushes);
        servers.put(name + ":9876", server);
        return server;
    }

    private CompletableFuture<Connection> connect(String address) {
        FakeServer server = servers.get(address);
        return server == null ? CompletableFuture.failedFuture(new IOException("unknown")) : server.connect();
    }

    /** A watcher that tries the servers in the order of their names. */
    private RouteWatcher watcher(FakeServer... used) {
        List<String> addresses = servers.entrySet().stream()
                .filter(entry -> List.of(used).contains(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        return new RouteWatcher(
                this::connect, pushes, WatcherSettings.of(addresses), this::changed, scheduler, new FirstThenHalf());
    }

    private void changed(String topic, @Nullable TopicRoute route) {
        reported.add(topic + " "
                + (route == null
                        ? "absent"
                        : route.brokers().stream().map(BrokerData::brokerName).collect(Collectors.joining(","))));
    }

    private List<String> changes() {
        List<String> changes = List.copyOf(reported);
        reported.clear();
        return changes;
    }

    @Test
    void reportsTheFirstStateAndEachChange() {
        first.set("orders", "a");
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        assertThat(changes()).containsExactly("orders a");
        watcher.watch("bills");
        watcher.watch("orders");
        assertThat(changes()).containsExactly("bills absent");

        first.change("bills", "b");
        first.change("orders", null);
        assertThat(changes()).containsExactly("bills b", "orders absent");
        first.change("orders", null);
        assertThat(changes()).isEmpty();
    }

    @Test
    void reportsNothingAfterUnwatch() {
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        watcher.watch("bills");
        changes();

        watcher.unwatch("orders");
        watcher.unwatch("orders");
        first.change("orders", "a");
        first.push(first.stateAt(9, "orders", "a"));
        first.change("bills", "a");

        assertThat(changes()).containsExactly("bills a");
        assertThat(first.takeRequests()).filteredOn("unwatch"::equals).hasSize(1);
    }

    @Test
    void anOlderStateThanTheKnownOneIsDropped() {
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        first.push(first.stateAt(5, "orders", "five"));
        first.push(first.stateAt(4, "orders", "four"));
        first.push(first.stateAt(5, "orders", "again"));
        first.push(first.stateAt(6, "orders", "six"));

        assertThat(changes()).containsExactly("orders absent", "orders five", "orders six");
    }

    @Test
    void sendsTheKnownRevisionsToTheNextServer() {
        first.set("orders", "a");
        first.set("bills", "a");
        second.set("orders", "a");
        second.set("bills", "b");
        RouteWatcher watcher = watcher(first, second);
        watcher.watch("orders");
        watcher.watch("bills");
        changes();

        first.breakConnections();
        scheduler.advance(LONGEST_RECONNECT);

        assertThat(second.takeRequests()).containsExactly("watch {bills=Optional[first-2], orders=Optional[first-1]}");
        assertThat(changes()).containsExactly("bills b");
        second.change("orders", "c");
        assertThat(changes()).containsExactly("orders c");
    }

    @Test
    void reconnectionTransfersOnlyChangedRoutes() {
        first.set("orders", "a");
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        first.takeRequests();
        first.breakConnections();
        scheduler.advance(LONGEST_RECONNECT);

        assertThat(first.takeRequests()).containsExactly("watch {orders=Optional[first-1]}");
        assertThat(changes()).containsExactly("orders a");
        first.change("orders", "b");
        assertThat(changes()).containsExactly("orders b");
    }

    @Test
    void topicsAddedWhileDisconnectedAreWatchedAfterConnecting() {
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        first.breakConnections();
        watcher.watch("bills");
        assertThat(changes()).containsExactly("orders absent");
        scheduler.advance(LONGEST_RECONNECT);
        assertThat(changes()).containsExactly("bills absent");
    }

    @Test
    void leavesAnUnresponsiveServer() {
        RouteWatcher watcher = watcher(first, second);
        watcher.watch("orders");
        scheduler.advance(Duration.ofSeconds(60));
        assertThat(first.takeRequests())
                .containsExactly("watch {orders=Optional.empty}", "watch {}", "watch {}", "watch {}");
        first.mode = FakeServer.Mode.SILENT;
        second.set("orders", "b");
        scheduler.advance(Duration.ofSeconds(20 + 3).plus(LONGEST_RECONNECT));

        assertThat(first.connections()).isZero();
        assertThat(changes()).containsExactly("orders absent", "orders b");
    }

    @Test
    void aServerWithoutAQuorumIsLeftOnlyForOneThatHasIt() {
        first.set("orders", "old");
        second.set("orders", "new");
        RouteWatcher watcher = watcher(first, second);
        watcher.watch("orders");
        first.noQuorum = true;
        second.noQuorum = true;
        watcher.probe();
        second.mode = FakeServer.Mode.DOWN;
        watcher.probe();
        first.change("orders", "still watched");
        assertThat(changes()).containsExactly("orders old", "orders still watched");

        second.mode = FakeServer.Mode.WATCHABLE;
        second.noQuorum = false;
        watcher.probe();
        first.change("orders", "ignored");
        assertThat(changes()).containsExactly("orders new");
    }

    @Test
    void aNewClientDoesNotStayAtAServerWithoutAQuorum() {
        first.set("orders", "old");
        first.noQuorum = true;
        second.set("orders", "new");

        watcher(first, second).watch("orders");

        assertThat(changes()).endsWith("orders new");
    }

    @Test
    void skipsAServerThatIsBusyOrDown() {
        first.mode = FakeServer.Mode.BUSY;
        RouteWatcher watcher = watcher(first, second);
        watcher.watch("orders");
        scheduler.advance(LONGEST_RECONNECT);
        assertThat(changes()).containsExactly("orders absent");

        first.mode = FakeServer.Mode.DOWN;
        second.breakConnections();
        second.set("orders", "b");
        scheduler.advance(LONGEST_RECONNECT.multipliedBy(2));
        assertThat(first.takeRequests()).containsExactly("connect");
        scheduler.advance(LONGEST_RECONNECT);
        assertThat(changes()).containsExactly("orders b");
    }

    @Test
    void retriesAtALimitedRateWhileAllServersAreDown() {
        first.mode = FakeServer.Mode.DOWN;
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        scheduler.advance(Duration.ofSeconds(60));
        assertThat(first.takeRequests()).hasSizeBetween(30, 61);

        first.mode = FakeServer.Mode.WATCHABLE;
        scheduler.advance(LONGEST_RECONNECT);
        assertThat(changes()).containsExactly("orders absent");
    }

    @Test
    void pollsAnApacheServer() {
        first.mode = FakeServer.Mode.APACHE;
        first.set("orders", "a");
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        assertThat(changes()).containsExactly("orders a");
        watcher.watch("bills");
        assertThat(changes()).containsExactly("bills absent");
        assertThat(first.takeRequests()).containsExactly("WATCH_ROUTES", "105 orders", "105 bills");

        first.set("orders", "b");
        scheduler.advance(Duration.ofSeconds(29));
        assertThat(changes()).isEmpty();
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(changes()).containsExactly("orders b");
        watcher.unwatch("orders");
        scheduler.advance(Duration.ofSeconds(30));
        assertThat(first.takeRequests()).containsExactly("105 orders", "105 bills", "105 bills");
    }

    @Test
    void prefersAServerWithWatchesToAnApacheOne() {
        first.mode = FakeServer.Mode.APACHE;
        second.set("orders", "b");
        RouteWatcher watcher = watcher(first, second);
        watcher.watch("orders");
        assertThat(changes()).containsExactly("orders b");
        assertThat(first.takeRequests()).containsExactly("WATCH_ROUTES");

        second.mode = FakeServer.Mode.DOWN;
        first.set("orders", "a");
        second.breakConnections();
        scheduler.advance(LONGEST_RECONNECT);
        assertThat(changes()).containsExactly("orders a");
    }

    @Test
    void triesAWatchAgainWhilePolling() {
        first.mode = FakeServer.Mode.APACHE;
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        first.mode = FakeServer.Mode.WATCHABLE;
        scheduler.advance(Duration.ofMinutes(5));
        first.change("orders", "a");
        assertThat(changes()).containsExactly("orders absent", "orders a");
    }

    @Test
    void aServerThatRefusesToBeWatchedIsPolledCheaply() {
        first.mode = FakeServer.Mode.FULL;
        first.set("orders", "a");
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        assertThat(changes()).containsExactly("orders a");
        scheduler.advance(Duration.ofSeconds(30));
        assertThat(first.takeRequests())
                .containsExactly("watch refused", "unwatch", "105 orders", "105 orders first-1");
        first.set("orders", "b");
        scheduler.advance(Duration.ofSeconds(30));
        assertThat(changes()).containsExactly("orders b");
    }

    @Test
    void aPolledServerThatIsLostIsReplaced() {
        first.mode = FakeServer.Mode.APACHE;
        second.mode = FakeServer.Mode.APACHE;
        RouteWatcher watcher = watcher(first, second);
        watcher.watch("orders");
        first.mode = FakeServer.Mode.SILENT;
        second.set("orders", "b");
        scheduler.advance(Duration.ofSeconds(30 + 3)
                .plus(LONGEST_RECONNECT.multipliedBy(2))
                .plusSeconds(3));
        assertThat(changes()).containsExactly("orders absent", "orders b");
    }

    @Test
    void manyTopicsAreWatchedInChunks() {
        first.mode = FakeServer.Mode.DOWN;
        RouteWatcher watcher = watcher(first);
        for (int i = 0; i < 2_500; i++) {
            watcher.watch("t" + i);
        }
        first.mode = FakeServer.Mode.WATCHABLE;
        first.takeRequests();
        scheduler.advance(LONGEST_RECONNECT);
        assertThat(first.takeRequests()).containsExactly("watch 1000", "watch 1000", "watch 500");
        assertThat(changes()).hasSize(2_500);
    }

    @Test
    void malformedPushClosesTheConnectionAndLosesNoUpdate() {
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        first.set("orders", "a");
        first.push("{\"routes\":[".getBytes(StandardCharsets.UTF_8));
        assertThat(first.connections()).isZero();
        scheduler.advance(LONGEST_RECONNECT);
        assertThat(changes()).containsExactly("orders absent", "orders a");
    }

    @Test
    void aListenerThatFailsMissesNothingElse() {
        RouteWatcher watcher = new RouteWatcher(
                this::connect,
                pushes,
                WatcherSettings.of(List.of("first:9876")),
                (topic, route) -> {
                    changed(topic, route);
                    throw new IllegalStateException("listener");
                },
                scheduler,
                new FirstThenHalf());
        watcher.watch("orders");
        first.change("orders", "a");
        assertThat(changes()).containsExactly("orders absent", "orders a");
    }

    @Test
    void aClosedWatcherIsQuietAndLeavesTheConnectionToItsOwner() {
        RouteWatcher watcher = watcher(first);
        watcher.watch("orders");
        changes();
        first.takeRequests();
        watcher.close();
        watcher.close();

        first.change("orders", "a");
        scheduler.advance(Duration.ofMinutes(10));
        assertThat(changes()).isEmpty();
        assertThat(first.takeRequests()).containsExactly("unwatch");
        assertThat(first.connections()).isEqualTo(1);
        assertThatThrownBy(() -> watcher.watch("bills")).isInstanceOf(IllegalStateException.class);
        watcher.unwatch("orders");
    }

    @Test
    void aListWithoutServersIsRefused() {
        assertThatThrownBy(() -> WatcherSettings.of(List.of())).hasMessage("no name server is given");
    }

    /** Selects the first server, and half of each maximum delay. */
    private static final class FirstThenHalf extends Random {
        private static final long serialVersionUID = 1L;

        @Override
        public int nextInt(int bound) {
            return 0;
        }

        @Override
        public double nextDouble() {
            return 0.5;
        }
    }
}
