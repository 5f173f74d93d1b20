package io.pharos.app.drain;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.catchup.Copied;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.Output;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** A command that previews or applies a {@link CatchUp}. */
abstract class CatchUpCommand extends DestructiveCommand {
    private static final int MAX_NAMES = 20;

    @Option(names = "--dry-run", description = "Shows what would be created, changed and deleted.")
    boolean dryRun;

    /** Returns the exit code. */
    final int catchUp(CatchUp plan, String broker) throws IOException {
        confirmSteps(plan.unconfirmed(), broker);
        return output().report(
                        "copied",
                        dryRun ? new Partial<>(plan.preview(), List.of()) : plan.runInOrder(),
                        copied -> print(output(), copied, broker));
    }

    final void confirmSteps(List<String> steps, String broker) throws IOException {
        if (!dryRun && !steps.isEmpty()) {
            confirm(names(steps) + " on " + broker);
        }
    }

    private void print(Output output, Copied copied, String to) {
        copied.changes().forEach(change -> output.line((dryRun ? "To do on " : "Done on ") + to + ": " + change));
        String action = dryRun ? " to create on " : " created on ";
        output.line("Topics" + action + to + ": " + names(copied.topics()));
        output.line("Groups" + action + to + ": " + names(copied.groups()));
        if (!copied.users().isEmpty()) {
            output.line("Users" + action + to + ": " + names(copied.users()));
        }
        if (!copied.differingUsers().isEmpty()) {
            output.line("Users that keep their own secrets and rights there: " + names(copied.differingUsers()));
        }
        if (!copied.quotas().isEmpty()) {
            output.line("Quotas" + action + to + ": " + names(copied.quotas()));
        }
        if (!copied.retentionNotCopied().isEmpty()) {
            output.line("Topics whose reserve.time is left out, because it expires nothing at the source and would on "
                    + to + ": " + names(copied.retentionNotCopied()));
        }
        if (!copied.differingTopics().isEmpty()) {
            output.line("Topics that keep their own settings there: " + names(copied.differingTopics()));
        }
    }

    static String names(List<String> names) {
        return names.isEmpty() ? "none" : Examples.of(names, MAX_NAMES);
    }
}
