package io.pharos.app.message;

import io.pharos.admin.internal.message.MessageFilter;
import io.pharos.admin.internal.message.MessageFinder;
import io.pharos.admin.internal.message.MessageScan;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos message}. */
@Command(
        name = "message",
        description = "Finds and traces messages, and recalls timed ones.",
        subcommands = {MessageCommand.Find.class, TraceCommand.class, MessageCommand.Recall.class})
public final class MessageCommand extends CommandGroup {
    @Command(name = "recall", description = "Cancels a timed message before it is due.")
    static final class Recall extends ClientCommand {
        @Parameters(paramLabel = "HANDLE", description = "The recall handle that the send returned.")
        private String handle = "";

        @Override
        protected int run() {
            return output().outcomes(new TimerAdmin(admin()).recall(handle));
        }
    }

    @Command(name = "find", description = "Finds messages by id, key or store time. Exits with 1 if there is none.")
    static final class Find extends ClientCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Option(names = "--id", paramLabel = "ID", description = "A message id or an offset id.")
        private @Nullable String id;

        @Option(
                names = {"-k", "--key"},
                paramLabel = "KEY",
                description = "One of the message's keys, or its ordering key.")
        private @Nullable String key;

        @Option(
                names = "--from",
                paramLabel = "TIME",
                description = "Stored at or after, for example 2026-01-31T08:00:00Z or 15m (ago).")
        private @Nullable Instant from;

        @Option(
                names = "--to",
                converter = RangeEnd.Converter.class,
                paramLabel = "TIME",
                description = "Stored at or before. A date means the end of that day.")
        private @Nullable RangeEnd to;

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of messages. Default: 32.")
        private int limit = 32;

        @Option(names = "--tag", paramLabel = "TAG", description = "Has this tag, or one of 'a || b'.")
        private @Nullable String tag;

        @Option(names = "--property", paramLabel = "NAME=VALUE", description = "Only messages with this property.")
        private @Nullable String property;

        @Option(names = "--text", paramLabel = "TEXT", description = "Only messages whose body contains this text.")
        private @Nullable String text;

        @Option(names = "--backward", description = "Begins with the newest message.")
        private boolean backward;

        /** No index serves these options. */
        private boolean scans() {
            return tag != null || property != null || text != null || backward;
        }

        @Override
        protected int run() {
            if ((id != null) == (key != null || from != null || to != null || scans())) {
                throw usage(
                        "give either --id, or any of --key, --from, --to, --tag, --property, --text and --backward");
            }
            Partial<List<StoredMessage>> found = find(new MessageFinder(admin()));
            int code = output().report("messages", found, messages -> {
                if (id != null) {
                    messages.forEach(message -> MessageText.details(output(), message));
                } else if (!messages.isEmpty()) {
                    MessageText.table(output(), messages, limit);
                }
            });
            if (code != DONE || !found.value().isEmpty()) {
                return code;
            }
            return fail("no matching message in topic " + topic
                    + (id == null && key == null
                            ? "; to include delayed, timed and half messages that still wait, give --id or --key"
                            : ""));
        }

        private Partial<List<StoredMessage>> find(MessageFinder finder) {
            if (id != null) {
                return finder.byId(topic, id);
            }
            if (to != null && to.day() != null) {
                output().notice("--to " + to.day() + " includes that day; to end at its start, give --to " + to.day()
                        + "T00:00");
            }
            MessageFinder.TimeRange range = MessageFinder.TimeRange.of(from, to == null ? null : to.includingDay());
            if (scans()) {
                return new MessageScan(admin(), topic, range, new MessageFilter(tag, key, property, text), backward)
                        .find(limit);
            }
            return key == null ? finder.byTime(topic, range, limit) : finder.byKey(topic, key, range, limit);
        }
    }
}
