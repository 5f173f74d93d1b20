package io.pharos.broker.send.transaction;

import io.pharos.protocol.message.MessageRecord;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Sends transaction checks to producers. */
@FunctionalInterface
interface TransactionChecker {
    /** A live producer of a group; null if there is none. Must not block. */
    @Nullable
    Producer find(String producerGroup, String topic);

    /** Receives transaction checks. */
    @FunctionalInterface
    interface Producer {
        /**
         * Sends a check. Must not block.
         *
         * @param half with its real topic and queue, in memory of its own
         * @return fails if the check was not delivered
         */
        CompletionStage<?> check(String transactionId, MessageRecord half);
    }
}
