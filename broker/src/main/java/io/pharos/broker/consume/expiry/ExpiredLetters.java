package io.pharos.broker.consume.expiry;

import io.pharos.protocol.message.MessageRecord;
import java.util.concurrent.CompletionStage;

/** Stores the dead letters of expired messages. */
@FunctionalInterface
public interface ExpiredLetters {
    /** Completes once the letter is as durable as a new message. */
    CompletionStage<?> store(String group, MessageRecord record);
}
