package io.pharos.app.internal.drain;

import io.pharos.admin.internal.drain.MetadataCopy;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.app.internal.cli.ClientCommand;
import io.pharos.app.internal.cli.Output;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos broker copy-metadata}. */
@Command(
        name = "copy-metadata",
        description = "Creates the topics and groups of one broker on another. Copies no messages.")
public final class CopyMetadataCommand extends ClientCommand {
    private static final int MAX_NAMES = 20;

    @Parameters(index = "0", paramLabel = "FROM", description = "The source broker's name or address.")
    private String from = "";

    @Parameters(index = "1", paramLabel = "TO", description = "The target broker's name or address.")
    private String to = "";

    @Option(names = "--dry-run", description = "Shows what would be created.")
    private boolean dryRun;

    @Override
    protected int run() {
        return output().report(
                        "copied",
                        MetadataCopy.copy(members().broker(from), members().broker(to), dryRun),
                        copied -> print(output(), copied, to, dryRun));
    }

    static void print(Output output, MetadataCopy.Copied copied, String to, boolean dryRun) {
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
