package io.pharos.broker.admin.handler;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.consume.retry.ResentLetters;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.LagFacts;
import io.pharos.protocol.broker.LiteGroup;
import java.util.Set;

/** The facts about lag that a broker's other features know. */
record BrokerLagFacts(
        Clients clients,
        Groups groups,
        ResentLetters letters,
        ExtensionPoint<LagFacts.Pops> popFeature,
        ExtensionPoint<LagFacts.Shares> laneFeature)
        implements LagFacts {
    @Override
    public Pops pops() {
        return popFeature.orElse(Pops.NONE);
    }

    @Override
    public Set<String> sharedTopics(String group) {
        ConsumerGroup online = clients.group(group);
        return online == null
                        || LiteGroup.of(groups.find(group)) != null
                        || online.members().stream()
                                .anyMatch(member -> member.membership().isBroadcasting())
                ? Set.of()
                : online.subscriptions().keySet();
    }

    @Override
    public boolean readsOnlyLiteTopics(String group, String topic) {
        LiteGroup lite = LiteGroup.of(groups.find(group));
        return lite != null && lite.topic().equals(topic) && !hasOrdinaryConsumer(group, topic);
    }

    /** A binding stops no consumer of the parent's queues. Lite consumers that are members have the type of pop consumers. */
    private boolean hasOrdinaryConsumer(String group, String topic) {
        ConsumerGroup online = clients.group(group);
        return pops().isPopping(group, topic)
                || (online != null
                        && online.members().stream()
                                .anyMatch(member -> member.subscriptions().containsKey(topic)
                                        && !"CONSUME_POP"
                                                .equals(member.membership().consumeType())));
    }

    @Override
    public long droppedFrom(String group, String topic, int queueId, long offset) {
        return letters.notOwedFrom(group, topic, queueId, offset);
    }

    @Override
    public Shares shares() {
        return laneFeature.orElse(Shares.NONE);
    }
}
