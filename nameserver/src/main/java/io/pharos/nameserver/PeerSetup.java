package io.pharos.nameserver;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.nameserver.config.NameServerKeys;
import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.peer.PeerNameServers;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.auth.Credential;
import io.pharos.remoting.RemotingClient;
import io.pharos.server.config.ConfigStore;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Configures the polling of peer name servers and registers its metrics. */
final class PeerSetup {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private PeerSetup() {}

    static PeerNameServers of(
            NameServerConfig config,
            RemotingClient client,
            @Nullable Supplier<Credential> credential,
            FenceStore fences,
            Routes routes,
            Clock clock,
            EventLoop fenceLoop) {
        return new PeerNameServers(
                config.peers(),
                (address, request) -> client.call(address, request, RESPONSE_TIMEOUT),
                credential,
                fences,
                routes,
                clock,
                fenceLoop);
    }

    /** Polls the peers now, periodically, and after each configuration change. */
    static void start(ConfigStore<?> settings, PeerNameServers peers, EventLoop fenceLoop) {
        Runnable update = () -> {
            peers.addresses(settings.current().list(NameServerKeys.PEERS));
            peers.poll();
        };
        settings.onChange(live -> fenceLoop.execute(update));
        fenceLoop.execute(update);
        fenceLoop.every(Duration.ofMillis(settings.current().get(NameServerKeys.PEER_POLL_MILLIS)), peers::poll);
    }

    static void registerMetrics(PeerNameServers peers, NameServerMetrics metrics) {
        metrics.gauges(
                "pharos_divergent_brokers",
                "Brokers that only one of two name servers sees, for two polls or longer.",
                List.of("fellow", "kind"),
                values -> peers.forEach((address, responding, ahead, missingHere, missingThere) -> {
                    values.call(missingHere, address, "missing_here");
                    values.call(missingThere, address, "missing_there");
                }));
        metrics.gauges(
                "pharos_fellow_up",
                "1 when the last response of a peer name server was valid, else 0.",
                List.of("fellow"),
                values -> peers.forEach((address, responding, ahead, missingHere, missingThere) ->
                        values.call(responding ? 1 : 0, address)));
        metrics.gauges(
                "pharos_fellow_clock_ahead_seconds",
                "By how much the clock of a peer was ahead at its last valid response; negative"
                        + " when it was behind.",
                List.of("fellow"),
                values -> peers.forEach((address, responding, ahead, missingHere, missingThere) ->
                        values.call(ahead.toMillis() / 1_000.0, address)));
        metrics.counter("pharos_fences_learned_total", "New fence decisions learned from peers.", peers::learned);
        metrics.counter(
                "pharos_fellow_unsigned_total",
                "Responses of peers that were refused because they were not signed as they must be.",
                peers::unsigned);
        metrics.counter(
                "pharos_fellow_malformed_total",
                "Responses of peers that were refused because they were not well-formed.",
                peers::malformed);
    }
}
