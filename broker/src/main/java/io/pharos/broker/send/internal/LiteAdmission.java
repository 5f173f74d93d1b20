package io.pharos.broker.send.internal;

import io.pharos.protocol.message.Message;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Accepts the messages that name a lite topic. Its methods throw {@link io.pharos.protocol.frame.RequestFailed} or
 * {@link io.pharos.store.StoreRefused}.
 */
public interface LiteAdmission {
    /** Checks a message, and marks it so that every replica adds it to its lite topic. */
    Message admit(Message message, String name, TopicConfig topic);

    /** Refuses a retry for a group that would never read it. */
    void checkRetry(String group);

    /** Stores messages of one queue, of which some are marked. */
    CompletableFuture<Appended> append(List<Message> messages, boolean wait);
}
