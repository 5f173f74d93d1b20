package io.pharos.app.topic;

import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.topic.LiteTopicAdmin;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.app.cli.Times;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.ResetLiteOffset;
import java.io.IOException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The verbs of {@code pharos lite}. */
@Command(
        name = "lite",
        description = "Lists lite topics and resets their offsets.",
        subcommands = {LiteCommand.ListAll.class, LiteCommand.Reset.class})
public final class LiteCommand extends CommandGroup {
    @Command(
            name = "list",
            description = "Lists a parent's groups, and its lite topics with the most unconsumed messages.")
    static final class ListAll extends ClientCommand {
        @Parameters(paramLabel = "TOPIC", description = "The parent topic.")
        private String topic = "";

        @Option(names = "--prefix", paramLabel = "TEXT", description = "Only the names that start with it.")
        private String prefix = "";

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of names, up to 1000. Default: 100.")
        private int limit = 100;

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().report(
                            "lite", new LiteTopicAdmin(admin()).list(scope.get(), topic, prefix, limit), overview -> {
                                Table groups = new Table("GROUP", "LAG", "UNACKNOWLEDGED", "CLIENTS", "SUBSCRIPTIONS");
                                overview.groups()
                                        .forEach(group -> groups.row(
                                                group.group(),
                                                group.lag(),
                                                group.unacknowledged(),
                                                group.clients(),
                                                group.subscriptions()));
                                output().table(groups);
                                commandLine().getOut().println();
                                Table names = new Table(
                                        "LITE TOPIC",
                                        "BROKER",
                                        "MESSAGES",
                                        "UNCONSUMED",
                                        "SUBSCRIBERS",
                                        "LAST MESSAGE");
                                overview.names()
                                        .forEach(name -> names.row(
                                                name.name(),
                                                name.broker(),
                                                name.messages(),
                                                name.unconsumed(),
                                                name.subscribers(),
                                                name.lastStoreTime()));
                                output().table(names);
                                output().notice(overview.total() + " lite topics; " + overview.unread()
                                        + " messages are in those that no group reads");
                            });
        }
    }

    @Command(name = "reset", description = "Moves a group back or forward in one lite topic.")
    static final class Reset extends DestructiveCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The parent topic.")
        private String topic = "";

        @Parameters(index = "1", paramLabel = "NAME", description = "The lite topic.")
        private String name = "";

        @Option(
                names = {"-g", "--group"},
                required = true,
                paramLabel = "GROUP",
                description = "The group.")
        private String group = "";

        @Option(
                names = "--to",
                required = true,
                paramLabel = "earliest|latest|OFFSET|TIME",
                description = "Where it continues.")
        private String target = "";

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() throws IOException {
            LiteSubscription.Start start = start();
            ResetLiteOffset request = new ResetLiteOffset(group, topic, name, start);
            String understood = switch (start.type()) {
                case TIMESTAMP -> Times.describe(Instant.ofEpochMilli(start.value()));
                case OFFSET -> "offset " + target;
                default -> target;
            };
            confirm("reset group " + group + " in lite topic " + name + " to " + understood);
            return output().outcomes(new LiteTopicAdmin(admin()).reset(scope.get(), request));
        }

        private LiteSubscription.Start start() {
            // More digits could also be a date or epoch seconds.
            if (target.matches("(?!20[0-9]{6}$)[0-9]{1,9}")) {
                return new LiteSubscription.Start(LiteSubscription.Start.Type.OFFSET, Long.parseLong(target));
            }
            return switch (target) {
                case "earliest" ->
                    new LiteSubscription.Start(LiteSubscription.Start.Type.POLICY, LiteSubscription.Start.MIN);
                case "latest" ->
                    new LiteSubscription.Start(LiteSubscription.Start.Type.POLICY, LiteSubscription.Start.MAX);
                default -> new LiteSubscription.Start(LiteSubscription.Start.Type.TIMESTAMP, time().toEpochMilli());
            };
        }

        private Instant time() {
            Instant time;
            try {
                time = Times.instant(target, admin().clock());
            } catch (TypeConversionException malformed) {
                throw usage("--to must be earliest, latest, an offset that cannot be mistaken for a time, or a time: "
                        + malformed.getMessage());
            }
            OffsetReset.requirePast(time, admin().clock());
            return time;
        }
    }
}
