package io.pharos.broker.frontend.call;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.extension.GrpcCall;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.refusal.RefusalCause;
import io.pharos.protocol.message.RecallHandle;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Sends a client's request to this broker in process, or forwards it to the master of another broker group. Thread-safe. */
public final class Brokers {
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(3);

    private static final int MAX_LARGE_POPS = 16;

    private final Semaphore largePops = new Semaphore(MAX_LARGE_POPS);
    private final BrokerCore core;
    private final String protocol;
    private final boolean proxy;
    private final String ownName;
    private final RecentRoutes recentRoutes;

    /**
     * Creates the brokers of one front end.
     *
     * @param protocol names the front end in errors and log lines
     * @param proxy whether clients use one address for all brokers
     */
    public Brokers(BrokerCore core, String protocol, boolean proxy) {
        this.core = core;
        this.protocol = protocol;
        this.proxy = proxy;
        recentRoutes = new RecentRoutes(core);
        ownName = core.config().get(BrokerKeys.BROKER_NAME);
    }

    /** A replica under a controller relays requests itself, but a slave with a fixed role refuses them. */
    private boolean isFixedSlave() {
        return core.config().get(BrokerKeys.BROKER_ROLE).equals("SLAVE")
                && !core.config().get(ReplicationKeys.CONTROLLER_MODE);
    }

    /** Whether clients use one address for all brokers, so that any call may arrive here. */
    public boolean isProxy() {
        return proxy;
    }

    public String protocol() {
        return protocol;
    }

    /** Whether this broker is read-only, as in a drain, and no other one could take over its clients' calls. */
    public boolean mayLeave() {
        return !isProxy() && (core.config().get(BrokerKeys.BROKER_PERMISSION) & Permission.WRITE) == 0;
    }

    /** A pop above the ordinary limit holds a permit until the {@link CallBudget} counts its messages. */
    public Semaphore largePops() {
        return largePops;
    }

    public String ownName() {
        return ownName;
    }

    /** See {@link PopMode#ordersQueues}. */
    public boolean ordersQueues(String group) {
        return PopMode.ordersQueues(core.group(group));
    }

    /** As {@link #call(FrontEndCaller, String, String, Request, Duration)} for a request that does not wait. */
    public CompletableFuture<Reply> call(FrontEndCaller caller, String brokerName, String topic, Request request) {
        return call(caller, brokerName, topic, request, Duration.ZERO);
    }

    /**
     * Fails with {@link RequestFailed} unless the response is a success. The caller must release a lent body.
     *
     * @param topic whose route names the broker
     * @param wait how long the broker may hold the request
     */
    public CompletableFuture<Reply> call(
            FrontEndCaller caller, String brokerName, String topic, Request request, Duration wait) {
        if (isLocal(brokerName)) {
            return local(caller, request, Language.OTHER);
        }
        return atMaster(
                        brokerName,
                        topic,
                        address -> core.forward(caller, address, request, wait.plus(FORWARD_TIMEOUT)))
                .thenApply(response ->
                        checked(new Reply(response.code(), response.remark(), response.ext(), response.body())));
    }

    /** Serves several requests in one call if that saves calls. See {@link BrokerCore#forward(VerifiedConnection, String, List, Duration)}. */
    CompletableFuture<List<Optional<Reply>>> callTogether(
            FrontEndCaller caller, String brokerName, String topic, List<BrokerCore.Call> calls) {
        return calls.size() == 1 || isLocal(brokerName)
                ? CompletableFuture.completedFuture(List.of())
                : atMaster(brokerName, topic, address -> core.forward(caller, address, calls, FORWARD_TIMEOUT));
    }

    private boolean isLocal(String brokerName) {
        return brokerName.equals(ownName) && !isFixedSlave();
    }

    private <T> CompletableFuture<T> atMaster(
            String brokerName, String topic, Function<String, CompletableFuture<T>> call) {
        return core.cluster()
                .usableRoute(topic, route -> masterOf(route, brokerName).isPresent())
                .thenCompose(route -> call.apply(masterOf(route, brokerName, topic)))
                .whenComplete((response, failure) -> {
                    if (failure != null && CallFailures.causeOf(failure) instanceof IOException) {
                        // The client's next attempt then finds a new master.
                        CompletableFuture<?> unused = core.cluster().route(topic);
                    }
                });
    }

    /** A route that is about a second old, and that waits only briefly for a name server. */
    public CompletableFuture<Optional<TopicRoute>> recentRoute(String topic) {
        return recentRoutes
                .of(topic)
                .thenCompose(route -> route.isEmpty() && core.topic(topic) == null
                        ? core.cluster().cachedRoute(topic)
                        : CompletableFuture.completedFuture(route));
    }

    /** Serves a request in this broker. */
    public CompletableFuture<Reply> local(VerifiedConnection client, Request request, Language language) {
        return core.dispatch(client, request, language).toCompletableFuture().thenApply(Brokers::checked);
    }

    /** Passes a call that the front end answers itself through the broker's pipeline. */
    public CompletableFuture<Reply> admit(FrontEndCaller caller, GrpcCall call) {
        return local(caller, call, Language.OTHER);
    }

    /** Recalls a timed message at the broker group that has it. Completes with the message's id. */
    public CompletableFuture<String> recall(FrontEndCaller caller, String topic, String handleText) {
        RecallHandle handle;
        try {
            handle = RecallHandle.parse(handleText);
        } catch (IllegalArgumentException malformed) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, String.valueOf(malformed.getMessage()));
        }
        return call(caller, handle.brokerName(), topic, new RecallMessage(topic, topic, handleText))
                .thenApply(reply -> handle.uniqueKey());
    }

    static Reply checked(Reply reply) {
        if (reply.code() != ResponseCode.SUCCESS) {
            throw RefusalCause.refusalIn(reply);
        }
        return reply;
    }

    private static String masterOf(Optional<TopicRoute> route, String brokerName, String topic) {
        return route.flatMap(known -> masterOf(known, brokerName))
                .orElseThrow(
                        () -> new RequestFailed(
                                ResponseCode.SERVICE_NOT_AVAILABLE,
                                "the route of topic[" + Quoted.bounded(topic) + "] has no master of broker["
                                        + Quoted.bounded(brokerName)
                                        + "]; try again when that broker is back, or run 'pharos broker remove' if it is gone for good"));
    }

    /** The address of a broker group's master. */
    public static Optional<String> masterOf(TopicRoute route, String brokerName) {
        for (BrokerData broker : route.brokers()) {
            String master =
                    broker.brokerName().equals(brokerName) ? broker.addresses().get(0L) : null;
            if (master != null) {
                return Optional.of(master);
            }
        }
        return Optional.empty();
    }
}
