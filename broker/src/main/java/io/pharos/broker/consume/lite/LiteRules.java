package io.pharos.broker.consume.lite;

import io.pharos.broker.consume.pop.Attempts;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import io.pharos.protocol.route.TopicConfig;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** What lite topics need to know about the rest of the broker. Thread-safe; never blocks. */
public interface LiteRules {
    /**
     * The settings of a group that may consume the lite topics of a parent.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if it may not
     */
    LiteGroup consumer(String group, String topic);

    /** The groups that are bound to a parent, by name. */
    Map<String, LiteGroup> groupsOf(String topic);

    /** The settings of a group that neither is bound to a parent nor has offsets in its queues; otherwise null. */
    default @Nullable GroupConfig findUnbound(String group, String topic) {
        return null;
    }

    boolean isLiteGroup(String group);

    @Nullable
    TopicConfig topic(String name);

    /** How often a message is delivered again before it becomes a dead letter. */
    int maxRetries(String group);

    Attempts attempts();

    /** Copies a message to a group's dead letter topic. {@code host} is that of the consumer whose pop caused it. */
    CompletionStage<?> deadLetter(String group, long physicalOffset, String host);

    /** Notifies a client that another one has taken over its subscription. */
    void notifyEvicted(NotifyUnsubscribeLite notice);

    Limits limits();

    default NameOrder order() {
        return NameOrder.NONE;
    }

    /**
     * The broker's current settings.
     *
     * @param subscriptions pairs of client and name
     * @param subscriptionTimeoutMillis after which an unresponsive client loses its subscriptions
     * @param minLifetimeMillis no name expires sooner after its last message, or after the broker has become the master
     */
    record Limits(long subscriptions, long subscriptionTimeoutMillis, long minLifetimeMillis) {}
}
