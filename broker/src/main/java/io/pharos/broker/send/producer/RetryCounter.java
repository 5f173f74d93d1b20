package io.pharos.broker.send.producer;

import io.pharos.protocol.message.MessageRecord;

/** Counts a group's retries of a message that its record does not count, such as those of pop. */
@FunctionalInterface
public interface RetryCounter {
    RetryCounter NONE = (group, record) -> 0;

    int retries(String group, MessageRecord record);
}
