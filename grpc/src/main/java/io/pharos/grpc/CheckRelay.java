package io.pharos.grpc;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RequestTable;
import io.pharos.server.RemotingSetup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the transaction checks of other masters to producers whose telemetry stream ends at this broker. It registers
 * with those masters as one remoting producer, for as long as such a stream is open. Thread-safe.
 */
final class CheckRelay {
    static final Duration REFRESH_PERIOD = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(CheckRelay.class);

    private final BrokerCore core;

    /** By topic, which is also the producer group. */
    private volatile Map<String, List<ClientSession>> producers = Map.of();

    private Map<String, Registration> byMaster = Map.of();
    private @Nullable RemotingClient client;
    private boolean closed;

    /** The heartbeat carries the server's credential, or without access control that of {@code signer}. */
    private record Registration(ClientSession signer, SortedSet<String> topics) {}

    CheckRelay(BrokerCore core) {
        this.core = core;
    }

    /** Renews the registrations. A master that has failed or restarted gets one at a later call. */
    void refresh(Collection<ClientSession> sessions) {
        Map<String, List<ClientSession>> byTopic = new HashMap<>();
        for (ClientSession session : sessions) {
            session.relayedTopics()
                    .forEach(topic -> byTopic.computeIfAbsent(topic, key -> new ArrayList<>())
                            .add(session));
        }
        producers = byTopic;
        Map<String, CompletableFuture<Optional<TopicRoute>>> routes = new HashMap<>();
        byTopic.keySet().forEach(topic -> routes.put(topic, core.cluster().cachedRoute(topic)));
        CompletableFuture<?> unused = CompletableFuture.allOf(routes.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    Map<String, Registration> wanted = new HashMap<>();
                    byTopic.forEach((topic, itsProducers) -> otherMasters(routes.get(topic))
                            .map(master -> wanted.computeIfAbsent(
                                    master, key -> new Registration(itsProducers.get(0), new TreeSet<>())))
                            .filter(registration -> registration.topics.size() < HeartBeatBody.MOST_GROUPS - 1)
                            .forEach(registration -> registration.topics.add(topic)));
                    register(wanted);
                });
    }

    private Stream<String> otherMasters(@Nullable CompletableFuture<Optional<TopicRoute>> route) {
        return Stream.ofNullable(route)
                .flatMap(done -> done.join().stream())
                .flatMap(known -> known.brokers().stream())
                .flatMap(broker -> Stream.ofNullable(broker.addresses().get(0L)))
                .filter(address -> !address.equals(core.config().address()));
    }

    private synchronized void register(Map<String, Registration> wanted) {
        byMaster.forEach((master, old) -> {
            if (!wanted.containsKey(master)) {
                sendHeartbeat(master, new Registration(old.signer, new TreeSet<>()));
            }
        });
        wanted.forEach(this::sendHeartbeat);
        byMaster = wanted;
    }

    private synchronized void sendHeartbeat(String master, Registration registration) {
        if (closed) {
            return;
        }
        try {
            if (client == null) {
                RequestTable table = RequestTable.builder()
                        .onEventLoop(CheckTransactionState.SPEC, Handler.answering((check, exchange) -> relay(check)))
                        .build();
                client = new RemotingClient(
                        "grpc-checks", RemotingSetup.ofClient(core.config()), table, core.clock(), core.timer());
            }
            Request heartbeat = HeartBeat.of(new HeartBeatBody(
                    "grpc@" + core.config().address(), registration.topics, new TreeMap<>(), 0, false));
            Credential server = core.serverCredential();
            Request signed =
                    server == null ? registration.signer.sign(heartbeat) : new SignedRequest(heartbeat, server);
            CompletableFuture<?> unused = client.call(master, signed, REFRESH_PERIOD);
        } catch (IOException unusableTlsFiles) {
            closed = true;
            LOG.error(
                    "transaction checks of other brokers cannot reach gRPC producers reason=[{}]",
                    unusableTlsFiles.getMessage());
        }
    }

    private Reply relay(CheckTransactionState check) {
        List<ClientSession> candidates = producers.getOrDefault(String.valueOf(check.topic()), List.of());
        int first = ThreadLocalRandom.current().nextInt(Math.max(1, candidates.size()));
        for (int i = 0; i < candidates.size(); i++) {
            ClientSession producer = candidates.get((first + i) % candidates.size());
            if (core.mayPublish(producer, String.valueOf(check.topic())) && producer.deliver(check)) {
                break;
            }
        }
        return Reply.OK;
    }

    void close() {
        RemotingClient started;
        synchronized (this) {
            closed = true;
            started = client;
        }
        if (started != null) {
            started.close();
        }
    }
}
