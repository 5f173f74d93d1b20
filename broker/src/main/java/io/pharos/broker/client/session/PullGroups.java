package io.pharos.broker.client.session;

import io.pharos.broker.client.filter.TagSelection;
import org.jspecify.annotations.Nullable;

/** Provides the permissions of groups and the subscriptions of their members. Thread-safe; never blocks. */
public interface PullGroups {

    /**
     * A group's rights.
     *
     * @throws io.pharos.protocol.frame.RequestFailed with code 26 when there is no such group and none may be created
     */
    Rights rightsOf(String group, String topic);

    /**
     * Returns the subscription of the member that pulls over a connection.
     *
     * @return null if no member of the group has sent a heartbeat
     */
    @Nullable
    Subscribed subscribed(String group, String topic, long connectionId);

    /**
     * The permissions of a group.
     *
     * @param consume whether it may consume at all
     * @param broadcast whether it may consume as a broadcast
     * @param readable whether it may read this topic
     */
    record Rights(boolean consume, boolean broadcast, boolean readable) {}

    /**
     * A member's subscription to a topic.
     *
     * @param known whether the topic is among its subscriptions
     * @param broadcasting whether each member gets every message
     * @param sharing whether it receives only messages that no other member has consumed: a push consumer, not
     *     broadcasting
     * @param version grows with each change, by the client's clock
     * @param tags the filter of the subscription
     */
    record Subscribed(boolean known, boolean broadcasting, boolean sharing, long version, TagSelection tags) {}
}
