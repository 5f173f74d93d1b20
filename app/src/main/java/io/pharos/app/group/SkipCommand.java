package io.pharos.app.group;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.group.GroupKeys;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.app.cli.RepairCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Times;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.group.SkipMessage;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
        return key == null
                ? new MessageSkip(admin(), scope.get(), target, requireNonNull(queueId), offset)
                : GroupKeys.planSkip(admin(), scope.get(), target, key);
    }

    @Override
    protected int run() throws IOException {
        if (key == null ? queueId == null : queueId != null || offset != null) {
            throw usage("give either --queue, with or without --offset, or --key");
        }
        ResourceNames.checkGroup(group);
        ResumableChange change = ResumableChange.of(
                Survey.of(admin(), scope.get(), BrokerClient::ref),
                NoteKeys.of(CatalogKind.GROUP, group, Arrays.asList("skip", topic, queueId, key, offset, scope.get())));
        Optional<Long> earlier = isDryRun() ? Optional.empty() : change.unfinishedMark();
        MessageSkip skip;
        try {
            skip = plan();
        } catch (AdminException refused) {
            if (earlier.isEmpty()
                    || refused.kind() != AdminException.Kind.REJECTED
                    || refused.hasCode(ResponseCode.NO_PERMISSION)) {
                throw refused;
            }
            return finish(change);
        }
        long mark = Integer.toUnsignedLong((skip.message().id() + skip.message().offset()).hashCode());
        // A repeat must not skip the next message too.
        return earlier.filter(noted -> noted != mark).isPresent() ? finish(change) : skip(skip, change, mark);
    }

    private int finish(ResumableChange change) {
        return output().outcomes(change.end(List.of(new Outcome(
                group, true, "has passed the message of the interrupted command; run this again to skip another"))));
    }

    private int skip(MessageSkip skip, ResumableChange change, long mark) throws IOException {
        SkipMessage.Skipped message = skip.message();
        String summary = "This message, stored at " + Times.describe(Instant.ofEpochMilli(message.storeMillis()))
                + ", becomes a dead letter."
                + (message.redelivered() == 0
                        ? ""
                        : " The " + message.redelivered() + " messages that were pulled after it are delivered again.");
        return repair(
                skip,
                summary,
                "skip message " + message.id() + " for group " + group,
                () -> change.run(mark, skip::apply));
    }
}
