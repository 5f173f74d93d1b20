package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Records what a store has acknowledged, and checks that it still has it. Not thread-safe. */
final class AckLedger {
    /** Numbers by offset, for each queue. */
    private final List<TreeMap<Long, Long>> acknowledged = new ArrayList<>();

    AckLedger() {
        for (int i = 0; i < NumberedMessage.QUEUES; i++) {
            acknowledged.add(new TreeMap<>());
        }
    }

    /** Records that a message was acknowledged as durable. */
    void acknowledged(long number, long offset) {
        Long other = acknowledged.get(NumberedMessage.queue(number)).put(offset, number);
        assertThat(other).as("offset %d given to %d again", offset, number).isNull();
    }

    int size() {
        return acknowledged.stream().mapToInt(Map::size).sum();
    }

    /**
     * Checks that no acknowledged message is missing, no torn message is delivered, and no offset is reused. Messages
     * that were not acknowledged may have left holes.
     */
    void checkAcknowledged(MessageStore store) throws IOException {
        Set<Long> numbers = new HashSet<>();
        for (int queue = 0; queue < NumberedMessage.QUEUES; queue++) {
            TreeMap<Long, Long> found = new TreeMap<>();
            for (MessageRecord record : StoreRig.all(store, NumberedMessage.TOPIC, queue)) {
                long number = NumberedMessage.number(record);
                assertThat(numbers.add(number)).as("%d is there once", number).isTrue();
                assertThat(found.isEmpty() || found.lastKey() < record.queueOffset())
                        .as("offsets rise")
                        .isTrue();
                found.put(record.queueOffset(), number);
            }
            assertThat(found).containsAllEntriesOf(acknowledged.get(queue));
        }
    }

    /** Checks that every stored message is found by its tag. */
    void checkKeys(MessageStore store) throws IOException {
        Set<Long> numbers = new HashSet<>();
        for (int queue = 0; queue < NumberedMessage.QUEUES; queue++) {
            StoreRig.all(store, NumberedMessage.TOPIC, queue)
                    .forEach(record -> numbers.add(NumberedMessage.number(record)));
        }
        // A result has the newest messages that fit. The next query is for the earlier ones.
        long before = Long.MAX_VALUE;
        long until;
        do {
            until = before;
            KeyQuery query = new KeyQuery(NumberedMessage.TOPIC, "tag", true, Integer.MAX_VALUE, 0, until);
            for (MessageRecord record : store.find(query).messages()) {
                numbers.remove(NumberedMessage.number(record));
                before = Math.min(before, record.storeMillis());
            }
        } while (before < until);
        assertThat(numbers).as("messages that no key finds").isEmpty();
    }

    /** Checks that no acknowledged message is missing, none is torn, and every offset has exactly one message. */
    void check(MessageStore store) throws IOException {
        Set<Long> numbers = new HashSet<>();
        for (int queue = 0; queue < NumberedMessage.QUEUES; queue++) {
            TreeMap<Long, Long> found = new TreeMap<>();
            for (MessageRecord record : StoreRig.all(store, NumberedMessage.TOPIC, queue)) {
                long number = NumberedMessage.number(record);
                assertThat(numbers.add(number)).as("%d is there once", number).isTrue();
                assertThat(record.queueOffset()).as("offsets have no gap").isEqualTo(found.size());
                found.put(record.queueOffset(), number);
            }
            assertThat(store.maxOffset(NumberedMessage.TOPIC, queue)).isEqualTo(found.size());
            assertThat(found).containsAllEntriesOf(acknowledged.get(queue));
        }
    }
}
