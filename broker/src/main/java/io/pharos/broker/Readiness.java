package io.pharos.broker;

import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.state.registration.NameServerStatus;
import io.pharos.protocol.frame.Quoted;
import io.pharos.server.http.Check;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a running broker is ready: it accepts messages, and clients can find it. A broker that an operator has
 * taken out of service still counts as ready, because that is not a failure.
 */
final class Readiness implements Check {
    private final MessageStore store;
    private final Supplier<List<NameServerStatus>> nameServers;

    private final Supplier<ReplicationStatus> replication;
    private final Supplier<@Nullable String> accessProblem;
    private final BooleanSupplier isGrpcStarting;

    Readiness(
            MessageStore store,
            Supplier<List<NameServerStatus>> nameServers,
            Supplier<ReplicationStatus> replication,
            Supplier<@Nullable String> accessProblem,
            BooleanSupplier isGrpcStarting) {
        this.isGrpcStarting = isGrpcStarting;
        this.accessProblem = accessProblem;
        this.replication = replication;
        this.store = store;
        this.nameServers = nameServers;
    }

    @Override
    public Verdict look() {
        Optional<StoreRefused> refusal = store.refusal();
        if (refusal.isPresent()) {
            return Verdict.bad("messages are refused: " + refusal.get().getMessage());
        }
        if (isGrpcStarting.getAsBoolean()) {
            return Verdict.bad("the gRPC server is starting");
        }
        String users = accessProblem.get();
        if (users != null) {
            return Verdict.bad(users);
        }
        ReplicationStatus status = replication.get();
        String role = status.summary(store.logEnd());
        if (status.problem() != null) {
            return Verdict.bad(role + ": " + status.problem());
        }
        List<NameServerStatus> all = nameServers.get();
        if (all.isEmpty() || all.stream().anyMatch(NameServerStatus::registered)) {
            return Verdict.good(status.master() && status.slaves().isEmpty() ? "ready" : "ready: " + role);
        }
        return Verdict.bad("no name server has this broker: "
                + all.stream()
                        .map(one -> one.address() + " "
                                + (one.failure() == null ? "has not answered yet" : Quoted.bounded(one.failure())))
                        .collect(Collectors.joining("; ")));
    }
}
