package io.pharos.admin.internal.order;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stops and resumes writes by a fence or by {@code brokerPermission}, and moves the keys with them. Not thread-safe. */
public record OrderedStops(AdminClient client) {
    /** See {@link FenceAdmin#set}. */
    public List<Outcome> setFence(
            @Nullable String broker, @Nullable String topic, String reason, @Nullable Duration lifetime) {
        FenceAdmin.checkReason(reason);
        FenceAdmin fences = new FenceAdmin(client);
        Supplier<List<Outcome>> change = () -> fences.set(broker, topic, reason, lifetime);
        if (broker == null) {
            return change.get();
        }
        String name = fences.nameOf(broker);
        KeyMoves moves = new KeyMoves(client);
        List<Outcome> outcomes = moves.stopping(Set.of(name), topic, change);
        if (outcomes.stream().anyMatch(Outcome::ok)) {
            moves.fenced(name, topic);
        }
        return outcomes;
    }

    /** See {@link FenceAdmin#lift}. */
    public List<Outcome> liftFence(@Nullable String broker, @Nullable String topic) {
        FenceAdmin.checkTarget(broker, topic);
        return new KeyMoves(client)
                .resuming(
                        broker == null ? Set.of() : Set.of(broker),
                        topic,
                        () -> new FenceAdmin(client).lift(broker, topic));
    }

    /** Gives the warning of {@link #setOnBrokers} for Apache RocketMQ's brokers, whose keys move without order. Changes nothing. */
    public void preview(Scope scope, Map<String, String> changes) {
        if (changes.containsKey(BrokerClient.PERMISSION_KEY)) {
            new KeyMoves(client)
                    .warnOfApache(
                            Survey.of(client, scope, BrokerClient::name).value().keySet(), null);
        }
    }

    /** See {@link ConfigAdmin#setOnBrokers}. */
    public List<Outcome> setOnBrokers(Scope scope, Map<String, String> changes) {
        Supplier<List<Outcome>> change = () -> new ConfigAdmin(client).setOnBrokers(scope, changes);
        String permission =
                changes.getOrDefault(BrokerClient.PERMISSION_KEY, "").strip();
        if (!permission.matches("[0-7]")) {
            return change.get();
        }
        Survey<String> selected = Survey.of(client, scope, BrokerClient::name);
        selected.requireOneCluster();
        Set<String> names = new TreeSet<>(selected.value().values());
        KeyMoves moves = new KeyMoves(client);
        return Permissions.canWrite(Integer.parseInt(permission))
                ? moves.resuming(names, null, change)
                : moves.stopping(names, null, change);
    }
}
