package io.pharos.broker.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.nameserver.roster.RosterState;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RemovedGroups;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Three broker groups and two name servers, with and without peers, under outages, partitions, wrong clocks, new disks, copies,
 * snapshots, renames, drains, removals and changes of a user. It follows the remedy of each refusal, and checks three rules:
 *
 * <ol>
 *   <li>A broker that could have known of a revocation does not admit that secret.
 *   <li>No route hides an acknowledged message, unless an operator has restored a snapshot or its only disk is gone.
 *   <li>Connected servers agree with no command, and refuse no healthy broker.
 * </ol>
 *
 * <p>A copy whose original has not been seen since cannot be told from a moved disk, so it starts only beside its running original.
 */
@Tag(Tags.SCALED)
class RosterSimulationTest {
    private static final int STEPS = 250;
    private static final int MAX_SKEW_STEPS = 3;
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Key USER = new Key(CatalogKind.USER, "shop");

    /** What a run can do without, to show that the simulation needs it. */
    enum Protection {
        ONE_ADDRESS,
        RUNS_AND_REFUSALS,
        CARRIED_REMOVALS
    }

    @Test
    void copiesAndOutagesBreakNoRule() throws IOException {
        run(Soak.seeds(60, 4_000), List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "ONE_ADDRESS, a copy displaces its running original",
        "RUNS_AND_REFUSALS, a copy displaces its stopped original",
        "CARRIED_REMOVALS, a name server keeps a removed group"
    })
    void findsTheFaultThatAProtectionPrevents(Protection off, String fault) {
        assertThatThrownBy(() -> run(LongStream.range(0, 200), List.of(off))).hasMessageContaining(fault);
    }

    private static void run(LongStream seeds, List<Protection> off) throws IOException {
        for (long seed : seeds.toArray()) {
            Run run = new Run(seed, off);
            try {
                run.run();
            } catch (AssertionError failure) {
                throw new AssertionError(
                        "seed " + seed + ", peers " + run.hasPeers + ", step " + run.step + ": " + failure.getMessage(),
                        failure);
            }
        }
    }

    /** One broker group, as its operator knows it. */
    private static final class Group {
        private final SimulatedMachine original;
        private final List<SimulatedMachine> copies = new ArrayList<>();
        private SimulatedMachine.Disk snapshot;
        private boolean isRemoved;
        private int removedAt;
        private int ranAt;

        Group(SimulatedMachine original) {
            this.original = original;
        }
    }

    private static final class Run {
        private final Random random;
        private final List<Protection> off;
        private final boolean hasPeers;
        private final List<SimulatedNameServer> servers = List.of(new SimulatedNameServer(), new SimulatedNameServer());
        private final Map<SimulatedNameServer, RosterState> snapshots = new HashMap<>();
        private final List<Group> groups = new ArrayList<>();
        private int step;

        Run(long seed, List<Protection> off) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.off = off;
            hasPeers = random.nextBoolean();
            NAMES.forEach(name -> groups.add(new Group(new SimulatedMachine(name, name, name + ":1", newId()))));
        }

        private String newId() {
            return HexFormat.of().toHexDigits(random.nextLong());
        }

        private <T> T any(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }

        void run() throws IOException {
            servers.forEach(server -> server.now = 1_000_000L + random.nextInt(MAX_SKEW_STEPS * 1_000));
            groups.forEach(group -> start(group, group.original));
            for (step = 1; step <= STEPS; step++) {
                servers.forEach(server -> server.now += 1_000);
                act(any(groups), any(servers));
            }
            settle();
        }

        private void act(Group group, SimulatedNameServer server) throws IOException {
            SimulatedMachine machine =
                    group.copies.isEmpty() || random.nextBoolean() ? group.original : any(group.copies);
            switch (random.nextInt(26)) {
                case 0, 1, 2, 3 -> start(group, machine);
                case 4, 5 -> stop(machine);
                case 6, 7 -> setUp(server, !server.isUp || random.nextInt(3) == 0);
                case 8 -> partition(server, machine);
                case 9 -> powerCut();
                case 10, 11 -> send(group);
                case 12, 13 -> register(group, machine);
                case 14 -> copy(group);
                case 15 -> snapshotOrRestore(group);
                case 16 -> rename(group);
                case 17 -> drainOrRemove(group);
                case 18 -> replaceDisk(group);
                case 19 -> snapshotOrRestore(server);
                case 20, 21 -> changeUser();
                case 22 -> group.original.group.write(new Key(CatalogKind.GROUP, "local"), Map.of("x", "v" + step));
                case 23 -> pollPeers();
                case 24 -> settle();
                default -> exchange(group.original, any(groups).original);
            }
        }

        private List<SimulatedNameServer> running() {
            return servers.stream().filter(server -> server.isUp).toList();
        }

        private boolean serves(SimulatedMachine machine) {
            return servers.stream().anyMatch(server -> server.routes.containsValue(machine));
        }

        private boolean servesEverywhere(SimulatedMachine machine) {
            return servers.stream().allMatch(server -> server.routes.containsValue(machine));
        }

        private void start(Group group, SimulatedMachine machine) {
            if (machine.isUp) {
                return;
            }
            machine.start(newId().substring(8));
            group.isRemoved &= !machine.equals(group.original);
            if (machine.equals(group.original)) {
                groups.stream()
                        .map(other -> other.original)
                        .filter(this::serves)
                        .forEach(source -> fetch(machine, source));
            }
            register(group, machine);
        }

        private void stop(SimulatedMachine machine) {
            machine.isUp = false;
            servers.forEach(server -> server.routes.values().remove(machine));
        }

        private void setUp(SimulatedNameServer server, boolean isUp) {
            server.isUp = isUp;
            server.routes.clear();
            server.unreachable.clear();
            pollPeers();
        }

        private void partition(SimulatedNameServer server, SimulatedMachine machine) {
            if (!server.unreachable.remove(machine)) {
                server.unreachable.add(machine);
                server.routes.values().remove(machine);
            }
        }

        private void powerCut() {
            List<Runnable> starts = new ArrayList<>();
            for (Group group : groups) {
                Stream.concat(Stream.of(group.original), group.copies.stream())
                        .filter(machine -> machine.isUp)
                        .forEach(machine -> {
                            stop(machine);
                            starts.add(() -> start(group, machine));
                        });
            }
            for (SimulatedNameServer server : running()) {
                setUp(server, false);
                starts.add(() -> setUp(server, true));
            }
            Collections.shuffle(starts, random);
            starts.forEach(Runnable::run);
        }

        private void pollPeers() {
            if (hasPeers && running().size() == 2) {
                servers.get(0).poll(servers.get(1));
                servers.get(1).poll(servers.get(0));
                servers.get(0).poll(servers.get(1));
            }
        }

        private void register(Group group, SimulatedMachine machine) {
            for (SimulatedNameServer server : servers) {
                if (machine.isUp && server.reaches(machine)) {
                    register(group, machine, server);
                }
            }
        }

        private void register(Group group, SimulatedMachine machine, SimulatedNameServer server) {
            if (off.contains(Protection.CARRIED_REMOVALS)) {
                machine.carried = RemovedGroups.NONE;
            }
            group.ranAt = machine.equals(group.original) ? step : group.ranAt;
            boolean isOriginalListed = server.routes.containsValue(group.original);
            RosterState before = server.roster;
            boolean mustWait = server.roster.isIn(machine.name, State.OUTDATED) && machine.lastMessage > 0;
            RosterState.Reason refusal = server.register(
                    machine,
                    machine.applicant(!off.contains(Protection.RUNS_AND_REFUSALS)),
                    !off.contains(Protection.ONE_ADDRESS));
            if (!machine.equals(group.original)) {
                assertThat(refusal)
                        .as(
                                "a copy displaces its %s original: %s, %s",
                                isOriginalListed ? "running" : "stopped", machine.runs, before)
                        .isNotNull();
                if (refusal == RosterState.Reason.COPY) {
                    machine.refusedAsCopy();
                }
            } else if (refusal == RosterState.Reason.NEEDS_UNDRAIN) {
                undrain(machine);
            } else {
                assertThat(mustWait)
                        .as("%s serves without the revocation that it missed", machine)
                        .isFalse();
                assertThat(refusal)
                        .as("the healthy %s is refused: %s, %s", machine, machine.runs, before)
                        .isNull();
            }
        }

        /** The command needs every name server. */
        private void undrain(SimulatedMachine machine) {
            if (running().size() == 2) {
                groups.forEach(other -> exchange(machine, other.original));
                acceptStore(machine);
            }
        }

        private void acceptStore(SimulatedMachine machine) {
            servers.forEach(server -> server.change(new ChangeBrokerRoster(machine.name, State.MEMBER, null)));
        }

        private void send(Group group) {
            if (serves(group.original)) {
                group.original.lastMessage = step;
                group.original.runs = group.original.runs.advanced();
            }
        }

        /** Of the running store, or of the stopped one. */
        private void copy(Group group) throws IOException {
            SimulatedMachine original = group.original;
            if (!servesEverywhere(original) || group.copies.size() > 2) {
                return;
            }
            SimulatedMachine copy = new SimulatedMachine(
                    original.group.name,
                    random.nextBoolean() ? original.name : "copy" + step,
                    "copy" + step + ":1",
                    "");
            copy.mount(original.disk());
            group.copies.add(copy);
            int order = random.nextInt(3);
            if (order == 0) {
                register(group, original);
                start(group, copy);
            } else if (order == 1) {
                stop(original);
                start(group, original);
            }
            send(group);
            register(group, original);
        }

        /** The restored machine keeps its name and address, and reaches a name server that has seen the most of its run. */
        private void snapshotOrRestore(Group group) throws IOException {
            SimulatedMachine original = group.original;
            if (group.snapshot == null) {
                group.snapshot = original.disk();
            } else if (serves(original)) {
                register(group, original);
                if (serves(original)) {
                    stop(original);
                    original.mount(group.snapshot);
                    group.snapshot = null;
                    start(group, original);
                    // Until a name server has seen the restore, a copy of the newer disk is the better store.
                    forgetCopiesUnlessSeen(group);
                }
            }
        }

        private void forgetCopiesUnlessSeen(Group group) {
            register(group, group.original);
            if (!servesEverywhere(group.original)) {
                group.copies.forEach(this::stop);
                group.copies.clear();
            }
        }

        /** The restored name server hears from the brokers before a copy can reach it. */
        private void snapshotOrRestore(SimulatedNameServer server) {
            RosterState earlier = snapshots.remove(server);
            if (earlier == null) {
                snapshots.put(server, random.nextInt(4) == 0 ? RosterState.EMPTY : server.roster);
            } else if (groups.stream().allMatch(group -> servesEverywhere(group.original))) {
                server.roster = earlier;
                setUp(server, true);
                groups.forEach(group -> register(group, group.original, server));
                groups.forEach(this::forgetCopiesUnlessSeen);
            }
        }

        private void rename(Group group) {
            SimulatedMachine original = group.original;
            if (!original.isUp && !group.isRemoved) {
                original.name = random.nextBoolean() ? original.name : original.group.name + step;
                original.address = random.nextBoolean() ? original.address : original.group.name + step + ":1";
                start(group, original);
            }
        }

        private void drainOrRemove(Group group) {
            SimulatedMachine original = group.original;
            boolean isDrain = servesEverywhere(original);
            if (isDrain
                    || (!original.isUp
                            && running().stream()
                                    .anyMatch(server -> server.roster.isIn(original.name, State.MEMBER)))) {
                running().stream()
                        .filter(server -> server.roster.isIn(original.name, State.MEMBER))
                        .forEach(server -> server.change(new ChangeBrokerRoster(original.name, State.RETIRED, null)));
                stop(original);
                group.isRemoved = true;
                group.removedAt = step;
            }
        }

        /** The operator accepts the new store. The old disk then turns up, and must not serve. */
        private void replaceDisk(Group group) throws IOException {
            SimulatedMachine machine = group.original;
            if (!servesEverywhere(machine)) {
                return;
            }
            if (servers.stream()
                    .anyMatch(server ->
                            server.roster.find(machine.name).orElseThrow().lostStore() != null)) {
                // A restored name server reports the last change of disk again.
                acceptStore(machine);
            }
            stop(machine);
            group.copies.forEach(this::stop);
            group.copies.clear();
            group.snapshot = null;
            SimulatedMachine.Disk lost = machine.disk();
            machine.mount(new SimulatedMachine.Disk(newId(), StoreRuns.NONE, null, 0, new SimulatedGroup("").image()));
            start(group, machine);
            acceptStore(machine);
            SimulatedMachine found = new SimulatedMachine(machine.group.name, machine.name, "found:1", "");
            found.mount(lost);
            start(group, found);
        }

        /** Either operator's command, which may be killed before it has reached every master. */
        private void changeUser() {
            List<SimulatedGroup> masters = groups.stream()
                    .map(group -> group.original)
                    .filter(this::serves)
                    .map(machine -> machine.group)
                    .toList();
            boolean exists = masters.stream().anyMatch(master -> master.rows.containsKey(USER));
            long latest = masters.stream()
                    .mapToLong(master -> master.catalog.latest())
                    .max()
                    .orElse(0);
            long stamp = ChangeTag.stampAt(Math.max(step + random.nextInt(30), ChangeTag.millisOf(latest) + 1), step);
            ChangeTag tag = new ChangeTag(
                    stamp, "id", exists ? ChangeTag.Mode.UPDATE : ChangeTag.Mode.CREATE, null, NAMES, false);
            for (SimulatedGroup master : masters) {
                if (random.nextInt(5) > 0 && exists) {
                    master.serveDeletion(USER, tag);
                } else if (random.nextInt(5) > 0 && !exists) {
                    master.serve(USER, tag, Map.of("created", Long.toString(stamp)));
                }
            }
            // The command names the state, because a name server may not know of the removal yet.
            if (exists && running().size() == 2) {
                groups.stream()
                        .filter(group -> group.isRemoved)
                        .forEach(group -> servers.forEach(server -> server.change(
                                new ChangeBrokerRoster(group.original.name, State.OUTDATED, null, true))));
            }
        }

        private void fetch(SimulatedMachine machine, SimulatedMachine source) {
            machine.group.fetchFrom(source.group);
            assertThat(hasRevokedUser(machine, source)
                            && !machine.group.backlog.withheld(false).contains(USER))
                    .as("%s admits a revoked secret", machine)
                    .isFalse();
        }

        private static boolean hasRevokedUser(SimulatedMachine machine, SimulatedMachine source) {
            Map<String, String> user = machine.group.rows.get(USER);
            return user != null
                    && Long.parseLong(user.get("created"))
                            < source.group.catalog.get(USER).stampOf(Entry.DELETED);
        }

        private void exchange(SimulatedMachine machine, SimulatedMachine source) {
            if (machine.isUp && serves(source)) {
                fetch(machine, source);
                machine.group.catchUpWith();
                assertThat(hasRevokedUser(machine, source))
                        .as("%s keeps a revoked secret", machine)
                        .isFalse();
            }
        }

        /** Ends the partitions and the outages of name servers. An undrain takes one round, and a removal travels in two. */
        private void settle() {
            servers.stream().filter(server -> !server.isUp).toList().forEach(server -> setUp(server, true));
            servers.forEach(server -> server.unreachable.clear());
            for (int round = 0; round < 3; round++) {
                pollPeers();
                groups.forEach(group -> register(group, group.original));
                groups.forEach(group -> groups.forEach(other -> exchange(group.original, other.original)));
            }
            List<SimulatedMachine> up = groups.stream()
                    .map(group -> group.original)
                    .filter(machine -> machine.isUp)
                    .toList();
            for (SimulatedMachine machine : up) {
                assertThat(servesEverywhere(machine))
                        .as("%s is in all routes", machine)
                        .isTrue();
                assertThat(machine.group.catalog.digest())
                        .as("the catalog of %s", machine)
                        .isEqualTo(up.get(0).group.catalog.digest());
            }
            for (Group group : groups) {
                String name = group.original.name;
                // The clocks decide which of two events within their difference is the later one.
                if (group.isRemoved && !up.isEmpty() && group.removedAt - group.ranAt > MAX_SKEW_STEPS) {
                    assertThat(servers.stream().anyMatch(server -> server.roster.isIn(name, State.MEMBER)))
                            .as(
                                    "a name server keeps a removed group: %s",
                                    servers.stream()
                                            .map(server -> server.roster.find(name))
                                            .toList())
                            .isFalse();
                }
            }
        }
    }
}
