package io.pharos.client.consumer;

import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Guard;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the parts of one consumer share: settings, lock, connections and routes. */
final class ConsumerContext {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerContext.class);

    final ClientContext client;
    final ConsumerSettings settings;
    final String clientId;
    final long startMillis;
    final Guard guard;
    final Rpc rpc;
    /** By topic. Written under the lock. */
    final Map<String, Route> routes = new ConcurrentHashMap<>();
    /** Guarded by the lock. Includes revoked queues until they are released. */
    final Map<MessageQueue, AssignedQueue> queues = new TreeMap<>();

    private final LogLimiter warnings;

    @Nullable
    PharosException lastFailure;

    ConsumerContext(ClientContext client, ConsumerSettings settings, Rpc rpc) {
        this.client = client;
        this.settings = settings;
        this.rpc = rpc;
        clientId = client.newClientId();
        startMillis = client.clock().wallMillis();
        guard = new Guard(client.scheduler());
        warnings = new LogLimiter(client.clock(), "failed consumer requests", Duration.ofSeconds(30), 5);
    }

    long nowNanos() {
        return client.clock().monotonicNanos();
    }

    /** The group as the application names it. */
    String groupName() {
        return client.namespace().unwrap(settings.group());
    }

    Route route(String topic) {
        return routes.getOrDefault(topic, Route.MISSING);
    }

    /** Sends a request to the queue's broker; an error code fails the future. */
    CompletableFuture<Command> call(MessageQueue queue, Request request) {
        return withBroker(queue, address -> rpc.callChecked(address, request, client.requestTimeout()));
    }

    <T> CompletableFuture<T> withBroker(MessageQueue queue, Function<String, CompletableFuture<T>> call) {
        String address = route(queue.topic()).masterOrSlave(queue.brokerName());
        return address != null
                ? call.apply(address)
                : CompletableFuture.failedFuture(new UnavailableException(
                        "broker " + Quoted.bounded(queue.brokerName()) + " is not in the route of topic "
                                + queue.topic() + "; check that it is running",
                        null));
    }

    boolean hasMaster(MessageQueue queue) {
        return route(queue.topic()).master(queue.brokerName()) != null;
    }

    /** Reports the failure of a background request. */
    void failed(String request, PharosException failure) {
        lastFailure = failure;
        client.metrics().consumerRequestFailed(groupName());
        if (warnings.allows()) {
            LOG.warn(
                    "consumer request failed request=[{}] group=[{}] reason=[{}]",
                    request,
                    settings.group(),
                    failure.getMessage());
        }
    }
}
