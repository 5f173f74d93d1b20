package io.pharos.broker.send.dedup;

import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.KeyQuery;
import io.pharos.store.MessageStore;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Decides about a message of a lost region whose id is in use when {@code pharos mirror recover} sends it. No producer
 * waits for the response and could choose another id, so it is either a duplicate or stored. Thread-safe; blocks.
 *
 * @param isOpen whether the half message at a log offset has no applied decision
 */
record RecoveredSends(MessageStore store, LongPredicate isOpen) {
    /** Whether the first message with the id stands for the recovered one. A rolled-back transaction does not. */
    boolean isDuplicate(Message recovered, boolean isHalf, MessageRecord first) {
        String ownKey = uniqueKey(recovered.properties());
        String firstKey = uniqueKey(first.properties());
        if (!first.topic().equals(TransactionFormat.HALF_TOPIC) || (isHalf && ownKey.equals(firstKey))) {
            return true;
        }
        if (isOpen.test(first.physicalOffset())) {
            throw SendChecks.illegal("an undecided transaction has its id; wait until that has ended");
        }
        // An earlier run of the command may have stored it.
        return isCommitted(recovered.topic(), firstKey)
                || isCommitted(recovered.topic(), ownKey)
                || (isHalf && has(TransactionFormat.HALF_TOPIC, ownKey));
    }

    private boolean isCommitted(String topic, String uniqueKey) {
        return Stream.of(topic, TimerFormat.TOPIC, DelayLevels.TOPIC).anyMatch(stored -> has(stored, uniqueKey));
    }

    private boolean has(String topic, String uniqueKey) {
        return !store.find(KeyQuery.of(topic, uniqueKey, 1)).messages().isEmpty();
    }

    private static String uniqueKey(String properties) {
        return Objects.requireNonNullElse(MessageProperties.get(properties, MessageProperties.UNIQUE_KEY), "");
    }
}
