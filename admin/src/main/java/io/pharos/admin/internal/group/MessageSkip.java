package io.pharos.admin.internal.group;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.internal.group.SkipMessage;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Moves a group past the message that blocks it in a queue, and keeps that message as a dead letter. */
public final class MessageSkip implements Repair {
    private static final String JOB = "skip a message";

    private final Survey<TopicConfig> holders;
    private final BrokerClient broker;
    private final SkipMessage request;
    private final SkipMessage.Skipped message;

    /** Plans to skip the message at an offset; the group's oldest unconsumed one for null. */
    public MessageSkip(AdminClient client, Scope scope, GroupTopic target, int queueId, @Nullable Long offset) {
        ResourceNames.checkGroup(target.group());
        ResourceNames.checkTopic(target.topic());
        if (queueId < 0 || (offset != null && offset < 0)) {
            throw AdminException.invalid("the queue and the offset must not be negative");
        }
        holders = new TopicAdmin(client).requireOnAllBrokers(scope, target.topic());
        broker = Scope.requireOne(holders.value().keySet());
        SkipMessage dryRun = new SkipMessage(
                target.group(), target.topic(), queueId, requireNonNullElse(offset, SkipMessage.OLDEST), true);
        message = send(dryRun);
        request = new SkipMessage(target.group(), target.topic(), queueId, message.offset(), false);
    }

    private SkipMessage.Skipped send(SkipMessage skip) {
        return AdminClient.decode(broker.name(), broker.callExtension(skip, JOB).ext(), SkipMessage.Skipped::from);
    }

    public SkipMessage.Skipped message() {
        return message;
    }

    @Override
    public List<Effect> preview() {
        return List.of(new Effect(
                broker.name(),
                request.topic(),
                request.queueId(),
                message.offset(),
                message.offset() + 1,
                1,
                message.id()));
    }

    /** Fails if the group has meanwhile consumed the previewed message, or its topic was recreated. */
    @Override
    public List<Outcome> apply() {
        return ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.DESTRUCTIVE,
                holders,
                (same, topic) -> Step.of(() -> {
                    SkipMessage dryRun = new SkipMessage(
                            request.group(), request.topic(), request.queueId(), request.offset(), true);
                    if (!send(dryRun).id().equals(message.id())) {
                        throw AdminException.rejected(
                                "the offset has another message than in the preview; nothing was skipped");
                    }
                    broker.callExtension(request, JOB);
                    return "offset " + message.offset() + " skipped and kept as dead letter " + message.id();
                })));
    }
}
