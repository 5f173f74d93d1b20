package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.ResponseCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists and ends the open transactions of Pharos brokers. */
public final class TransactionAdmin {
    private final AdminClient client;

    /**
     * An open transaction.
     *
     * @param checks how often a producer was asked
     */
    public record OpenTransaction(
            String id, String broker, String topic, String producerGroup, Instant storeTime, int checks) {}

    public TransactionAdmin(AdminClient client) {
        this.client = client;
    }

    /** The oldest open transactions. A null topic or group matches all. */
    public Partial<List<OpenTransaction>> list(Scope scope, @Nullable String topic, @Nullable String group, int limit) {
        if (limit < 1) {
            throw AdminException.invalid("--limit must be at least 1");
        }
        return Survey.of(client, scope, broker -> list(broker, topic, group, limit))
                .map(brokers -> brokers.values().stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparing(OpenTransaction::storeTime))
                        .limit(limit)
                        .toList());
    }

    private static List<OpenTransaction> list(
            BrokerClient broker, @Nullable String topic, @Nullable String group, int limit) {
        requireSupport(broker);
        List<OpenTransaction> all = new ArrayList<>();
        long from = 0;
        while (all.size() < limit) {
            List<ListTransactions.Transaction> page =
                    broker.read(new ListTransactions(topic, group, from), ListTransactions::decodePage);
            if (page.isEmpty()) {
                break;
            }
            page.forEach(open -> all.add(new OpenTransaction(
                    open.id(),
                    broker.name(),
                    open.topic(),
                    open.producerGroup(),
                    Instant.ofEpochMilli(open.storeMillis()),
                    open.checks())));
            from = page.getLast().offset() + 1;
        }
        return all;
    }

    /** Commits or rolls back a transaction on every broker that has it. */
    public List<Outcome> resolve(Scope scope, String id, boolean commit) {
        String done = commit ? "committed" : "rolled back";
        List<Outcome> outcomes = ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.ADDITIVE,
                Survey.of(client, scope, BrokerClient::ref),
                (broker, ref) -> Step.of(() -> {
                    requireSupport(broker);
                    return TypedIds.spellings(id).stream()
                                    .anyMatch(spelling -> broker.call(
                                                            new ResolveTransaction(spelling, commit),
                                                            ResponseCode.QUERY_NOT_FOUND)
                                                    .code()
                                            == ResponseCode.SUCCESS)
                            ? done
                            : "";
                })));
        if (outcomes.isEmpty()) {
            throw AdminException.rejected(
                    "no broker has an open transaction " + Quoted.bounded(id) + "; see 'pharos transaction list'");
        }
        return outcomes;
    }

    private static void requireSupport(BrokerClient broker) {
        if (!broker.runtime().isPharos()) {
            throw AdminException.rejected(
                    broker + " cannot list or end transactions for operators; select other brokers with --broker");
        }
    }
}
