package io.pharos.server.peer;

import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AuthorizeChange;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.protocol.route.BrokerData;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Requires a right for changes at a name server or controller with {@code authenticationEnabled}. These servers have no
 * users, so the brokers decide. Thread-safe; never blocks.
 */
public final class OperatorCheck {
    /** Lets every request pass. */
    public static final OperatorCheck NONE = new OperatorCheck(null, List::of);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final @Nullable Peers peers;
    private final Supplier<List<BrokerData>> groups;

    /**
     * What a change concerns. If that is not one cluster, every cluster must allow it.
     *
     * @param topic needs a right on that topic instead of Update on the cluster
     */
    public record Target(
            @Nullable String cluster,
            @Nullable String broker,
            @Nullable String topic) {
        public static final Target EVERYTHING = new Target(null, null, null);

        public static Target ofBroker(@Nullable String name) {
            return new Target(null, name, null);
        }
    }

    /** {@code peers} signs with the server's credential; null turns the check off. */
    public OperatorCheck(@Nullable Peers peers, Supplier<List<BrokerData>> groups) {
        this.peers = peers;
        this.groups = groups;
    }

    /** Puts the check before a handler. After a broker's decision, the handler runs on the executor. */
    public <Q extends Request> Handler<Q> before(Executor executor, Function<Q, Target> target, Handler<Q> handler) {
        Peers brokers = peers;
        if (brokers == null) {
            return handler;
        }
        return (request, exchange) -> {
            // The gate has verified a credential of the operator plane.
            if (exchange.credential() != null) {
                return handler.handle(request, exchange);
            }
            String user = exchange.command().ext().get(Signatures.ACCESS_KEY);
            if (user == null) {
                throw new RequestFailed(
                        ResponseCode.NO_PERMISSION,
                        request.spec().name() + " refused: it is not signed, and this server has"
                                + " authenticationEnabled=true; sign it as a user that may change the cluster");
            }
            Exchange verified = new Exchange(exchange.connection(), exchange.command(), user);
            return authorize(brokers, target.apply(request), exchange)
                    .thenComposeAsync(allowed -> handler.handle(request, verified), executor);
        };
    }

    private CompletableFuture<Void> authorize(Peers brokers, Target target, Exchange exchange) {
        AuthorizeChange authorization = new AuthorizeChange(
                target.topic(), new RelayRequest(0, exchange.connection().peer(), List.of(), exchange.command()));
        Collection<List<BrokerData>> clusters = clustersOf(target);
        if (clusters.isEmpty()) {
            throw undecided("no broker is registered");
        }
        return CompletableFuture.allOf(clusters.stream()
                .map(cluster -> new Vote(brokers, authorization).ofCluster(cluster, target.broker()))
                .toArray(CompletableFuture<?>[]::new));
    }

    private Collection<List<BrokerData>> clustersOf(Target target) {
        List<BrokerData> all = groups.get();
        String named = all.stream()
                .filter(group -> group.brokerName().equals(target.broker()))
                .map(BrokerData::cluster)
                .findFirst()
                .orElse(target.cluster());
        Map<String, List<BrokerData>> clusters = all.stream().collect(Collectors.groupingBy(BrokerData::cluster));
        List<BrokerData> one = named == null ? null : clusters.get(named);
        return one == null ? clusters.values() : List.of(one);
    }

    /** The decision of one cluster. Each broker group has its own users, and one may have missed a revocation. */
    private static final class Vote {
        private final Peers brokers;
        private final AuthorizeChange authorization;

        /** The result if no group decides. */
        private volatile RequestFailed refusal = undecided("no broker responded with a decision");

        Vote(Peers brokers, AuthorizeChange authorization) {
            this.brokers = brokers;
            this.authorization = authorization;
        }

        /** The named group decides. If it cannot, one of the others must allow the change, and none may deny it. */
        CompletableFuture<Void> ofCluster(List<BrokerData> cluster, @Nullable String named) {
            Map<String, CompletableFuture<Boolean>> votes = new HashMap<>();
            cluster.forEach(group -> votes.put(group.brokerName(), ofGroup(group)));
            return votes.getOrDefault(named, CompletableFuture.completedFuture(false))
                    .thenCompose(allowed -> allowed ? CompletableFuture.allOf() : ofAll(votes.values()));
        }

        private CompletableFuture<Void> ofAll(Collection<CompletableFuture<Boolean>> votes) {
            return CompletableFuture.allOf(votes.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> {
                        if (votes.stream().noneMatch(CompletableFuture::join)) {
                            throw refusal;
                        }
                    });
        }

        /**
         * Completes with true if a replica allows the change, and with false without a decision. Fails if the group
         * denies it. A slave can lack new users, so its denial counts only in a group without a master.
         */
        private CompletableFuture<Boolean> ofGroup(BrokerData group) {
            CompletableFuture<Boolean> vote = new CompletableFuture<>();
            AtomicReference<@Nullable RequestFailed> denial = new AtomicReference<>();
            boolean hasMaster = group.addresses().containsKey(0L);
            CompletableFuture<?>[] responses = group.addresses().entrySet().stream()
                    .map(replica -> brokers.call(replica.getValue(), authorization, TIMEOUT)
                            .thenAccept(response -> {
                                if (response.code() == ResponseCode.SUCCESS) {
                                    vote.complete(true);
                                } else if (response.code() == ResponseCode.NO_PERMISSION) {
                                    RequestFailed reason = new RequestFailed(
                                            response.code(),
                                            "broker " + Quoted.bounded(group.brokerName()) + ": " + response.remark());
                                    refusal = reason;
                                    if (response.ext().get(AuthorizeChange.DENIED) != null
                                            && (replica.getKey() == 0 || !hasMaster)) {
                                        denial.set(reason);
                                    }
                                }
                            }))
                    .toArray(CompletableFuture<?>[]::new);
            var unused = CompletableFuture.allOf(responses).whenComplete((done, failure) -> {
                RequestFailed reason = denial.get();
                if (reason == null) {
                    vote.complete(false);
                } else {
                    vote.completeExceptionally(reason);
                }
            });
            return vote;
        }
    }

    private static RequestFailed undecided(String cause) {
        return new RequestFailed(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the user's rights cannot be checked, because " + cause + "; start or upgrade a broker, or sign with"
                        + " the servers' credential or one of this server's credentialsFile");
    }
}
