package io.pharos.app.internal.message;

import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.app.internal.cli.ClientCommand;
import io.pharos.app.internal.cli.CommandGroup;
import io.pharos.app.internal.cli.DestructiveCommand;
import io.pharos.app.internal.cli.RepairCommand;
import io.pharos.app.internal.cli.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos dlq}. */
@Command(
        name = "dlq",
        description = "Lists, resends and drops dead letters.",
        subcommands = {DlqCommand.ListAll.class, DlqCommand.Resend.class, DlqCommand.Drop.class})
public final class DlqCommand extends CommandGroup {
    @Command(
            name = "list",
            description = "Counts the dead letters of all groups, or lists the pending ones of a group.")
    static final class ListAll extends ClientCommand {
        @Parameters(arity = "0..1", paramLabel = "GROUP", description = "The consumer group.")
        private @Nullable String group;

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of messages. Default: 32.")
        private int limit = 32;

        @Override
        protected int run() {
            DeadLetters deadLetters = new DeadLetters(admin());
            if (group != null) {
                return output().report(
                                "messages",
                                deadLetters.list(group, limit),
                                messages -> MessageText.table(output(), messages, limit));
            }
            return output().report("groups", deadLetters.counts(), counts -> {
                Table table = new Table("GROUP", "BROKER", "PENDING", "STORED");
                counts.forEach(count -> table.row(count.group(), count.broker(), count.pending(), count.stored()));
                output().table(table);
            });
        }
    }

    @Command(name = "drop", description = "Previews and then drops chosen dead letters, which can no longer be resent.")
    static final class Drop extends RepairCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        private String group = "";

        @Option(
                names = "--id",
                required = true,
                split = ",",
                paramLabel = "ID",
                description = "A pending dead letter. Repeatable.")
        private List<String> ids = new ArrayList<>();

        @Override
        protected int run() throws IOException {
            DeadLetterDrop drop = new DeadLetterDrop(admin(), group, ids);
            return repair(
                    drop,
                    "These letters can no longer be listed or resent.",
                    "drop " + drop.messages() + " dead letters of group " + group);
        }
    }

    @Command(name = "resend", description = "Redelivers a group's pending dead letters to that group only.")
    static final class Resend extends DestructiveCommand {
        @Parameters(paramLabel = "GROUP", description = "The consumer group.")
        private String group = "";

        @Option(names = "--id", paramLabel = "ID", description = "Resends only this message, which stays pending.")
        private @Nullable String id;

        @Option(
                names = "--all-groups",
                description =
                        "For a lite group: resends although the other groups of its parent receive the messages too.")
        private boolean allGroups;

        @Override
        protected int run() throws IOException {
            DeadLetters deadLetters = new DeadLetters(admin(), allGroups);
            deadLetters.requireGroup(group);
            confirm("resend " + (id == null ? "all pending dead letters" : "dead letter " + id) + " to group " + group);
            return output().outcomes(
                            id == null ? deadLetters.resendAll(group) : List.of(deadLetters.resend(group, id)));
        }
    }
}
