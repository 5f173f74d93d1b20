package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.Replica.Role;
import io.pharos.admin.internal.cluster.Replica.State;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the name servers, the replicas and the controller say about one broker group.
 *
 * @param recorded the roster's address of each broker id
 * @param decided null without a controller leader that responds; the replicas' own reports are used then
 */
record GroupSources(
        String name,
        List<Registered> registered,
        Map<Long, String> recorded,
        GetSyncStateData.@Nullable Group decided) {

    /** A registered process, which has either a report or a failure. */
    record Registered(
            long brokerId,
            String address,
            @Nullable Report report,
            @Nullable Outcome failure) {
        @Nullable
        Long number(String key) {
            return report == null ? null : report.number(key);
        }
    }

    static List<String> controllersOf(List<Registered> processes) {
        return processes.stream()
                .flatMap(process -> Stream.ofNullable(process.report))
                .flatMap(report -> report.controllers().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** {@code probe} queries a replica that is not registered. */
    BrokerGroup describe(
            String cluster,
            List<String> controllers,
            List<String> readOnlyAt,
            Function<String, Partial<Optional<Report>>> probe) {
        Registered newest = registered.stream()
                .max(Comparator.comparing((Registered process) ->
                                requireNonNullElse(process.number(RuntimeKeys.MASTER_EPOCH), -1L))
                        .thenComparing(process -> process.brokerId == 0))
                .orElseGet(() -> new Registered(0, "", null, null));
        List<Long> set = syncStateSet(newest.report);
        List<Replica> replicas = new ArrayList<>();
        registered.forEach(process -> replicas.add(present(process, set)));
        absent(!controllers.isEmpty(), set, List.copyOf(replicas)).forEach((id, address) -> {
            boolean isReused = registered.stream().anyMatch(process -> process.address.equals(address));
            replicas.add(absent(id, address, set, isReused ? null : whyUnregistered(id, probe.apply(address))));
        });
        replicas.sort(Comparator.comparingLong(Replica::id));
        // A replica that lags, or is refused, reports a lower level than the group uses.
        int level = decided == null ? 0 : decided.featureLevel();
        for (Replica replica : replicas) {
            Report.Stats stats = replica.stats();
            level = Math.max(level, stats == null ? 0 : requireNonNullElse(stats.featureLevel(), 0));
        }
        return new BrokerGroup(
                cluster,
                name,
                controllers,
                decided == null ? newest.number(RuntimeKeys.MASTER_EPOCH) : Long.valueOf(decided.masterEpoch()),
                set,
                newest.number(RuntimeKeys.MIN_IN_SYNC_REPLICAS),
                replicas,
                level == 0 ? null : level,
                readOnlyAt);
    }

    private Replica present(Registered process, @Nullable List<Long> set) {
        long id = idOf(process);
        Report report = process.report;
        boolean isMaster = decided == null
                ? process.brokerId == 0
                : id == decided.masterId() && id > 0 && (report != null || isAlive(id));
        Role role = isMaster ? Role.MASTER : Role.SLAVE;
        Boolean inSync = set == null ? null : set.contains(id);
        if (report == null) {
            Outcome failure = requireNonNull(process.failure);
            State state = failure.isDenial() ? State.DENIED : State.UNREACHABLE;
            return new Replica(
                    id,
                    role,
                    process.address,
                    state,
                    false,
                    inSync,
                    null,
                    failure.detail(),
                    null,
                    lastBuild(id),
                    null,
                    null);
        }
        return new Replica(
                id,
                role,
                process.address,
                State.UP,
                true,
                inSync,
                isMaster ? null : lag(report.stats().commitLogOffset()),
                report.text(RuntimeKeys.REPLICATION_PROBLEM),
                LogSummary.of(report.runtime().stats().values()),
                report.stats().build(),
                report.stats().storeProblem(),
                report);
    }

    /** The offsets are read at slightly different times, so a slave can appear to be ahead. */
    private @Nullable Long lag(@Nullable Long end) {
        return registered.stream()
                .filter(process -> process.brokerId == 0)
                .findFirst()
                .map(Registered::report)
                .map(master -> master.stats().commitLogOffset())
                .map(masterEnd -> end == null ? null : Math.max(0, masterEnd - end))
                .orElse(null);
    }

    /** The addresses of the replicas that are not registered, by id. */
    private Map<Long, String> absent(boolean isControlled, @Nullable List<Long> set, List<Replica> present) {
        Map<Long, String> absent = new TreeMap<>();
        members().forEach(member -> absent.put(member.id(), member.address()));
        // If no registered replica responds, it is unknown whether the group has a controller.
        if (decided == null && (present.isEmpty() || present.stream().anyMatch(Replica::up))) {
            absent.putAll(recorded);
            absent.remove(ApacheFence.RETIRED_ID);
            absent.values().removeAll(present.stream().map(Replica::address).toList());
            // The roster has a master as 0. Its replica id is the one that the sync state set has in addition.
            String master = isControlled ? absent.remove(0L) : null;
            if (master != null && set != null) {
                set.stream()
                        .filter(id ->
                                !absent.containsKey(id) && present.stream().noneMatch(other -> other.id() == id))
                        .findFirst()
                        .ifPresent(id -> absent.put(id, master));
            }
        }
        present.forEach(replica -> absent.remove(replica.id()));
        return absent;
    }

    private Replica absent(long id, String address, @Nullable List<Long> set, @Nullable String cause) {
        boolean runs = cause != null || isAlive(id);
        return new Replica(
                id,
                id == 0 ? Role.MASTER : Role.SLAVE,
                address,
                runs ? State.UNREGISTERED : State.DOWN,
                false,
                set == null ? null : set.contains(id),
                null,
                runs
                        ? "running, but not registered with the name servers" + requireNonNullElse(cause, "")
                        : "not running",
                null,
                lastBuild(id),
                null,
                null);
    }

    /** The end of a sentence; null if the replica does not respond, or another broker has its address now. */
    private @Nullable String whyUnregistered(long id, Partial<Optional<Report>> probed) {
        Report report = probed.value().orElse(null);
        if (report == null) {
            return probed.failures().stream()
                    .filter(Outcome::isDenial)
                    .map(denial -> ", and it denies this caller: " + denial.detail())
                    .findFirst()
                    .orElse(null);
        }
        long own = requireNonNullElse(report.number(RuntimeKeys.REPLICA_ID), 0L);
        if (!name.equals(report.config().values().get("brokerName")) || (own != 0 && id != 0 && own != id)) {
            return null;
        }
        return Stream.of(RuntimeKeys.REGISTRATION_PROBLEM, RuntimeKeys.REPLICATION_PROBLEM)
                .flatMap(key -> Stream.ofNullable(report.text(key)))
                .findFirst()
                .map(problem -> ": " + problem)
                .orElse("");
    }

    private List<GetSyncStateData.Replica> members() {
        return decided == null ? List.of() : decided.replicas();
    }

    private @Nullable Build lastBuild(long id) {
        return members().stream()
                .filter(member -> member.id() == id && member.featureLevel() > 0)
                .map(member -> new Build(Build.UNREPORTED.version(), member.featureLevel()))
                .findFirst()
                .orElse(null);
    }

    private boolean isAlive(long id) {
        return members().stream().anyMatch(member -> member.id() == id && member.alive());
    }

    /** A master registers as 0, whatever its id at the controller. */
    private long idOf(Registered process) {
        Long own = process.number(RuntimeKeys.REPLICA_ID);
        return own != null
                ? own
                : members().stream()
                        .filter(member -> member.address().equals(process.address))
                        .mapToLong(GetSyncStateData.Replica::id)
                        .max()
                        .orElse(process.brokerId);
    }

    private @Nullable List<Long> syncStateSet(@Nullable Report newest) {
        if (decided != null) {
            return members().stream()
                    .filter(GetSyncStateData.Replica::inSync)
                    .map(GetSyncStateData.Replica::id)
                    .sorted()
                    .toList();
        }
        String ids = newest == null ? null : newest.text(RuntimeKeys.SYNC_STATE_SET);
        return ids == null
                ? null
                : Stream.of(ids.split(",", -1))
                        .filter(id -> id.matches("\\d{1,18}"))
                        .map(Long::valueOf)
                        .toList();
    }
}
