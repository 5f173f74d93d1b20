package io.pharos.app.internal.group;

import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.group.GroupKeys;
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
        description = "Moves a group past the message that blocks a queue or a key, and keeps it as a dead letter.")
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
            paramLabel = "ID",
            description = "The queue. Needs --broker if several brokers have the topic.")
    private @Nullable Integer queueId;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Instead of --queue: the key whose oldest unacknowledged message is skipped.")
    private @Nullable String key;

    @Option(
            names = "--offset",
            paramLabel = "OFFSET",
            description =
                    "The message's offset. Default: the group's oldest unconsumed message, if a consumer has received it.")
    private @Nullable Long offset;

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    private MessageSkip plan() {
        GroupTopic target = new GroupTopic(group, topic);
        if (queueId != null && key == null) {
            return new MessageSkip(admin(), scope.get(), target, queueId, offset);
        }
        if (key == null || queueId != null || offset != null) {
            throw usage("give either --queue, with or without --offset, or --key");
        }
        return GroupKeys.planSkip(admin(), scope.get(), target, key);
    }

    @Override
    protected int run() throws IOException {
        MessageSkip skip = plan();
        SkipMessage.Skipped message = skip.message();
        String summary = "This message, stored at " + Times.describe(Instant.ofEpochMilli(message.storeMillis()))
                + ", becomes a dead letter."
                + (message.redelivered() == 0
                        ? ""
                        : " The " + message.redelivered() + " messages that were pulled after it are delivered again.");
        return repair(skip, summary, "skip message " + message.id() + " for group " + group);
    }
}
