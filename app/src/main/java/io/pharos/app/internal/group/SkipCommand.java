package io.pharos.app.internal.group;

import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.app.internal.cli.RepairCommand;
import io.pharos.app.internal.cli.ScopeOptions;
import io.pharos.app.internal.cli.Times;
import io.pharos.protocol.internal.group.SkipMessage;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos group skip}. */
@Command(
        name = "skip",
        description = "Moves a group past the message that blocks a queue, and keeps it as a dead letter.")
final class SkipCommand extends RepairCommand {
    @Parameters(paramLabel = "GROUP", description = "The consumer group.")
    private String group = "";

    @Option(
            names = {"-t", "--topic"},
            required = true,
            paramLabel = "TOPIC",
            description = "The topic.")
    private String topic = "";

    @Option(
            names = "--queue",
            required = true,
            paramLabel = "ID",
            description = "The queue. Needs --broker if several brokers have the topic.")
    private int queueId;

    @Option(
            names = "--offset",
            paramLabel = "OFFSET",
            description =
                    "The message's offset. Default: the group's oldest unconsumed message, if a consumer has received it.")
    private @Nullable Long offset;

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    @Override
    protected int run() throws IOException {
        MessageSkip skip = new MessageSkip(admin(), scope.get(), new GroupTopic(group, topic), queueId, offset);
        SkipMessage.Skipped message = skip.message();
        String summary = "This message, stored at " + Times.describe(Instant.ofEpochMilli(message.storeMillis()))
                + ", becomes a dead letter."
                + (message.redelivered() == 0
                        ? ""
                        : " The " + message.redelivered() + " messages that were pulled after it are delivered again.");
        return repair(skip, summary, "skip message " + message.id() + " for group " + group);
    }
}
