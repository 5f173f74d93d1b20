package io.pharos.broker.client.session;

import io.pharos.store.QueueName;
import java.util.OptionalLong;

/** What the registry of clients knows about the consumers that pull a queue. Thread-safe; never blocks. */
public interface PullOwners {
    /** Of a broker without clients. */
    PullOwners NONE = new PullOwners() {};

    default boolean isMember(String group, long connectionId) {
        return false;
    }

    /** Since when a member has had its subscriptions, by the wall clock; empty for a connection that is no member. */
    default OptionalLong subscribedMillis(String group, long connectionId) {
        return OptionalLong.empty();
    }

    /** Whether a client has a queue's lock, which can outlast its membership. */
    default boolean holdsLock(String group, QueueName queue, String clientId) {
        return false;
    }

    /** Whether a consumer that had a queue before this master started may still return to it. */
    default boolean isReserved(String group, QueueName queue) {
        return false;
    }

    /** Whether a group's members may pull before their heartbeats, because the broker has just restarted. */
    default boolean isReconnecting(String group) {
        return false;
    }
}
