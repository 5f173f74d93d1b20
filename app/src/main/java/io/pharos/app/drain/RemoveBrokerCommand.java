package io.pharos.app.drain;

import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos broker remove}. */
@Command(
        name = "remove",
        description = "Takes a broker group that is down off the roster, so that commands go on without it.",
        footer = "No stored data is deleted. To retire a running group, drain it instead.")
public final class RemoveBrokerCommand extends DestructiveCommand {
    @Parameters(paramLabel = "BROKER", description = "The group's name.")
    private String broker = "";

    @Option(names = "--slave", paramLabel = "ID", description = "Removes only this slave, which has a fixed role.")
    private @Nullable Long slave;

    @Override
    protected int run() throws IOException {
        Roster roster = members();
        if (!roster.isKept()) {
            new Partial<>(roster, roster.unreachable()).requireComplete();
            throw AdminException.rejected("these name servers keep no roster, so there is nothing to remove");
        }
        RosterEntry group = roster.find(broker)
                .orElseThrow(() -> AdminException.notFound(
                        "broker", broker, roster.groups().keySet(), "see 'pharos cluster'"));
        Long id = slave;
        if (id != null) {
            removeSlave(roster, group, id);
        } else if (roster.registered().contains(broker)) {
            throw AdminException.rejected(broker + " is running; run 'pharos drain " + broker + "', or stop it first");
        } else if (roster.isMember(broker)) {
            ClusterCatalog.risksOfRemoving(roster, broker).forEach(output()::notice);
            confirm("go on without " + broker + " and the messages that it stores");
            new KeyMoves(admin()).retire(broker);
            if (roster.remove(broker)) {
                output().notice(broker
                        + " lacks a deletion or a change of rights; if it returns, bring it up to date with 'pharos broker add "
                        + broker + "'");
            }
        } else {
            // A server that was down has missed the first removal.
            new KeyMoves(admin()).retire(broker);
            if (!roster.unawareOfRemoval(broker).isEmpty()) {
                roster.set(broker, group.state());
            }
        }
        return output().outcomes(
                        List.of(new Outcome(broker, true, id == null ? "removed" : "slave " + id + " removed")));
    }

    private void removeSlave(Roster roster, RosterEntry group, long id) {
        ResumableChange removal =
                ResumableChange.ofNameServers(admin(), roster.views().keySet(), "slave", broker, Long.toString(id));
        if (id <= 0 || !(group.replicas().containsKey(id) || removal.isUnfinished())) {
            throw AdminException.rejected(broker + " has no slave " + id + "; see 'pharos cluster'");
        }
        if (roster.addressesOf(broker).values().stream().anyMatch(addresses -> addresses.containsKey(id))) {
            throw AdminException.rejected("slave " + id + " of " + broker + " is running; stop it first");
        }
        removal.run(() -> {
            roster.change(new ChangeBrokerRoster(broker, null, id));
            return List.of();
        });
    }
}
