package io.pharos.admin.internal.group;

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
import io.pharos.admin.internal.topic.LiteTotals;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.internal.group.ForgetTopic;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Removes a group's offsets in a topic that it no longer consumes. */
public final class TopicForgetting implements Repair {
    private static final String JOB = "make a group forget a topic";

    private final GroupTopic target;
    private final Survey<List<Effect>> effects;

    /** Plans it. Throws if a consumer of the group still reads the topic on any broker. */
    public TopicForgetting(AdminClient client, Scope scope, GroupTopic target) {

        this.target = target;
        ResourceNames.checkTopic(target.topic());
        new GroupAdmin(client).describe(scope, target.group());
        effects = new TopicAdmin(client)
                .requireOnAllBrokers(scope, target.topic())
                .then((broker, topic) -> Stream.concat(plan(broker).stream(), planLite(broker, topic))
                        .toList());
        if (preview().isEmpty() && effects.value().keySet().stream().anyMatch(this::isBound)) {
            throw AdminException.rejected("the lite group " + target.group()
                    + " is bound to its topic, and has no offsets in its queues; delete the group instead");
        }
    }

    private boolean isBound(BrokerClient broker) {
        LiteGroup lite = LiteGroup.of(broker.groupsFor(target.group()).get(target.group()));
        return lite != null && lite.topic().equals(target.topic());
    }

    private List<Effect> plan(BrokerClient broker) {
        broker.callExtension(new ForgetTopic(target.group(), target.topic(), true), JOB);
        Set<String> topics = Set.of(
                target.topic(),
                PopReceipt.storedTopic(target.group(), target.topic(), 1),
                PopReceipt.storedTopic(target.group(), target.topic(), 2));
        return broker.lag(target.group(), null).orElse(List.of()).stream()
                .filter(queue -> topics.contains(queue.topic()) && queue.state() != GetGroupLag.State.REMOVED)
                .map(queue -> new Effect(
                        broker.name(),
                        queue.topic(),
                        queue.queueId(),
                        queue.first(),
                        queue.max(),
                        queue.unconsumed(),
                        null))
                .toList();
    }

    /** Lite topics have no offsets in queues, so they are shown together as the first queue. */
    private Stream<Effect> planLite(BrokerClient broker, TopicConfig topic) {
        return LiteTotals.readIfParent(broker, topic).stream()
                .flatMap(totals -> totals.left().stream())
                .filter(left -> left.group().equals(target.group()))
                .map(left -> new Effect(broker.name(), target.topic(), 0, 0, left.lag(), left.lag(), null));
    }

    @Override
    public List<Effect> preview() {
        return effects.value().values().stream().flatMap(List::stream).toList();
    }

    @Override
    public List<Outcome> apply() {
        return ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.DESTRUCTIVE,
                effects,
                (broker, planned) -> Step.of(() -> {
                            broker.callExtension(new ForgetTopic(target.group(), target.topic(), false), JOB);
                            return planned.isEmpty() ? "had no offsets" : "offsets removed";
                        })
                        .verifiedGone(() -> !broker.offsets().entries().containsKey(target))));
    }
}
