package io.pharos.broker.admin.handler;

import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.consume.pull.Pulling;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.Resetter;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.ResetClientOffsets;
import io.pharos.protocol.broker.ResetOffsets;
import io.pharos.protocol.frame.Language;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Makes running consumers follow an offset reset. Thread-safe.
 *
 * <p>If a reset is still pending after 15 s, or a skip after 1 s, the broker sends RESET_CONSUMER_CLIENT_OFFSET (220)
 * to the group's Java push consumers. One whose buffer is full does not pull, and would not learn of the reset
 * otherwise.
 */
record ResetNotices(Pulling pulling, Clients clients, Offsets offsets, Scheduler timer, String broker)
        implements Resetter.Listener {
    /**
     * By then, Apache RocketMQ's 4.9 consumers have released a queue whose offset was reset. They would take it again only
     * at their next rebalance, up to 20 s later. Source: {@code DefaultMQPushConsumerImpl}.
     */
    private static final Duration RELEASED_AFTER = Duration.ofMillis(10_500);

    /** By then, every consumer that still pulls has followed. */
    private static final Duration FOLLOWED_AFTER = Duration.ofSeconds(15);

    /** For a consumer that is known to be blocked, it is not worth waiting long for its next pull. */
    static final Duration BLOCKED_AFTER = Duration.ofSeconds(1);

    @Override
    public void reset(String group, String topic, Set<Integer> queueIds) {
        reset(group, topic, queueIds, FOLLOWED_AFTER);
    }

    /** Ends the waiting pulls. A consumer that has not followed after a delay gets a request. */
    void reset(String group, String topic, Set<Integer> queueIds, Duration delay) {
        pulling.reset(group, topic, queueIds);
        rebalanceLater(group);
        ConsumerGroup online = clients.group(group);
        if (online != null) {
            // A later member starts at the new offset, and the request would only suspend it, for up to 30 s.
            Set<String> running = Set.copyOf(online.clientIds());
            Scheduler.Cancellation unused = timer.schedule(delay, () -> notifyBlocked(group, topic, queueIds, running));
        }
    }

    private void rebalanceLater(String group) {
        Scheduler.Cancellation unused = timer.schedule(RELEASED_AFTER, () -> clients.rouse(group));
    }

    /** A push consumer whose buffer is full does not pull, so no response can tell it of the reset. */
    private void notifyBlocked(String group, String topic, Set<Integer> queueIds, Set<String> clientIds) {
        SortedMap<MessageQueue, Long> pending = new TreeMap<>();
        queueIds.forEach(queueId -> offsets.findReset(group, topic, queueId)
                .ifPresent(target -> pending.put(new MessageQueue(topic, broker, queueId), target)));
        ConsumerGroup online = clients.group(group);
        if (online == null || pending.isEmpty()) {
            return;
        }
        for (Member member : online.members()) {
            // Other languages expect other forms of the body.
            if (clientIds.contains(member.clientId())
                    && member.membership().isPushed()
                    && !member.membership().isBroadcasting()
                    && member.language() == Language.JAVA
                    && member.subscriptions().containsKey(topic)) {
                CompletableFuture<Void> unused =
                        member.connection().notify(new ResetClientOffsets(topic, group, new ResetOffsets(pending)));
            }
        }
        rebalanceLater(group);
    }
}
