package io.pharos.broker.state.offset;

import io.pharos.protocol.internal.group.GetGroupLag;
import java.util.OptionalLong;
import java.util.Set;

/** What lag depends on besides offsets, queues and subscriptions. Thread-safe; never blocks. */
public interface LagFacts {
    /** How groups pop. A consumer that pops need not be a member of its group. */
    interface Pops {
        Pops NONE = new Pops() {};

        /** Whether a group has popped from a topic. */
        default boolean hasPopped(String group, String topic) {
            return false;
        }

        /** The same, unless a pull consumer has got further since. */
        default boolean poppedLast(String group, String topic) {
            return false;
        }

        /** Whether a consumer of a group waits for messages of a topic, or holds some. */
        default boolean isPopping(String group, String topic) {
            return false;
        }

        /** Whether a group has a running pop consumer that is not a member. */
        default boolean hasConsumers(String group) {
            return false;
        }

        /** When one of them that uses the HTTP API has last popped; empty if there is none. */
        default OptionalLong lastHttpPopMillis(String group) {
            return OptionalLong.empty();
        }
    }

    /** How lanes divide the messages of a queue. May read from disk. */
    interface Shares {
        Shares NONE = (group, whole) -> whole;

        /** Reduces a group's lag to the messages that it owns. */
        GetGroupLag.Queue shareOf(String group, GetGroupLag.Queue whole);
    }

    default Shares shares() {
        return Shares.NONE;
    }

    default Pops pops() {
        return Pops.NONE;
    }

    /** The topics that a group's online members read at the group's offsets, which broadcasting and lite consumers do not. */
    default Set<String> sharedTopics(String group) {
        return Set.of();
    }

    /** Whether a group is bound to a parent, and none of its running consumers reads that parent's queues. */
    default boolean readsOnlyLiteTopics(String group, String topic) {
        return false;
    }

    /** The number of dropped dead letters at or after an offset. For the group of resends, it includes the resent ones. */
    default long droppedFrom(String group, String topic, int queueId, long offset) {
        return 0;
    }
}
