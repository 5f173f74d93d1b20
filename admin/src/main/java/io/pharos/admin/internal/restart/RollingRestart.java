package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.drain.DrainPlan;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.restart.Permits.Permit;
import io.pharos.admin.internal.restart.RestartStatus.State;
import io.pharos.admin.internal.restart.RestartStatus.Step;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.LiftFence;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.internal.order.LimitSlots.Intent;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Restarts every server of a cluster, one at a time. All progress is on the name servers. Not thread-safe. */
public final class RollingRestart {
    /** The scope of the permit that keeps a second restart from running. */
    static final String SCOPE = "restart";

    private static final Duration LIFETIME = Duration.ofSeconds(30);
    private static final Duration RECENT = Duration.ofHours(6);
    private static final String FENCE_REASON = "restart";

    private final AdminClient client;
    private final Options options;
    private final Consumer<String> progress;
    private final List<String> nameServers;
    private final Permits permits;
    private final Waiter waiter;
    private final String id = UUID.randomUUID().toString();
    private @Nullable Permit permit;
    private @Nullable Unfinished unfinished;
    private RestartStatus status;
    private int restartedCount;

    /** What to do if the last restart is unfinished. */
    public enum Resume {
        /** Resumes it only if it is recent and has a server left to restart. */
        IF_RECENT,
        ALWAYS,
        NEVER
    }

    /**
     * How to restart.
     *
     * @param action restarts one server; null if the operator does that
     * @param timeout for each wait
     * @param force also restarts servers that the cluster cannot do without
     */
    public record Options(@Nullable ServerAction action, Duration timeout, boolean force, Resume resume) {}

    /** What a restart would do. It would refuse to start if there are {@code problems}. */
    public record Plan(List<Step> steps, List<String> problems, List<String> warnings) {}

    /** An earlier restart that has not ended, and whether this one resumes it. */
    public record Unfinished(RestartStatus status, boolean resumed) {}

    /** Reads the cluster, and changes nothing. */
    public RollingRestart(AdminClient client, Options options, Consumer<String> progress) {
        this.client = client;
        this.options = options;
        this.progress = progress;
        ClusterView cluster = ClusterView.read(client);
        nameServers = cluster.nameServers();
        permits = new Permits(client, nameServers);
        waiter = new Waiter(client.poller(), options.timeout(), this::report, this::renewIfDue);
        status = load(cluster);
    }

    private RestartStatus load(ClusterView cluster) {
        RestartStatus last = RestartStatus.read(client, nameServers).orElse(null);
        unfinished = last == null || last.state() == State.DONE ? null : new Unfinished(last, shouldResume(last));
        if (unfinished != null && unfinished.resumed()) {
            return unfinished.status().including(cluster.servers());
        }
        Instant now = Instant.ofEpochMilli(client.clock().wallMillis());
        return new RestartStatus(last == null ? 0 : last.revision(), State.RUNNING, now, List.of(), "")
                .including(cluster.servers());
    }

    /** In doubt, all servers restart: skipping one could leave it on the old version without anybody noticing. */
    private boolean shouldResume(RestartStatus last) {
        return switch (options.resume()) {
            case ALWAYS -> true;
            case NEVER -> false;
            case IF_RECENT ->
                client.clock().wallMillis() - last.started().toEpochMilli() < RECENT.toMillis()
                        && last.steps().stream().anyMatch(step -> !step.done() && !hasRestarted(step));
        };
    }

    private boolean hasRestarted(Step step) {
        return !step.run().isEmpty() && Runs.restarted(step.run(), runOf(step.server()));
    }

    public Optional<Unfinished> unfinished() {
        return Optional.ofNullable(unfinished);
    }

    /** The number of servers that this object has restarted, without those of a resumed restart. */
    public int restartedCount() {
        return restartedCount;
    }

    /**
     * Lifts the fence that an abandoned restart has left on a broker that runs again. Otherwise that broker could not take
     * the sends of the others.
     */
    public void liftAbandonedFence() throws InterruptedException {
        if (unfinished != null && !unfinished.resumed() && permits.live(SCOPE).isEmpty()) {
            for (Step step : unfinished.status().steps()) {
                if (!step.done() && !runOf(step.server()).equals(Runs.DOWN)) {
                    resumeWrites(step.server(), new Waiter(client.poller(), options.timeout(), progress));
                }
            }
        }
    }

    public Plan plan() {
        ClusterView cluster = ClusterView.read(client);
        StopRules rules = new StopRules(client, cluster);
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        ClusterSnapshot all = ClusterSnapshot.read(client, cluster.nameServers(), true);
        for (BrokerGroup group : all.groups()) {
            if (!group.hasRegisteredReplica()
                    && status.steps().stream()
                            .noneMatch(step -> step.server().group().equals(group.name()))) {
                (group.controllers().isEmpty() || all.roster().isRetired(group.name()) ? warnings : problems)
                        .add(group.name() + " would not be restarted: it "
                                + group.sends().reason() + "; " + group.remedyWhenDown());
            }
        }
        for (Step step : status.steps().stream().filter(each -> !each.done()).toList()) {
            Server server = step.server();
            Optional<Refusal> unready = new Readiness(client, cluster).check(server);
            if (unready.isPresent()) {
                warnings.add(unready.get().reason());
            } else if (rules.needsWritesStopped(server)) {
                BrokerClient broker = all.roster().broker(server.group());
                new KeyMoves(client)
                        .preview(broker.topics().keySet(), Limits.plannedLeave(broker.name(), Intent.RESTART));
                DrainPlan drain = DrainPlan.check(broker);
                drain.problems().forEach(problem -> problems.add(server + ": " + problem));
                drain.warnings().forEach(warning -> warnings.add(server + ": " + warning));
                if (broker.runtime().stats().values().containsKey(RuntimeKeys.NAMED_TIMERS)) {
                    warnings.add(server + ": its timer names go to another broker group during its restart, so a timer"
                            + " that is replaced meanwhile arrives too; cancel a timer before you set it again, or add"
                            + " replicas");
                }
            } else {
                rules.check(server)
                        .ifPresent(refusal ->
                                (refusal.permanent() ? problems : warnings).add(server + ": " + refusal.reason()));
            }
        }
        return new Plan(status.steps(), problems, warnings);
    }

    /** Runs to the end, or throws at the first failure. */
    public RestartStatus run() throws InterruptedException {
        new Waiter(client.poller(), LIFETIME.plusSeconds(5), progress)
                .until(() -> renew()
                        ? Optional.empty()
                        : Refusal.forNow("another restart is running, or was interrupted a moment ago"));
        try {
            status = load(ClusterView.read(client));
            runSteps();
            return status;
        } finally {
            if (permit != null) {
                permits.release(permit);
            }
        }
    }

    private void runSteps() throws InterruptedException {
        try {
            for (int index = 0; index < status.steps().size(); index++) {
                if (!status.steps().get(index).done()) {
                    restart(index);
                }
            }
            new MasterMover(client, waiter).spread();
            waiter.until(() -> new KeyMoves(client)
                    .stepToReturn(Set.of())
                    .flatMap(topic -> Refusal.forNow("the keys of topic " + topic + " are returning")));
            new KeyMoves(client).finish();
            save(status.with(State.DONE, "restarted " + status.steps().size() + " servers"));
        } catch (AdminException failure) {
            if (permit != null) {
                saveIfPossible(status.with(State.FAILED, failure.getMessage()));
            }
            throw failure;
        }
    }

    private void restart(int index) throws InterruptedException {
        Step step = status.steps().get(index);
        Server server = step.server();
        report("[" + (index + 1) + "/" + status.steps().size() + "] " + server);
        Stopping stopping = new Stopping(client, nameServers, waiter, server);
        Optional<GrpcReconnects> reconnects = Optional.empty();
        if (!hasRestarted(step)) {
            // One process may hold a name server and a broker, so the other groups must be whole too.
            awaitReady(other -> !other.equals(server));
            if (server.role() == Server.Role.MASTER) {
                moveMasters();
            }
            boolean isFenced = stopWrites(server);
            stopping.acquire(options.force());
            new MasterMover(client, waiter).moveAway(server);
            String current = runOf(server);
            String before = current.equals(Runs.DOWN) && !step.run().isEmpty() ? step.run() : current;
            if (before.equals(Runs.DOWN) && options.action() == null) {
                // Nothing could show that it returns in a new process.
                stopping.release();
                report("start " + server.address() + " if it is down; its restart follows when it is ready");
                waiter.until(() -> runOf(server).equals(Runs.DOWN)
                        ? Refusal.forNow(server.address() + " does not respond")
                        : Optional.empty());
                awaitReady(server::equals);
                restart(index);
                return;
            }
            save(status.with(index, new Step(server, before, false)));
            if (isFenced && server.role() != Server.Role.SLAVE) {
                reconnects = GrpcReconnects.beforeStop(client);
            }
            replaceProcess(stopping, server, before);
            restartedCount++;
        }
        awaitReady(server::equals);
        if (reconnects.isPresent()) {
            reconnects.get().await(waiter);
        }
        resumeWrites(server, waiter);
        stopping.release();
        save(status.with(index, new Step(server, status.steps().get(index).run(), true)));
    }

    private void replaceProcess(Stopping stopping, Server server, String before) throws InterruptedException {
        ServerAction action = options.action();
        if (action != null) {
            stopping.perform(action, server);
        }
        // An unresponsive server, or a name server of Apache RocketMQ, has not identified its run. The command's exit
        // code must do,
        // or else a gap in the name server's responses.
        boolean unidentified = before.equals(Runs.UNKNOWN) || before.equals(Runs.DOWN);
        AtomicBoolean stopped = new AtomicBoolean(unidentified && action != null);
        stopping.until(() -> {
            String now = runOf(server);
            if (stopped.get() ? !now.equals(Runs.DOWN) : Runs.restarted(before, now)) {
                return Optional.empty();
            }
            if (now.equals(Runs.DOWN)) {
                stopped.set(unidentified);
                return Refusal.forNow(server.address() + " does not respond");
            }
            return Refusal.forNow(
                    action == null
                            ? "restart " + server.address() + " now"
                            : server.address() + " still runs in its old process");
        });
    }

    /** A former master relays for up to 35 s before it stops. Moving all masters first lets these periods overlap. */
    private void moveMasters() throws InterruptedException {
        for (Step step : status.steps()) {
            if (!step.done() && step.server().role() == Server.Role.MASTER) {
                new MasterMover(client, waiter).moveAway(step.server());
            }
        }
    }

    private void awaitReady(Predicate<Server> selected) throws InterruptedException {
        waiter.until(() -> {
            Readiness readiness = new Readiness(client, ClusterView.read(client));
            return status.steps().stream()
                    .map(Step::server)
                    .filter(selected)
                    .flatMap(server -> readiness.check(server).stream())
                    .findFirst();
        });
    }

    /** Returns whether the server needs that. An operator's own fence stays as it is. */
    private boolean stopWrites(Server server) throws InterruptedException {
        boolean isNeeded = new StopRules(client, ClusterView.read(client)).needsWritesStopped(server)
                && !runOf(server).equals(Runs.DOWN);
        if (isNeeded) {
            KeyMoves moves = new KeyMoves(client);
            waiter.until(() -> moves.stepToLeave(server.group(), false)
                    .flatMap(topic -> Refusal.forNow("the keys of topic " + topic + " are leaving")));
            List<FenceAdmin.Fence> fences = fencesOn(server);
            for (String address : nameServers) {
                if (fences.stream().noneMatch(fence -> fence.nameServer().equals(address))) {
                    client.call(address, new SetFence(null, server.group(), null, FENCE_REASON, null));
                }
            }
            report("stopped the writes to " + server.group());
            waiter.until(() -> moves.stepToLeave(server.group(), true)
                    .flatMap(topic -> Refusal.forNow("producers may still have the old route of topic " + topic)));
        }
        return isNeeded;
    }

    /** The masters return the keys, so the next group can begin to leave meanwhile. */
    private void resumeWrites(Server server, Waiter retries) throws InterruptedException {
        Runnable askForKeys = () -> {
            var unused = new KeyMoves(client).stepToReturn(Set.of(server.group()));
        };
        retries.until(() -> {
            if (server.role() == Server.Role.NAMESERVER
                    || (server.role() == Server.Role.SLAVE
                            && fencesOn(server).stream().noneMatch(RollingRestart::isOwn))) {
                return Optional.empty();
            }
            // The masters must know before the route changes that a command does it.
            askForKeys.run();
            for (FenceAdmin.Fence fence : fencesOn(server)) {
                if (isOwn(fence)) {
                    client.call(fence.nameServer(), new LiftFence(null, server.group(), null, null));
                }
            }
            askForKeys.run();
            return Optional.empty();
        });
    }

    private static boolean isOwn(FenceAdmin.Fence fence) {
        return fence.reason().equals(FENCE_REASON);
    }

    private List<FenceAdmin.Fence> fencesOn(Server server) {
        Partial<List<FenceAdmin.Fence>> fences = new FenceAdmin(client).list(nameServers);
        fences.requireComplete();
        return fences.value().stream()
                .filter(fence -> fence.isOn(server.group(), null))
                .toList();
    }

    private String runOf(Server server) {
        return Runs.of(client, server.role(), server.address());
    }

    private void report(String text) {
        progress.accept(text);
        saveIfPossible(status.with(State.RUNNING, text));
    }

    private void save(RestartStatus next) {
        status = next;
        status.write(client, nameServers);
    }

    private void saveIfPossible(RestartStatus next) {
        try {
            save(next);
        } catch (AdminException failure) {
            progress.accept("the progress was not stored: " + failure.getMessage());
        }
    }

    private boolean renew() {
        Permit next = permits.acquire(SCOPE, id, Runs.UNKNOWN, LIFETIME, other -> false);
        boolean granted = next.holder().equals(id);
        if (granted) {
            if (permit != null) {
                permits.release(permit);
            }
            permit = next;
        }
        return granted;
    }

    private void renewIfDue() {
        Permit held = permit;
        long left = held == null ? 0 : held.expiresMillis() - client.clock().wallMillis();
        boolean lost;
        try {
            lost = left < LIFETIME.toMillis() * 2 / 3 && !renew() && left <= 0;
        } catch (AdminException noMajority) {
            // Another restart cannot start without a majority either.
            return;
        }
        if (lost) {
            permit = null;
            throw AdminException.rejected("another restart has taken over");
        }
    }
}
