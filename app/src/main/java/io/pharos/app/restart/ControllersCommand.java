package io.pharos.app.restart;

import io.pharos.admin.internal.restart.ControllerChanges;
import io.pharos.admin.internal.restart.Waiter;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.CommandGroup;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pharos controller}. */
@Command(
        name = "controller",
        description = "Adds, replaces and removes controllers while the others run.",
        subcommands = {ControllersCommand.Add.class, ControllersCommand.Replace.class, ControllersCommand.Remove.class})
public final class ControllersCommand extends CommandGroup {
    private static final String NEW_ID = "The new controller's controllerDLegerSelfId.";
    private static final String NEW_ADDRESS = "Its HOST:PORT, as in its own controllerDLegerPeers.";

    abstract static class Change extends MembershipCommand {
        abstract void apply(ControllerChanges changes) throws InterruptedException;

        @Override
        protected final int run() throws InterruptedException {
            Waiter waiter = waiter();
            ControllerChanges changes = new ControllerChanges(admin(), waiter);
            apply(changes);
            return done(
                    "controllerDLegerPeers",
                    changes.awaitMembers().entrySet().stream()
                            .map(peer -> peer.getKey() + "-" + peer.getValue())
                            .collect(Collectors.joining(";")));
        }

        static void requireKnown(ControllerChanges changes, String id) throws InterruptedException {
            Set<String> ids = changes.awaitMembers().keySet();
            if (!ids.contains(id)) {
                throw AdminException.notFound("controller", id, List.of(), "the controllers are " + ids);
            }
        }
    }

    @Command(name = "add", description = "Adds a controller, and waits until it votes.")
    static final class Add extends Change {
        @Parameters(index = "0", paramLabel = "ID", description = NEW_ID)
        private String id = "";

        @Parameters(index = "1", paramLabel = "ADDRESS", description = NEW_ADDRESS)
        private String address = "";

        @Override
        void apply(ControllerChanges changes) throws InterruptedException {
            changes.add(id, address);
        }
    }

    @Command(name = "replace", description = "Adds a controller, and then removes another one.")
    static final class Replace extends Change {
        @Parameters(index = "0", paramLabel = "OLD_ID", description = "The controller to remove.")
        private String old = "";

        @Parameters(index = "1", paramLabel = "ID", description = NEW_ID)
        private String id = "";

        @Parameters(index = "2", paramLabel = "ADDRESS", description = NEW_ADDRESS)
        private String address = "";

        @Override
        void apply(ControllerChanges changes) throws InterruptedException {
            if (old.equals(id)) {
                throw usage("give the new controller another id, or run 'remove' and then 'add'");
            }
            if (!address.equals(changes.awaitMembers().get(id))) {
                requireKnown(changes, old);
            }
            changes.add(id, address);
            changes.remove(old);
        }
    }

    @Command(name = "remove", description = "Removes a controller, whether it runs or not.")
    static final class Remove extends Change {
        @Parameters(paramLabel = "ID", description = "Its id in controllerDLegerPeers.")
        private String id = "";

        @Override
        void apply(ControllerChanges changes) throws InterruptedException {
            requireKnown(changes, id);
            changes.remove(id);
        }
    }
}
