package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The brokers that an operation applies to.
 *
 * @param cluster null for any cluster
 * @param brokers names or master addresses; empty for all brokers
 */
public record Scope(@Nullable String cluster, List<String> brokers) {
    public static final Scope ALL = new Scope(null, List.of());

    List<BrokerClient> select(List<BrokerClient> all) {
        List<BrokerClient> members = all.stream()
                .filter(broker -> cluster == null || cluster.equals(broker.ref().cluster()))
                .toList();
        if (cluster != null && members.isEmpty()) {
            throw AdminException.notFound("cluster", cluster, clusters(all), "see 'pharos cluster'");
        }
        return brokers.isEmpty()
                ? members
                : brokers.stream().map(name -> named(members, name)).distinct().toList();
    }

    /** Rejects a change that would reach no broker, or several clusters without naming them. */
    void requireOneCluster(Partial<? extends Map<BrokerClient, ?>> selected) {
        Set<String> clusters = clusters(selected.value().keySet());
        if (clusters.isEmpty()) {
            selected.requireComplete();
            throw AdminException.rejected("no broker is registered; start one with 'pharos broker'");
        }
        if (clusters.size() > 1 && brokers.isEmpty()) {
            throw AdminException.invalid("there are several clusters " + clusters + "; choose one with --cluster");
        }
    }

    /** The only selected broker, for a change of one queue. */
    public static BrokerClient requireOne(Collection<BrokerClient> selected) {
        if (selected.size() != 1) {
            throw AdminException.invalid(
                    "the brokers " + selected + " each have such a queue; choose one with --broker");
        }
        return selected.iterator().next();
    }

    /** The broker with this name or master address. */
    public static BrokerClient named(List<BrokerClient> all, String name) {
        return all.stream()
                .filter(broker ->
                        name.equals(broker.name()) || name.equals(broker.ref().master()))
                .findFirst()
                .orElseThrow(() -> AdminException.notFound(
                        "broker", name, all.stream().map(BrokerClient::name).toList(), "see 'pharos cluster'"));
    }

    private static Set<String> clusters(Collection<BrokerClient> brokers) {
        return brokers.stream().map(broker -> broker.ref().cluster()).collect(Collectors.toCollection(TreeSet::new));
    }
}
