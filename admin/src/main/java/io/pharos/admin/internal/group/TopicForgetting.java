package io.pharos.admin.internal.group;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.internal.group.ForgetTopic;
import io.pharos.protocol.internal.group.GetGroupLag;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Removes a group's offsets in a topic that it no longer consumes. */
public final class TopicForgetting implements Repair {
    private static final String JOB = "make a group forget a topic";

    private final AdminClient client;
    private final GroupTopic target;
    private final Map<BrokerClient, List<Effect>> effects;

    /** Plans it. Throws if a consumer of the group still reads the topic on any broker. */
    public TopicForgetting(AdminClient client, Scope scope, GroupTopic target) {
        this.client = client;
        this.target = target;
        ResourceNames.checkTopic(target.topic());
        new GroupAdmin(client).describe(scope, target.group());
        effects = client.map(new TopicAdmin(client).requireOnAllBrokers(scope, target.topic()), this::plan);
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

    @Override
    public List<Effect> preview() {
        return effects.values().stream().flatMap(List::stream).toList();
    }

    @Override
    public List<Outcome> apply() {
        return client.apply(effects.keySet(), broker -> {
            broker.callExtension(new ForgetTopic(target.group(), target.topic(), false), JOB);
            return requireNonNull(effects.get(broker)).isEmpty() ? "had no offsets" : "offsets removed";
        });
    }
}
