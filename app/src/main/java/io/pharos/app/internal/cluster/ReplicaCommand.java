package io.pharos.app.internal.cluster;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.app.internal.cli.CommandGroup;
import io.pharos.app.internal.restart.ReplicaCommands;
import java.util.Map;
import picocli.CommandLine.Command;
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
            description = "Makes the controller forget a replica that is gone for good.",
            footer = "The replica must be down and outside the sync state set. No stored data is deleted.")
    static final class Remove extends ControllerCommand {
        @Parameters(index = "1", paramLabel = "ID", description = "The replica, as 'pharos cluster' lists it.")
        private long replica;

        @Override
        protected int run() {
            ControllerAdmin admin = new ControllerAdmin(admin());
            admin.remove(controllerAddresses(admin), broker, replica);
            if (output().isJson()) {
                output().json(Map.of("removed", new Removed(broker, replica)));
            } else {
                output().line("Removed replica " + replica + " of " + broker + ".");
            }
            return DONE;
        }
    }

    /** The JSON output. */
    public record Removed(String broker, long replica) {}
}
