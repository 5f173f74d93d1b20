package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.extension.RouteChanged;
import io.pharos.protocol.extension.WatchRoutes;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.namesrv.UpdateNamesrvConfig;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.protocol.route.RouteStates;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.protocol.route.WatchList;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the pushes that a watching client receives over a real socket, for each kind of change. */
class WatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void everyKindOfChangeIsPushed() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory, "orderMessageEnable", "true");
                Client client = new Client()) {
            String server = rig.start().address();
            List<RouteStates.One> first =
                    RouteStates.decode(client.call(server, watch()).body());
            assertThat(first).extracting(RouteStates.One::state).containsExactly(RouteStates.State.ABSENT);

            RevisionTest.register(rig);
            assertThat(client.route().brokers()).hasSize(1);
            assertThat(rig.metric("pharos_watchers")).isEqualTo(1);
            assertThat(rig.metric("pharos_watch_subscriptions")).isEqualTo(1);

            rig.call(new PutKvConfig("ORDER_TOPIC_CONFIG", "orders", "a:4"));
            assertThat(client.route().orderTopicConf()).isEqualTo("a:4");
            rig.call(new UpdateNamesrvConfig(
                    ByteBuffer.wrap("orderMessageEnable=false".getBytes(StandardCharsets.UTF_8))));
            assertThat(client.route().orderTopicConf()).isNull();
            rig.call(new WipeWritePermission("a"));
            assertThat(client.route().queues().get(0).permission()).isEqualTo(4);
            assertThat(rig.metric("pharos_watch_pushes_total")).isEqualTo(4);

            rig.closeClient();
            assertThat(client.next().state()).isEqualTo(RouteStates.State.ABSENT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void watchersLearnWhetherTheControllerHasAQuorum(boolean hasQuorum) throws Exception {
        String peers = "n0-127.0.0.1:" + TestPorts.reserve()
                + (hasQuorum ? "" : ";n1-127.0.0.1:" + TestPorts.reserve() + ";n2-127.0.0.1:" + TestPorts.reserve());
        try (NameServerRig rig = new NameServerRig(
                        directory,
                        "enableControllerInNamesrv",
                        "true",
                        "controllerDLegerPeers",
                        peers,
                        "controllerDLegerSelfId",
                        "n0",
                        "controllerRaftPortOffset",
                        "1");
                Client client = new Client()) {
            String server = rig.start().address();
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(client.call(server, watch()).ext().get(WatchRoutes.NO_QUORUM))
                                    .isEqualTo(hasQuorum ? null : "true"));
        }
    }

    @Test
    void disconnectRemovesSubscriptions() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            String server = rig.start().address();
            try (Client client = new Client()) {
                assertThat(client.call(server, watch()).code()).isZero();
                assertThat(rig.metric("pharos_watchers")).isEqualTo(1);
            }
            await().atMost(TIMEOUT)
                    .until(() -> rig.metric("pharos_watchers") == 0 && rig.metric("pharos_watch_subscriptions") == 0);
        }
    }

    @Test
    void theBoundsAreThoseOfTheConfiguration() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory, "watchMaxTopicsPerConnection", "1");
                Client client = new Client()) {
            String server = rig.start().address();
            Command response = client.call(
                    server, WatchRoutes.of(new WatchList(Map.of("a", Optional.empty(), "b", Optional.empty()))));

            assertThat(response.code()).isEqualTo(1);
            assertThat(response.remark()).contains("may watch 1 topics");
            assertThat(rig.metric("pharos_watch_refused_total")).isEqualTo(1);
        }
    }

    private static WatchRoutes watch() {
        return WatchRoutes.of(new WatchList(Map.of("orders", Optional.empty())));
    }

    /** A client that records the pushes that it receives. */
    private static final class Client implements AutoCloseable {
        private final BlockingQueue<RouteStates.One> received = new LinkedBlockingQueue<>();
        private final EventLoop timer = new EventLoop("watch-client");
        private final RemotingClient client;

        Client() throws IOException {
            RequestTable table = RequestTable.builder()
                    .onEventLoop(RouteChanged.SPEC, Handler.answering((change, exchange) -> {
                        received.addAll(RouteStates.decode(change.body()));
                        return Reply.OK;
                    }))
                    .build();
            client = new RemotingClient("watch", RemotingClientConfig.DEFAULT, table, Clock.system(), timer);
        }

        Command call(String server, Request request) throws Exception {
            return client.call(server, request, TIMEOUT).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        RouteStates.One next() throws Exception {
            return Objects.requireNonNull(received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "no news");
        }

        TopicRoute route() throws Exception {
            return Objects.requireNonNull(next().route(), "absent");
        }

        @Override
        public void close() {
            client.close();
            timer.close();
        }
    }
}
