package io.pharos.app.message;

import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.message.DeadLetterResend;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.LetterFilter;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.RepairCommand;
import io.pharos.app.cli.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos dlq}. */
@Command(
        name = "dlq",
        description = "Lists, exports, resends and drops dead letters.",
        subcommands = {DlqCommand.ListAll.class, DlqCommand.Export.class, DlqCommand.Resend.class, DlqCommand.Drop.class
        })
public final class DlqCommand extends CommandGroup {
    private static final String CONDITIONS = "--from, --to, --topic, --tag, --key and --cause";

    @Command(
            name = "list",
            description = "Counts the dead letters of all groups, or lists the pending ones of a group.")
    static final class ListAll extends ClientCommand {
        @Parameters(arity = "0..1", paramLabel = "GROUP", description = "The consumer group.")
        private @Nullable String group;

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of messages. Default: 32.")
        private int limit = 32;

        @Option(
                names = "--by-cause",
                description = "Counts the group's pending letters by the beginning of their cause.")
        private boolean byCause;

        @Mixin
        private LetterOptions letters = new LetterOptions();

        @Override
        protected int run() {
            DeadLetters deadLetters = new DeadLetters(admin());
            if (group != null && byCause) {
                return output().report("causes", deadLetters.countByCause(group, letters.read(output())), counts -> {
                    Table table = new Table("PENDING", "NEWEST", "CAUSE");
                    counts.forEach(count -> table.row(count.pending(), count.newest(), count.cause()));
                    output().table(table);
                });
            }
            if (group != null) {
                return output().report(
                                "messages",
                                deadLetters.list(group, letters.read(output()), limit),
                                messages -> MessageText.letterTable(output(), messages, limit));
            }
            if (byCause || !letters.get().isAll()) {
                throw usage("give the GROUP whose dead letters to select");
            }
            return output().report("groups", deadLetters.counts(), counts -> {
                Table table = new Table("GROUP", "BROKER", "PENDING", "STORED");
                counts.forEach(count -> table.row(count.group(), count.broker(), count.pending(), count.stored()));
                output().table(table);
            });
        }
    }

    @Command(name = "export", description = "Prints a group's pending dead letters whole, each as one line of JSON.")
    static final class Export extends ClientCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        private String group = "";

        @Mixin
        private LetterOptions letters = new LetterOptions();

        @Override
        protected int run() {
            List<Outcome> failures = new DeadLetters(admin()).export(group, letters.read(output()), letter -> {
                output().json(letter);
                if (commandLine().getOut().checkError()) {
                    throw AdminException.rejected("the export is incomplete, because its output cannot be written");
                }
            });
            return output().missing(failures);
        }
    }

    @Command(
            name = "drop",
            aliases = "delete",
            description = "Previews and then drops chosen dead letters, which can no longer be resent.")
    static final class Drop extends RepairCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        private String group = "";

        @Option(names = "--id", split = ",", paramLabel = "ID", description = "A pending dead letter. Repeatable.")
        private List<String> ids = new ArrayList<>();

        @Mixin
        private LetterOptions letters = new LetterOptions();

        @Override
        protected int run() throws IOException {
            if (ids.isEmpty() == letters.get().isAll()) {
                throw usage("give either --id, or any of " + CONDITIONS);
            }
            DeadLetterDrop drop = ids.isEmpty()
                    ? new DeadLetterDrop(admin(), group, letters.read(output()))
                    : new DeadLetterDrop(admin(), group, ids);
            return repair(
                    drop,
                    "These letters can no longer be listed or resent.",
                    "drop " + drop.messages() + " dead letters of group " + group);
        }
    }

    @Command(name = "resend", description = "Redelivers a group's pending dead letters to that group only.")
    static final class Resend extends RepairCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        private String group = "";

        @Option(
                names = "--id",
                paramLabel = "ID",
                description = "Resends only this message, or several: A,B. Repeatable.")
        private List<String> ids = new ArrayList<>();

        @Option(
                names = "--all-groups",
                description =
                        "For a lite group: resends although the other groups of its parent receive the messages too.")
        private boolean allGroups;

        @Option(names = "--rate", paramLabel = "N", description = "At most this many letters per second.")
        private int rate = DeadLetterResend.UNLIMITED;

        @Mixin
        private LetterOptions letters = new LetterOptions();

        @Override
        protected int run() throws IOException {
            DeadLetterResend resend = new DeadLetterResend(admin(), group, allGroups);
            LetterFilter filter = letters.read(output());
            if (commandLine().getParseResult().hasMatchedOption("--id")) {
                if (!filter.isAll() || isDryRun()) {
                    throw usage("--id cannot be combined with --dry-run, " + CONDITIONS);
                }
                new DeadLetters(admin()).requireGroup(group);
                confirm("resend dead letter " + String.join(", ", ids) + " to group " + group);
                return output().outcomes(resend.each(ids));
            }
            Repair plan = resend.plan(filter, rate);
            if (!filter.isAll() || isDryRun()) {
                return repair(plan, "The group receives these letters again.", "resend them to group " + group);
            }
            confirm("resend all pending dead letters to group " + group);
            return output().outcomes(plan.apply());
        }
    }
}
