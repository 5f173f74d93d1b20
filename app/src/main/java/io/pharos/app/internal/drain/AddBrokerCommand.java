package io.pharos.app.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.drain.GroupAddition;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.app.internal.cli.DestructiveCommand;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos broker add}. */
@Command(
        name = "add",
        description =
                "Gives a new broker group the cluster's topics, groups, users and quotas, and opens it for sends.",
        footer = "Start the group first. If the command is interrupted, run it again.")
public final class AddBrokerCommand extends DestructiveCommand {
    /** A broker that was refused registers again within 30 s. */
    private static final Duration REGISTRATION = Duration.ofSeconds(60);

    private static final long POLL_MILLIS = 200;

    @Parameters(paramLabel = "BROKER", description = "The new group's name.")
    private String broker = "";

    @Option(names = "--dry-run", description = "Shows what would be created.")
    private boolean dryRun;

    @Option(
            names = "--keep-data",
            description =
                    "Admits a drained or removed group that has missed deletions or changes of rights. Asks first.")
    private boolean keepData;

    @Option(
            names = "--accept-store",
            description = "Accepts that the master has a new or restored store in place of the recorded one.")
    private boolean acceptStore;

    @Override
    protected int run() throws IOException, InterruptedException {
        Roster roster = Roster.read(admin());
        if (roster.find(broker).filter(group -> group.state() == State.OUTDATED).isPresent()) {
            admit(roster);
        }
        boolean hasLostStore = roster.find(broker).map(RosterEntry::lostStore).isPresent();
        if (hasLostStore && acceptStore && !dryRun) {
            roster.set(broker, State.MEMBER);
            output().notice("accepted the new store of " + broker);
        } else if (hasLostStore && !acceptStore) {
            output().notice("warning: " + broker + " has another store than before; see 'pharos doctor'");
        }
        BrokerClient target = Survey.one(admin(), broker);
        if (acceptStore
                && roster.groups().values().stream()
                        .noneMatch(other -> !other.name().equals(broker)
                                && other.state() == State.MEMBER
                                && other.cluster().equals(target.ref().cluster()))) {
            return output().outcomes(List.of(new Outcome(broker, true, "there is no other broker group to copy from")));
        }
        GroupAddition plan = GroupAddition.plan(target);
        if (new TopicRoutes(admin()).isWriteStopped(target)) {
            output().notice("warning: " + broker
                    + " is read-only or fenced, and gets no messages; after a drain, run 'pharos undrain " + broker
                    + "'");
        }
        if (!plan.partialTopics().isEmpty()) {
            output().notice("left out, because only some broker groups have them: "
                    + CopyMetadataCommand.names(plan.partialTopics())
                    + "; add one with 'pharos topic create TOPIC --broker "
                    + broker + "'");
        }
        if (!plan.orderedTopics().isEmpty()) {
            output().notice("warning: keys of these ordered topics move to other queues, so newer messages can overtake"
                    + " older ones; pause their producers until the groups have caught up: "
                    + CopyMetadataCommand.names(plan.orderedTopics()));
            if (!dryRun) {
                confirm("move keys of ordered topics to " + broker);
            }
        }
        return output().report(
                        "copied",
                        plan.run(dryRun),
                        copied -> CopyMetadataCommand.print(output(), copied, broker, dryRun));
    }

    private void admit(Roster roster) throws IOException, InterruptedException {
        if (!keepData || dryRun) {
            throw AdminException.rejected(
                    broker + " has missed a deletion or a change of rights since it was drained or"
                            + " removed; start it with an empty directory, or accept its old data with --keep-data");
        }
        confirm("admit " + broker + ", whose deleted topics, purged messages and revoked rights then return");
        roster.set(broker, State.MEMBER);
        long start = admin().clock().monotonicNanos();
        while (!Roster.read(admin()).registered().contains(broker)) {
            if (admin().clock().monotonicNanos() - start > REGISTRATION.toNanos()) {
                throw AdminException.rejected(
                        broker + " is admitted, but has not registered; start it, and run this command again");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
