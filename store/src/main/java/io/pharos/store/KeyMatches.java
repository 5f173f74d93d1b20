package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;
import java.util.List;

/**
 * The messages that have a key, and the progress of the index at the time of the query.
 *
 * @param messages copies of the records, in log order
 * @param indexedMillis store time of the last indexed message; 0 for none
 * @param indexedOffset commit log offset of the last indexed message; 0 for none
 * @param unsearchedToMillis messages up to this store time may be missing, because the search has reached a limit or the
 *     tiered storage has failed; -1 if the search is complete
 */
public record KeyMatches(
        List<MessageRecord> messages, long indexedMillis, long indexedOffset, long unsearchedToMillis) {
    public boolean isComplete() {
        return unsearchedToMillis < 0;
    }
}
