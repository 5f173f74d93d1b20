package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects and logs that the members of a group subscribe differently. Pharos says so with the member list. On Apache
 * RocketMQ, each member compares itself with the next one in the sorted list, so that at least one member of each kind
 * notices. Call it under the consumer's lock, except for {@link #requireSubscribed}.
 */
final class MixedSubscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(MixedSubscriptions.class);

    private final ConsumerContext context;

    /** By topic, because the topics may be on different brokers. */
    private final Map<String, String> differences = new HashMap<>();

    /** By topic, the member that has been asked for its subscriptions. */
    private final Map<String, String> compared = new HashMap<>();

    private volatile boolean mixed;

    MixedSubscriptions(ConsumerContext context) {
        this.context = context;
    }

    /** {@code members} includes this one. {@code reported} is the response's {@link GetConsumerListByGroup#DIFFERENCE}. */
    void membersListed(String topic, String address, List<String> members, @Nullable String reported) {
        if (reported != null) {
            set(topic, reported.equals(GetConsumerListByGroup.NO_DIFFERENCE) ? null : reported, true);
            return;
        }
        if (topic.equals(context.settings.retryTopic())) {
            return;
        }
        List<String> sorted = members.stream().sorted().toList();
        String next = sorted.get((sorted.indexOf(context.clientId) + 1) % sorted.size());
        if (next.equals(compared.put(topic, next))) {
            return;
        }
        set(topic, null, false);
        if (!next.equals(context.clientId)) {
            compareWith(topic, address, next);
        }
    }

    private void compareWith(String topic, String address, String member) {
        GetConsumerRunningInfo request = new GetConsumerRunningInfo(context.settings.group(), member, false);
        context.guard.when(
                context.rpc
                        .callChecked(address, request, context.client.requestTimeout())
                        .thenApply(response -> GetConsumerRunningInfo.decodeSubscriptions(response.body())),
                theirs -> {
                    if (member.equals(compared.get(topic)) && !agrees(topic, theirs)) {
                        set(topic, "client[" + Quoted.bounded(member) + "] differs on topic[" + topic + "]", false);
                    }
                },
                failure -> LOG.debug("subscriptions not compared member=[{}]", Quoted.bounded(member), failure));
    }

    /** A member that reports no subscription at all does not support the request. */
    private boolean agrees(String topic, List<Subscription> theirs) {
        Subscription own = context.settings.subscriptions().get(topic);
        return own == null || theirs.isEmpty() || theirs.stream().anyMatch(own::selectsAs);
    }

    private void set(String topic, @Nullable String difference, boolean dividesByTopic) {
        if (difference == null) {
            differences.remove(topic);
        } else {
            if (differences.isEmpty()) {
                LOG.error(
                        "subscriptions differ in the group effect=[{}] group=[{}] difference=[{}]"
                                + " remedy=[give each application its own group]",
                        dividesByTopic
                                ? "retries can reach the wrong member and filters can skip messages"
                                : "this consumer does not receive all its messages",
                        context.settings.group(),
                        difference.replaceAll("\\p{Cc}", "?"));
            }
            differences.put(topic, difference);
        }
        mixed = !differences.isEmpty();
    }

    /**
     * Throws for the retry of another member's topic, which a listener would misread and acknowledge. The members share
     * one retry topic. Thread-safe.
     */
    void requireSubscribed(ReceivedMessage message) {
        if (!mixed) {
            return;
        }
        Set<String> topics = context.settings.subscriptions().keySet();
        // The retry of a dead letter names the topic that the message was first sent to.
        if (!topics.contains(context.client.namespace().wrap(message.topic()))
                && topics.stream().noneMatch(topic -> topic.startsWith(Names.DEAD_LETTERS))) {
            throw new IllegalStateException("this member of the group does not subscribe to topic ["
                    + Quoted.bounded(message.topic()) + "]; give each application its own group");
        }
    }
}
