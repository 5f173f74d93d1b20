package io.pharos.console.api;

import io.pharos.admin.internal.cluster.Availability;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Report;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.base.Clock;
import io.pharos.console.http.ApiRoutes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Servers, findings, and the latest rates and lag. */
final class OverviewApi {
    private static final Duration HISTORY = Duration.ofMinutes(15);

    private static final int MAX_SAMPLES = (int) HISTORY.dividedBy(ClusterReads.MAX_AGE);

    private final ClusterReads snapshots;
    private final TeamFindings teams;
    private final Clock clock;
    private final Deque<Sample> history = new ArrayDeque<>();
    private final Snapshot<List<Sample>> samples;

    /** Sums over the cluster. A sum is null if one of its parts is unknown. */
    record Sample(
            long timeMillis,
            @Nullable Long inPerSecond,
            @Nullable Long outPerSecond,
            @Nullable Long lag) {}

    /** {@code writesStopped} is by the broker's permission or by any name server, and null if that is unknown. */
    record Group(
            String cluster,
            String name,
            @Nullable Boolean writesStopped,
            List<FenceAdmin.Fence> fences,
            List<Member> replicas,
            Availability sends,
            Availability reads) {}

    /** A replica by its broker id, which is 0 for a master. */
    record Member(
            long id,
            Replica.Role role,
            String address,
            Replica.State state,
            @Nullable Long lagBytes,
            Report.@Nullable Stats stats) {
        static Member of(Replica replica) {
            long id = replica.role() == Replica.Role.MASTER ? 0 : replica.id();
            return new Member(
                    id, replica.role(), replica.address(), replica.state(), replica.lagBytes(), replica.stats());
        }
    }

    OverviewApi(ClusterReads snapshots, TeamFindings teams, Clock clock) {
        this.teams = teams;
        this.snapshots = snapshots;
        this.clock = clock;
        samples = new Snapshot<>(clock, ClusterReads.MAX_AGE, this::addSample);
    }

    void register(ApiRoutes routes) {
        routes.read("/api/cluster", input -> describe(snapshots.cluster.get()));
        routes.read("/api/access", input -> Map.of("cluster", snapshots.seesCluster()));
        routes.read(
                "/api/doctor",
                input -> Map.of("findings", snapshots.seesCluster() ? snapshots.findings.get() : teams.of(snapshots)));
        routes.read("/api/samples", input -> Map.of("samples", samples.get()));
    }

    private static Map<String, Object> describe(ClusterSnapshot cluster) {
        List<Group> groups = cluster.members().stream()
                .map(group -> new Group(
                        group.cluster(),
                        group.name(),
                        group.readOnlyAt().isEmpty()
                                ? group.master()
                                        .map(Replica::stats)
                                        .map(stats -> !stats.writable())
                                        .orElse(null)
                                : Boolean.TRUE,
                        cluster.fences().stream()
                                .filter(fence -> group.name().equals(fence.broker()))
                                .toList(),
                        group.replicas().stream()
                                .map(Member::of)
                                .sorted(Comparator.comparingLong(Member::id))
                                .toList(),
                        group.sends(),
                        group.reads()))
                .toList();
        return ApiRoutes.report(
                "cluster",
                new Partial<>(Map.of("nameServers", cluster.nameServers(), "brokers", groups), cluster.failures()));
    }

    private List<Sample> addSample() {
        // A replica that is not registered has no clients.
        List<Replica> replicas = snapshots.cluster.get().groups().stream()
                .flatMap(group -> group.replicas().stream())
                .filter(Replica::isRegistered)
                .toList();
        // Only masters accept sends, but slaves serve reads too.
        List<Replica> masters = replicas.stream()
                .filter(replica -> replica.role() == Replica.Role.MASTER)
                .toList();
        Long lag = lag();
        long now = clock.wallMillis();
        history.removeIf(sample -> sample.timeMillis() >= now || now - sample.timeMillis() > HISTORY.toMillis());
        if (history.size() == MAX_SAMPLES) {
            history.removeFirst();
        }
        history.add(new Sample(
                now, sum(masters, Report.Stats::inPerSecond), sum(replicas, Report.Stats::outPerSecond), lag));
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

    private static @Nullable Long sum(List<Replica> replicas, Function<Report.Stats, @Nullable Long> rate) {
        long sum = 0;
        for (Replica replica : replicas) {
            Report.Stats stats = replica.stats();
            Long value = stats == null ? null : rate.apply(stats);
            if (value == null) {
                return null;
            }
            sum += value;
        }
        return replicas.isEmpty() ? null : sum;
    }
}
