package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;
import java.util.List;

/**
 * Messages that have a key, and how far the index went then.
 *
 * @param messages in the order of the log; copies
 * @param indexedMillis store time of the last message in the index; 0 for none
 * @param indexedOffset where that is in the log; 0 for none
 * @param unsearchedToMillis messages in the second tier up to this store time may be missing; -1 if the search is complete
 */
public record KeyMatches(
        List<MessageRecord> messages, long indexedMillis, long indexedOffset, long unsearchedToMillis) {
    /** The result of a complete search. */
    public KeyMatches(List<MessageRecord> messages, long indexedMillis, long indexedOffset) {
        this(messages, indexedMillis, indexedOffset, -1);
    }

    public boolean isComplete() {
        return unsearchedToMillis < 0;
    }
}
