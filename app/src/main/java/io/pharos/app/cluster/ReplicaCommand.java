package io.pharos.app.cluster;

import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.restart.ReplicaCommands;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos replica}. */
@Command(
        name = "replica",
        description = "Manages the replicas of broker groups in controller mode.",
        subcommands = {
            ReplicaCommands.Add.class,
            ReplicaCommands.Replace.class,
            ReplicaCommands.Retire.class,
            ReplicaCommand.Remove.class
        })
public final class ReplicaCommand extends CommandGroup {
    @Command(
            name = "remove",
            description = "Makes the controller forget a replica, or a whole group, that is gone for good.",
            footer = "The replica must be down and outside the sync state set. No stored data is deleted.")
    static final class Remove extends ControllerCommand {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ID",
                description = "The replica, as 'pharos cluster' lists it.")
        private @Nullable Long replica;

        @Option(names = "--all", description = "Forgets the whole group, whose replicas must all be down. Asks first.")
        private boolean all;

        @Override
        protected int run() throws IOException {
            if (all == (replica != null)) {
                throw usage("give either the replica's ID or --all");
            }
            ControllerAdmin admin = new ControllerAdmin(admin());
            List<String> addresses = all && controllers == null
                    ? admin.controllersOf(
                            broker, admin.removalOf(members(), broker, null).isUnfinished())
                    : controllerAddresses(admin);
            if (replica == null) {
                ClusterCatalog.risksOfRemoving(members(), broker).forEach(output()::notice);
                confirm("forget " + broker + ", and which of its replicas have all its messages");
                admin.removeGroup(members(), addresses, broker);
                Roster roster = members();
                if (roster.isMember(broker)) {
                    new KeyMoves(admin()).retire(broker);
                    roster.remove(broker);
                }
            } else {
                admin.remove(members(), addresses, broker, replica);
            }
            admin.removalOf(members(), broker, replica).end();
            if (output().isJson()) {
                output().json(Map.of("removed", new Removed(broker, replica)));
            } else {
                output().line("Removed " + (all ? "all replicas" : "replica " + replica) + " of " + broker + ".");
            }
            return DONE;
        }
    }

    /** The JSON output. {@code replica} is null for a whole group. */
    public record Removed(String broker, @Nullable Long replica) {}
}
