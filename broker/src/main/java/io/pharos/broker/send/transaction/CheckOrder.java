package io.pharos.broker.send.transaction;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Checks the transactions of one ordering key one after the other. Checks go to different producers, whose responses would
 * otherwise commit the messages in any order. Not thread-safe.
 */
final class CheckOrder {
    private static final String ORDERING_KEY = "__SHARDINGKEY";

    private final Predicate<OpenTransaction> isUndecided;

    /** The oldest transaction that was due for a check, by the hash of its key. A collision only delays a check. */
    private final Map<Integer, OpenTransaction> oldest = new HashMap<>();

    CheckOrder(Predicate<OpenTransaction> isUndecided) {
        this.isUndecided = isUndecided;
    }

    /** Remembers the key of a transaction, so that its half message is not read again while it waits. */
    void learn(OpenTransaction open, MessageRecord half) {
        String key = MessageProperties.get(half.properties(), ORDERING_KEY);
        if (key != null) {
            open.orderingHash = Objects.hash(open.half.group(), open.half.topic(), key) | 1 << 31;
        }
    }

    /** Whether an older transaction of its key is undecided. False until its key has been learned. */
    boolean mustWait(OpenTransaction open) {
        if (open.orderingHash == 0) {
            return false;
        }
        OpenTransaction first = oldest.get(open.orderingHash);
        if (first != null && first.half.physicalOffset() < open.half.physicalOffset() && isUndecided.test(first)) {
            return true;
        }
        oldest.put(open.orderingHash, open);
        return false;
    }

    void forgetDecided() {
        oldest.values().removeIf(isUndecided.negate());
    }
}
