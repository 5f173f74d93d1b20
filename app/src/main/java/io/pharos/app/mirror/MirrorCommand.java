package io.pharos.app.mirror;

import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.Output;
import io.pharos.protocol.internal.mirror.RemoveStandby;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pharos mirror}. */
@Command(
        name = "mirror",
        description = "Shows and changes the active region of broker groups with standbys in a second region.",
        subcommands = {
            StatusCommand.class,
            RegionCommands.Switch.class,
            RegionCommands.Promote.class,
            RecoverCommand.class,
            MirrorCommand.Remove.class
        })
public final class MirrorCommand extends CommandGroup {
    /** The mirrored groups, or the one with a name. Throws if there is none. The failures are the groups that were missed. */
    static Partial<List<Mirror>> find(AdminClient client, @Nullable String broker, Output output) {
        Partial<List<Mirror>> all = MirrorSearch.everywhere(client, broker);
        warn(all, output);
        return all.map(groups -> select(groups, broker)).ignoring(client.nameServers());
    }

    static void warn(Partial<List<Mirror>> found, Output output) {
        found.failures().forEach(failure -> output.notice("warning: " + failure.detail()));
    }

    static List<Mirror> select(List<Mirror> all, @Nullable String broker) {
        if (all.isEmpty()) {
            throw AdminException.rejected(
                    "no broker with mirrorRegion was found; give the name servers of both regions with"
                            + " -n, and run the command from an address in their operatorAllow");
        }
        List<Mirror> selected = all.stream()
                .filter(mirror -> broker == null || mirror.name().equals(broker))
                .toList();
        if (broker != null && selected.isEmpty()) {
            throw AdminException.notFound(
                    "mirrored broker", broker, all.stream().map(Mirror::name).toList(), "see 'pharos mirror status'");
        }
        return selected;
    }

    @Command(
            name = "remove",
            description = "Makes a group forget a standby that is gone for good.",
            footer = "Retention and feature levels then no longer wait for it. No stored data is deleted.")
    static final class Remove extends ClientCommand {
        @Parameters(index = "0", paramLabel = "BROKER", description = "The group's brokerName.")
        private String broker = "";

        @Parameters(
                index = "1",
                paramLabel = "ADDRESS",
                description = "The standby, as 'pharos mirror status' lists it.")
        private String address = "";

        @Override
        protected int run() {
            ChangeExecutor.require(ChangePlan.onServers(
                    admin(),
                    List.of(broker),
                    name -> Step.call(members().broker(name), new RemoveStandby(address), "removed")));
            if (output().isJson()) {
                output().json(new TreeMap<>(Map.of("broker", broker, "removed", address)));
            } else {
                output().line("Removed the standby " + address + " of " + broker + ".");
            }
            return DONE;
        }
    }
}
