package io.pharos.app.topic;

import io.pharos.admin.internal.topic.TopicPurge;
import io.pharos.app.cli.RepairCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Times;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos topic purge}. */
@Command(
        name = "purge",
        description = "Previews and then removes a topic's messages. Its settings, rights and consumers stay.")
final class PurgeCommand extends RepairCommand {
    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description = "Only messages stored before a time, such as 2026-01-31T08:00:00Z or 15m (ago).")
    private @Nullable Instant before;

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    @Override
    protected int run() throws IOException {
        TopicPurge purge = new TopicPurge(admin(), scope.get(), topic, before);
        String which = before == null ? "" : " stored before " + Times.describe(before);
        return repair(
                purge,
                "The purge removes " + purge.messages() + " messages" + which + ", for all groups.",
                "purge topic " + topic);
    }
}
