package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Poller;
import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.migration.MigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Switches a broker group from its Apache RocketMQ master to its Pharos slave. All state is on the two brokers, so a
 * new instance on any host finishes or undoes an interrupted migration. Not thread-safe.
 *
 * <p>The steps are: pause the master, wait for its last work, retire it, promote the slave, copy users and request
 * modes, and register the new master. Until the promotion, the old master has everything.
 */
public final class Migration {
    /** A send that was admitted before the pause is stored within this time, or has timed out at a default producer. */
    private static final Duration SETTLE = Duration.ofSeconds(3);

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_NAMES = 20;

    private final AdminClient client;
    private final RegisteredReplicas members;
    private final Duration popTimeout;
    private final boolean force;
    private final List<String> warnings = new ArrayList<>();

    /**
     * The end of a migration.
     *
     * @param from null if the Apache RocketMQ broker is no longer registered
     * @param switched false if an earlier run had finished it
     */
    public record Result(String broker, @Nullable String from, String to, boolean switched, List<String> warnings) {}

    /**
     * Finds the group's members.
     *
     * @param popTimeout how long the switch waits for the acknowledgements of pop messages
     * @param force whether losses are accepted
     */
    public Migration(AdminClient client, String broker, Duration popTimeout, boolean force) {
        this.client = client;
        this.popTimeout = popTimeout;
        this.force = force;
        members = RegisteredReplicas.find(client, broker);
    }

    /** Changes nothing. */
    public MigrationPlan plan() {
        return new MigrationCheck(members, popTimeout).run();
    }

    /** Carries out this instance's plan. An exception says in which state it leaves the group. */
    public Result run(MigrationPlan plan, Consumer<String> progress) {
        plan.requireAllowed(force);
        PharosReplica pharos = new PharosReplica(members.pharos().stream()
                .filter(broker -> broker.ref().address().equals(plan.to()))
                .findFirst()
                .orElseThrow());
        if (!plan.finished()) {
            boolean promoted = pharos.status().hasTakenOver();
            if (!promoted) {
                pause(members.masters().get(0), pharos, progress);
            }
            finish(pharos, promoted, progress);
        }
        awaitRoutes(pharos);
        return new Result(members.name(), plan.from(), pharos.address(), !plan.finished(), warnings);
    }

    private void pause(BrokerClient apache, PharosReplica pharos, Consumer<String> progress) {
        try {
            apache.updateConfig(RegisteredReplicas.fence(apache).pause());
            if (!RegisteredReplicas.fence(apache).isSet()) {
                throw AdminException.rejected("the Apache RocketMQ master ignored the update that pauses it");
            }
            progress.accept("Paused sends and reads at " + apache.ref().address() + ".");
            awaitLastSends(apache);
            requireFinishedPops(pharos);
        } catch (AdminException failure) {
            throw new AdminException(failure.kind(), failure.getMessage() + ". " + undo(apache));
        }
    }

    private String undo(BrokerClient apache) {
        try {
            return new MigrationAbort(members, false).lift(apache)
                    ? "The migration was undone, and Apache RocketMQ is the master"
                    : "Nothing was changed";
        } catch (AdminException failure) {
            return "The group may still be paused, because undoing failed too: " + failure.getMessage();
        }
    }

    private void awaitLastSends(BrokerClient apache) {
        if (!client.poller().until(STEP_TIMEOUT, () -> settle(apache))) {
            throw AdminException.rejected("the Apache RocketMQ master is still writing; check its disk");
        }
    }

    /**
     * Lets the master run for {@link #SETTLE}, and returns whether no append is stalled then. It counts responses and
     * not time, so a frozen master does not settle. The runtime statistics are too costly for that: they sum the timer
     * wheel.
     */
    private boolean settle(BrokerClient apache) {
        for (long left = SETTLE.dividedBy(Poller.INTERVAL); left > 0; left--) {
            apache.call(new GetMaxOffset(ResourceNames.SELF_TEST_TOPIC, 0, true));
            apache.client().poller().pause(Poller.INTERVAL);
        }
        return apache.runtime().stats().number("pageCacheLockTimeMills") < Poller.INTERVAL.toMillis();
    }

    private void requireFinishedPops(PharosReplica pharos) {
        var unused = pharos.await(STEP_TIMEOUT, it -> it.stage() == Stage.READY || it.hasTakenOver());
        MigrationStatus status = pharos.await(
                popTimeout, it -> it.stage() != Stage.CATCHING_UP && it.pops().isEmpty());
        if (status.stage() != Stage.READY && !status.hasTakenOver()) {
            throw AdminException.rejected("the Pharos slave is not ready: " + status.detail());
        }
        if (!status.pops().isEmpty()) {
            String pops = Examples.of(MigrationCheck.describe(status.pops().stream()), MAX_NAMES);
            if (!force) {
                throw AdminException.rejected("pop messages were not acknowledged in time: " + pops
                        + "; stop their consumers first, or raise --pop-timeout");
            }
            warnings.add("these pop messages will not be redelivered: " + pops);
        }
    }

    private void finish(PharosReplica pharos, boolean promoted, Consumer<String> progress) {
        try {
            members.masters().forEach(Migration::retire);
            if (!promoted) {
                pharos.takeOver(false);
                progress.accept("Copied the rest to " + pharos.address() + ".");
            }
            members.masters().forEach(apache -> copyAccessAndModes(apache, pharos.broker(), progress));
            // The log has the messages of deleted topics, but not the deletions. A new topic must not inherit them.
            pharos.broker().call(new CleanUp(CleanUp.What.UNUSED_TOPICS));
            pharos.takeOver(true);
        } catch (AdminException failure) {
            throw new AdminException(
                    failure.kind(),
                    failure.getMessage() + ". " + members.name()
                            + " may serve no client until you run this command again, or undo it with --abort");
        }
    }

    private static void retire(BrokerClient apache) {
        ApacheFence fence = RegisteredReplicas.fence(apache);
        if (!fence.isSet()) {
            throw AdminException.rejected("an abort or a restart has ended the pause of the Apache RocketMQ master");
        }
        apache.updateConfig(fence.retire());
    }

    /** Only a master accepts them. The new one is not registered yet, so no client misses them. */
    private void copyAccessAndModes(BrokerClient apache, BrokerClient pharos, Consumer<String> progress) {
        int copied = copyUsers(BrokerUsers.of(apache).export(), BrokerUsers.of(pharos));
        if (copied > 0) {
            progress.accept("Copied users with their rights: " + copied + ".");
        }
        List<SetRequestMode> modes = client.find(
                        apache.ref().address(),
                        new GetAllRequestModes(),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        GetAllRequestModes::decodeTable)
                .orElse(List.of());
        // Apache RocketMQ keeps the modes of deleted topics and groups.
        modes.forEach(
                mode -> pharos.call(mode, ResponseCode.TOPIC_NOT_EXIST, ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST));
    }

    /** The Pharos broker's files have created some users as they were at first, so the master's replace them. */
    private int copyUsers(List<UserDetails> users, BrokerUsers target) {
        Map<BrokerUsers.Added, List<String>> added = AccessAdmin.addAll(target, users, false);
        Set<String> different = Set.copyOf(added.getOrDefault(BrokerUsers.Added.DIFFERENT, List.of()));
        int copied = added.getOrDefault(BrokerUsers.Added.CREATED, List.of()).size();
        for (UserDetails user : users) {
            try {
                if (different.contains(user.name())) {
                    target.replace(user);
                    copied++;
                }
            } catch (AdminException refused) {
                if (!refused.hasCode(ResponseCode.NO_PERMISSION)) {
                    throw refused;
                }
                warnings.add("user " + user.name() + " has another secret or other rights on the Pharos broker: "
                        + refused.getMessage());
            }
        }
        return copied;
    }

    private void awaitRoutes(PharosReplica pharos) {
        List<String> behind = behind(
                Roster.await(
                        client, STEP_TIMEOUT, roster -> behind(roster, pharos).isEmpty()),
                pharos);
        if (!behind.isEmpty()) {
            throw AdminException.rejected(
                    pharos.address() + " is the master, but these name servers do not route to it: "
                            + String.join(", ", behind) + "; stop the Apache RocketMQ broker, and run 'pharos doctor'");
        }
    }

    /** Returns the group to its Apache RocketMQ master; false if no migration had begun. */
    public boolean abort() {
        return new MigrationAbort(members, force).run();
    }

    /** The name servers that list another master. */
    private List<String> behind(Roster roster, PharosReplica pharos) {
        return roster.addressesOf(members.name()).entrySet().stream()
                .filter(view -> !pharos.address().equals(view.getValue().get(0L)))
                .map(Map.Entry::getKey)
                .toList();
    }
}
