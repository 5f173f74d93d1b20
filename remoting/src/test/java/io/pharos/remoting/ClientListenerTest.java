package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The connection events of a client, and the requests that peers send over its connections. */
class ClientListenerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Rig.Events events = new Rig.Events();
    private final BlockingQueue<Connection> received = new LinkedBlockingQueue<>();

    private RemotingClient client(Rig rig) throws Exception {
        RequestTable table = RequestTable.builder()
                .onEventLoop(Ping.specOf(Ping.ECHO), Handler.answering((ping, exchange) -> {
                    received.add(exchange.connection());
                    return Reply.OK;
                }))
                .build();
        return new RemotingClient(
                "listening", RemotingClientConfig.DEFAULT, table, List.of(events), Clock.system(), rig.scheduler);
    }

    @Test
    void eachConnectionIsReportedOnceAndCarriesOneWayRequests() throws Exception {
        try (Rig rig = new Rig();
                RemotingClient client = client(rig)) {
            Command response =
                    client.call(rig.address, Ping.echo("x"), TIMEOUT).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(Ping.textOf(response)).isEqualTo("x");
            Connection own = client.connect(rig.address).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(events.opened).containsExactly(own);

            rig.events.opened.get(0).notify(Ping.echo("news")).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isSameAs(own);

            rig.events.opened.get(0).close();
            await().atMost(TIMEOUT).until(() -> !events.closed.isEmpty());
            assertThat(own.isOpen()).isFalse();
            client.call(rig.address, Ping.echo("y"), TIMEOUT).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(events.opened).hasSize(2);
        }
        assertThat(events.closed).containsExactly(CloseCause.PEER, CloseCause.LOCAL);
    }

    @Test
    void serverStopIsReportedAsAPeerClose() throws Exception {
        try (Rig rig = new Rig();
                RemotingClient client = client(rig)) {
            client.call(rig.address, Ping.echo("x"), TIMEOUT).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            rig.server.stop(Duration.ZERO).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            await().atMost(TIMEOUT).until(() -> !events.closed.isEmpty());
        }
        assertThat(events.closed).containsExactly(CloseCause.PEER);
    }
}
