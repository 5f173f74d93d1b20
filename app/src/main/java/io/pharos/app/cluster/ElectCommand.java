package io.pharos.app.cluster;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.ForcedElection;
import io.pharos.admin.internal.cluster.LogSummary;
import io.pharos.app.cli.Table;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos broker elect}. */
@Command(
        name = "elect",
        description = "Moves the master role of a broker group in controller mode to another replica.",
        footer = "The master holds sends during the change and then relays them, so none fails.")
public final class ElectCommand extends ControllerCommand {
    @Option(
            names = "--replica",
            paramLabel = "ID",
            description = "The new master, as 'pharos cluster' lists it. Default: another replica that is in sync.")
    private @Nullable Long replica;

    @Option(
            names = "--force",
            description =
                    "Also elects a replica that is not in sync, by default the one with the best log. Shows what would be lost, and asks for confirmation.")
    private boolean force;

    @Option(names = "--dry-run", description = "With --force: only shows the choice and what would be lost.")
    private boolean dryRun;

    @Override
    protected int run() throws IOException, InterruptedException {
        if (replica != null && replica < 1) {
            throw usage("--replica must be 1 or more; 'pharos cluster' lists the ids");
        }
        if (dryRun && !force) {
            throw usage("--dry-run needs --force; an election without it loses nothing");
        }
        ControllerAdmin admin = new ControllerAdmin(admin());
        List<String> addresses = controllerAddresses(admin);
        ForcedElection preview = force ? admin.preview(addresses, broker, replica) : null;
        if (preview != null) {
            if (!output().isJson()) {
                print(preview);
            } else if (dryRun) {
                output().json(Map.of("preview", preview));
            }
            if (dryRun) {
                return DONE;
            }
            confirm("elect replica " + preview.replica() + " of " + broker + " and lose the messages that it lacks");
        }
        ControllerAdmin.Elected elected =
                admin.elect(addresses, broker, preview == null ? replica : Long.valueOf(preview.replica()), force);

        if (controllers == null && !admin.awaitRoute(elected)) {
            output().notice("the name servers do not list the new master yet; check 'pharos cluster'");
        }
        if (output().isJson()) {
            output().json(
                            preview == null
                                    ? Map.of("elected", elected)
                                    : new TreeMap<>(Map.of("elected", elected, "preview", preview)));
        } else {
            output().line("Replica " + elected.masterId() + " at " + elected.address() + " is the master of " + broker
                    + " in epoch " + elected.epoch() + ".");
        }
        return DONE;
    }

    static Table table(List<ForcedElection.Candidate> candidates) {
        Table table = new Table("REPLICA", "ADDRESS", "RUNNING", "IN-SYNC", "LOG-EPOCH", "LOG-START", "LOG-END");
        for (ForcedElection.Candidate candidate : candidates) {
            LogSummary log = candidate.log();
            table.row(
                    candidate.id(),
                    candidate.address(),
                    log != null,
                    candidate.inSync(),
                    log == null ? null : log.epoch(),
                    log == null ? null : log.start(),
                    log == null ? null : log.end());
        }
        return table;
    }

    private void print(ForcedElection preview) {
        output().table(table(preview.replicas()));
        output().line("");
        output().line("Replica " + preview.replica() + " would become the master of " + broker + ".");
        preview.consequences().forEach(output()::line);
        if (preview.consequences().isEmpty()) {
            output().line("It has everything that the other replicas have.");
        }
    }
}
