package io.pharos.app.message;

import io.pharos.admin.internal.message.TransactionAdmin;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos transaction}. */
@Command(
        name = "transaction",
        description = "Lists, commits and rolls back open transactions.",
        subcommands = {
            TransactionCommand.ListAll.class,
            TransactionCommand.Commit.class,
            TransactionCommand.Rollback.class
        })
public final class TransactionCommand extends CommandGroup {
    @Command(name = "list", description = "Lists the oldest open transactions.")
    static final class ListAll extends ClientCommand {
        @Option(names = "--topic", paramLabel = "TOPIC", description = "Only those of this topic.")
        private @Nullable String topic;

        @Option(names = "--group", paramLabel = "GROUP", description = "Only those of this producer group.")
        private @Nullable String group;

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of transactions. Default: 100.")
        private int limit = 100;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().report(
                            "transactions",
                            new TransactionAdmin(admin()).list(scope.get(), topic, group, limit),
                            all -> {
                                Table table = new Table("ID", "BROKER", "TOPIC", "PRODUCER GROUP", "STORED", "CHECKS");
                                all.forEach(open -> table.row(
                                        open.id(),
                                        open.broker(),
                                        open.topic(),
                                        open.producerGroup(),
                                        open.storeTime(),
                                        open.checks()));
                                output().table(table);
                                if (all.size() == limit) {
                                    output().notice("there may be more; raise --limit");
                                }
                            });
        }
    }

    abstract static class Resolve extends DestructiveCommand {
        @Parameters(paramLabel = "ID", description = "The transaction's message id.")
        private String id = "";

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        final int resolve(boolean commit) throws IOException {
            confirm((commit ? "commit" : "roll back") + " transaction " + id);
            return output().outcomes(new TransactionAdmin(admin()).resolve(scope.get(), id, commit));
        }
    }

    @Command(name = "commit", description = "Delivers the message of an open transaction.")
    static final class Commit extends Resolve {
        @Override
        protected int run() throws IOException {
            return resolve(true);
        }
    }

    @Command(name = "rollback", description = "Drops the message of an open transaction.")
    static final class Rollback extends Resolve {
        @Override
        protected int run() throws IOException {
            return resolve(false);
        }
    }
}
