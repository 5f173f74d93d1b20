package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The members of the cluster at one moment, and what those of a scope responded to one query. A query shows it, and a
 * {@link ChangePlan} is made from it.
 *
 * @param failures include the members that are down. They include unreachable name servers only without a roster, because only
 *     then might those know further brokers
 */
public record Survey<T>(Roster members, Scope scope, Map<BrokerClient, T> value, List<Outcome> failures) {

    /** Reads the members, and queries those of a scope in parallel. */
    public static <T> Survey<T> of(AdminClient client, Scope scope, Function<BrokerClient, T> query) {
        return of(Roster.read(client), scope, query);
    }

    /** The same for members that are already known. */
    public static <T> Survey<T> of(Roster members, Scope scope, Function<BrokerClient, T> query) {
        List<BrokerClient> brokers = members.brokers();
        new Partial<>(
                        scope,
                        members.failures(Scope.ALL).stream()
                                .filter(down -> scope.brokers().contains(down.target()))
                                .toList())
                .requireComplete();
        Partial<Map<BrokerClient, T>> responses = members.client()
                .gather(scope.select(brokers), query)
                .plus(members.isKept() ? members.failures(scope) : members.unreachable());
        return new Survey<>(members, scope, responses.value(), responses.failures());
    }

    /** The broker with this name or master address, for an operation that concerns no other. */
    public static BrokerClient one(AdminClient client, String nameOrAddress) {
        return of(client, Scope.ALL, BrokerClient::ref).members.broker(nameOrAddress);
    }

    /**
     * Finds a topic or group in the brokers' tables.
     *
     * @param type "topic" or "group"
     * @throws AdminException if no broker of the scope has it
     */
    public static <T> Survey<T> locate(
            AdminClient client, Scope scope, String type, String name, Function<BrokerClient, Map<String, T>> table) {
        return locate(of(client, scope, table), type, name);
    }

    /** The same in tables that were read before. */
    public static <T> Survey<T> locate(Survey<Map<String, T>> tables, String type, String name) {
        Map<BrokerClient, T> found = new LinkedHashMap<>();
        tables.value.forEach((broker, entries) ->
                Optional.ofNullable(entries.get(name)).ifPresent(entry -> found.put(broker, entry)));
        if (found.isEmpty()) {
            tables.requireComplete();
            List<String> known = tables.value.values().stream()
                    .flatMap(entries -> entries.keySet().stream())
                    .toList();
            throw AdminException.notFound(type, name, known, "see 'pharos " + type + " list'");
        }
        return tables.with(found);
    }

    /** With other values, such as the planned change of each broker. */
    public <R> Survey<R> with(Map<BrokerClient, R> values) {
        return new Survey<>(members, scope, values, failures);
    }

    /** Queries the same brokers again. Throws at the first failure. */
    public <R> Survey<R> then(BiFunction<BrokerClient, T, R> query) {
        return with(members.client()
                .map(value.keySet(), broker -> query.apply(broker, requireNonNull(value.get(broker)))));
    }

    public <R> Partial<R> map(Function<Map<BrokerClient, T>, R> mapper) {
        return partial().map(mapper);
    }

    public Partial<Map<BrokerClient, T>> partial() {
        return new Partial<>(value, failures);
    }

    /** Without the failures of name servers, for an operation to which one of them is enough. */
    public Survey<T> ignoringNameServers() {
        return new Survey<>(
                members,
                scope,
                value,
                partial().ignoring(members.client().nameServers()).failures());
    }

    /** Throws if any server failed. */
    public void requireComplete() {
        partial().requireComplete();
    }

    /** Rejects a change that would reach no broker, or several clusters without naming them. */
    public void requireOneCluster() {
        scope.requireOneCluster(partial());
    }

    /** The scope, limited to the cluster of the brokers if they have only one. */
    Scope reach() {
        List<String> clusters = value.keySet().stream()
                .map(broker -> broker.ref().cluster())
                .distinct()
                .toList();
        return clusters.size() == 1 ? new Scope(clusters.get(0), scope.brokers()) : scope;
    }
}
