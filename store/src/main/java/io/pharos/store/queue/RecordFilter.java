package io.pharos.store.queue;

import io.pharos.protocol.message.MessageRecord;

/** Implemented by a tag filter that also selects by a message's record. Used for one read. */
public interface RecordFilter {
    /** The record is valid only during the call. */
    boolean accepts(MessageRecord record);

    /** Whether the read should return what it has. A read examines at least one entry. */
    boolean isOutOfTime();
}
