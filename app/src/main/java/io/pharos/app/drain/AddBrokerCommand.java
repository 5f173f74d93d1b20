package io.pharos.app.drain;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.catchup.Readmission;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos broker add}. */
@Command(
        name = "add",
        description = "Gives a new or returning broker group the cluster's topics, groups, users, quotas and settings.",
        footer = "Start the group first. If the command is interrupted, run it again.")
public final class AddBrokerCommand extends CatchUpCommand {

    @Parameters(paramLabel = "BROKER", description = "The group's name.")
    private String broker = "";

    @Option(
            names = "--keep-data",
            description =
                    "Admits a drained or removed group without repeating the deletions and purges of its absence. Asks first.")
    private boolean keepData;

    @Option(
            names = "--accept-store",
            description = "Accepts that the master has a new or restored store in place of the recorded one.")
    private boolean acceptStore;

    @Override
    protected int run() throws IOException {
        Roster roster = members();
        Set<CatchUp.Flag> flags = EnumSet.of(CatchUp.Flag.ADD_ALL, CatchUp.Flag.EQUAL_USERS);
        if (keepData) {
            // Also in the second run, for a group that was admitted before it started.
            flags.add(CatchUp.Flag.KEEP_DATA);
            if (!dryRun && roster.isOutdated(broker)) {
                confirm("admit " + broker + ", whose deleted topics and purged messages then return");
                // The operator may admit the group before it starts.
                roster = Readmission.find(roster, broker).isEmpty() ? Readmission.admit(roster, broker, true) : roster;
            }
        }
        if (roster.find(broker).map(RosterEntry::lostStore).isPresent()) {
            if (acceptStore) {
                flags.add(CatchUp.Flag.ACCEPT_STORE);
            } else {
                output().notice("warning: " + broker + " has another store than before; see 'pharos doctor'");
            }
        }
        BrokerClient target = Readmission.target(roster, broker);
        CatchUp plan = CatchUp.of(roster, target, flags);
        if (!plan.hasSources()) {
            if (!acceptStore && !keepData) {
                throw AdminException.rejected("cluster " + target.ref().cluster()
                        + " has no other broker group, so there is nothing to copy");
            }
            if (!dryRun) {
                plan.run().requireComplete();
            }
            return output().outcomes(List.of(new Outcome(broker, true, "there is no other broker group to copy from")));
        }
        warn(plan);
        int code = catchUp(plan, broker);
        if (code == DONE && !dryRun && flags.contains(CatchUp.Flag.ACCEPT_STORE)) {
            output().notice("accepted the new store of " + broker);
        }
        if (new TopicRoutes(admin()).isWriteStopped(target)) {
            output().notice("warning: " + broker
                    + " is read-only or fenced, and gets no messages; after a drain, run 'pharos undrain " + broker
                    + "'");
        }
        return code;
    }

    private void warn(CatchUp plan) throws IOException {
        if (!plan.partialTopics().isEmpty()) {
            output().notice("left out, because only some broker groups have them: " + names(plan.partialTopics())
                    + "; add one with 'pharos topic create TOPIC --broker " + broker + "'");
        }
        if (!plan.disputedSettings().isEmpty()) {
            output().notice("left out, because the other broker groups disagree on them: "
                    + names(plan.disputedSettings()) + "; choose a value with 'pharos config set'");
        }
        KeyMoves moves = new KeyMoves(admin());
        moves.preview(plan.preview().topics(), Limits.of(Set.of(broker), Limits.UNLIMITED));
        List<String> unordered = moves.uncovered(plan.orderedTopics(), Set.of(broker));
        if (!unordered.isEmpty()) {
            output().notice("warning: keys of these ordered topics move to other queues, so newer messages can overtake"
                    + " older ones: " + names(unordered) + "; " + KeyMoves.LIMITS);
            if (!dryRun) {
                confirm("move keys of ordered topics to " + broker);
            }
        }
    }
}
