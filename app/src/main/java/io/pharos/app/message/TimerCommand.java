package io.pharos.app.message;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.Table;
import io.pharos.app.cli.Times;
import io.pharos.base.Clock;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos timer}. */
@Command(
        name = "timer",
        description = "Lists pending timed messages, and cancels them by name.",
        subcommands = {TimerCommand.ListTimers.class, TimerCommand.Cancel.class})
public final class TimerCommand extends CommandGroup {
    /** Reads a duration as a time to come. Other options read it as "ago". */
    static final class DueTime implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            Clock clock = Clock.system();
            return text.matches("\\d+[a-z].*")
                    ? Instant.ofEpochMilli(clock.wallMillis()).plus(Times.duration(text))
                    : Times.instant(text, clock);
        }
    }

    @Command(name = "list", description = "Lists the pending timed messages of a topic, by due time.")
    static final class ListTimers extends ClientCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Option(names = "--name", paramLabel = "NAME", description = "Only the timer with this name.")
        private @Nullable String name;

        @Option(
                names = "--from",
                converter = DueTime.class,
                paramLabel = "TIME",
                description = "Due at or after, for example 2026-01-31T08:00:00Z or 15m (from now).")
        private @Nullable Instant from;

        @Option(names = "--to", converter = DueTime.class, paramLabel = "TIME", description = "Due at or before.")
        private @Nullable Instant to;

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Maximum number of timers, up to 1000. Default: 100.")
        private int limit = 100;

        @Option(names = "--cursor", paramLabel = "CURSOR", description = "Continues after the page that printed it.")
        private @Nullable String cursor;

        @Override
        protected int run() {
            TimerAdmin.Filter filter = new TimerAdmin.Filter(topic, name, from, to);
            return output().report("page", new TimerAdmin(admin()).list(Scope.ALL, filter, limit, cursor), page -> {
                Table table = new Table("DUE", "NAME", "MESSAGE ID", "BROKER");
                page.timers()
                        .forEach(timer -> table.row(timer.dueTime(), timer.name(), timer.messageId(), timer.broker()));
                output().table(table);
                if (page.nextCursor() != null) {
                    output().notice("more may follow; continue with --cursor " + page.nextCursor());
                }
            });
        }
    }

    @Command(name = "cancel", description = "Cancels the pending timer that has a name, if there is one.")
    static final class Cancel extends ClientCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Parameters(index = "1", paramLabel = "NAME", description = "The timer's name.")
        private String name = "";

        @Override
        protected int run() {
            Partial<Boolean> result = new TimerAdmin(admin()).cancel(Scope.ALL, topic, name);
            String text = result.value() ? "cancelled" : "none pending";
            return output().report(
                            "cancelled",
                            result,
                            cancelled -> output().line(
                                            result.failures().isEmpty()
                                                    ? text
                                                    : text
                                                            + " on the brokers that responded; run the command again for the others"));
        }
    }
}
