package io.pharos.console.internal.api;

import io.pharos.admin.internal.cluster.Topology;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.base.Clock;
import io.pharos.console.internal.http.Routes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Servers, findings, and the history of rates and lag. */
final class OverviewApi {
    private static final Duration HISTORY = Duration.ofMinutes(15);

    private static final int MAX_SAMPLES = (int) HISTORY.dividedBy(Snapshots.MAX_AGE);

    private final Snapshots snapshots;
    private final Clock clock;
    private final Deque<Sample> history = new ArrayDeque<>();
    private final Snapshot<List<Sample>> samples;

    /** Sums over the cluster. A sum is null if one of its parts is unknown. */
    record Sample(
            long timeMillis,
            @Nullable Long inPerSecond,
            @Nullable Long outPerSecond,
            @Nullable Long lag) {}

    OverviewApi(Snapshots snapshots, Clock clock) {
        this.snapshots = snapshots;
        this.clock = clock;
        samples = new Snapshot<>(clock, Snapshots.MAX_AGE, this::addSample);
    }

    void register(Routes routes) {
        routes.read("/api/cluster", input -> Routes.report("cluster", snapshots.topology.get()));
        routes.read("/api/doctor", input -> Map.of("findings", snapshots.findings.get()));
        routes.read("/api/samples", input -> Map.of("samples", samples.get()));
    }

    private List<Sample> addSample() {
        List<Topology.Replica> replicas = snapshots.topology.get().value().brokers().stream()
                .flatMap(broker -> broker.replicas().stream())
                .toList();
        // Only masters accept sends, but slaves serve reads too.
        List<Topology.Replica> masters = replicas.stream()
                .filter(replica -> replica.role() == Topology.Role.MASTER)
                .toList();
        Long lag = lag();
        long now = clock.wallMillis();
        history.removeIf(sample -> sample.timeMillis() >= now || now - sample.timeMillis() > HISTORY.toMillis());
        if (history.size() == MAX_SAMPLES) {
            history.removeFirst();
        }
        history.add(new Sample(
                now, sum(masters, Topology.Stats::inPerSecond), sum(replicas, Topology.Stats::outPerSecond), lag));
        return List.copyOf(history);
    }

    private @Nullable Long lag() {
        try {
            Partial<List<GroupAdmin.Summary>> groups = snapshots.userGroups.get();
            if (!groups.failures().isEmpty() || !snapshots.deadGroups.get().isEmpty()) {
                return null;
            }
            // Broadcasting groups have no lag on the brokers.
            return groups.value().stream()
                    .mapToLong(group -> group.lag() == null ? 0 : group.lag())
                    .sum();
        } catch (AdminException noNameServer) {
            return null;
        }
    }

    private static @Nullable Long sum(List<Topology.Replica> replicas, Function<Topology.Stats, @Nullable Long> rate) {
        long sum = 0;
        for (Topology.Replica replica : replicas) {
            Long value = replica.stats() == null ? null : rate.apply(replica.stats());
            if (value == null) {
                return null;
            }
            sum += value;
        }
        return replicas.isEmpty() ? null : sum;
    }
}
