package io.pharos.admin;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.declaration.AdminAccess;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the operations of a {@link PharosAdmin}, and turns each result that lacks a broker into an {@link AdminFailure}. */
record AdminSession(AdminClient client, Scope scope) implements AdminAccess {
    Roster members() {
        return Roster.read(client);
    }

    /** Runs an operation, unless it would miss a broker group that is down. */
    <T> T run(Supplier<T> operation) {
        return run(roster -> List.of(), operation);
    }

    /** Runs a change, unless it would miss a broker group that is down and does not catch up by itself. */
    List<Outcome> runChange(Supplier<List<Outcome>> operation) {
        return run(
                roster -> ClusterCatalog.of(Survey.of(roster, scope, BrokerClient::ref))
                        .absent(),
                operation);
    }

    private <T> T run(Function<Roster, List<String>> catchingUp, Supplier<T> operation) {
        return translate(() -> {
            Roster roster = members();
            List<Outcome> down = roster.failures(scope);
            List<String> excused =
                    down.isEmpty() || roster.registered().isEmpty() ? List.of() : catchingUp.apply(roster);
            requireSuccess(down.stream()
                    .filter(missed -> !excused.contains(missed.target()))
                    .map(missed ->
                            new Outcome(missed.target(), false, missed.detail() + ", or name it in retiredBroker")));
            return operation.get();
        });
    }

    @Override
    public <T> T query(Supplier<T> operation) {
        return translate(operation);
    }

    @Override
    public void change(Supplier<List<Outcome>> operation) {
        requireBrokers(runChange(operation));
    }

    @Override
    public Optional<String> tryChange(Supplier<List<Outcome>> operation) {
        try {
            change(operation);
            return Optional.empty();
        } catch (AdminFailure failure) {
            return Optional.of(String.valueOf(failure.getMessage()));
        }
    }

    /** The result of a query to which every broker has responded. */
    <T> T complete(Partial<T> result) {
        requireBrokers(result.failures());
        return result.value();
    }

    /** One name server is enough to find the brokers, so only the failures of brokers count. */
    void requireBrokers(List<Outcome> outcomes) {
        requireSuccess(outcomes.stream().filter(outcome -> !client.nameServers().contains(outcome.target())));
    }

    /** Throws if any of the outcomes is a failure. */
    static void requireSuccess(Stream<Outcome> outcomes) {
        String failures = outcomes.filter(outcome -> !outcome.ok())
                .map(outcome -> outcome.target() + ": " + outcome.detail())
                .collect(Collectors.joining("; "));
        if (!failures.isEmpty()) {
            throw new AdminFailure(AdminFailure.Reason.INCOMPLETE, failures);
        }
    }

    static <T> T translate(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (AdminException failure) {
            AdminFailure.Reason reason = switch (failure.kind()) {
                case INVALID -> AdminFailure.Reason.INVALID_ARGUMENT;
                case NOT_FOUND -> AdminFailure.Reason.NOT_FOUND;
                case REJECTED -> AdminFailure.Reason.REJECTED;
                case UNREACHABLE -> AdminFailure.Reason.INCOMPLETE;
            };
            throw new AdminFailure(reason, failure.getMessage());
        } catch (RejectedExecutionException closed) {
            throw new IllegalStateException("the PharosAdmin is closed", closed);
        }
    }
}
