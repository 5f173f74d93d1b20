package io.pharos.broker.core.message;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import io.pharos.store.batch.SentBatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A send request whose messages are admitted, as a {@link SendStage} sees it. Thread-safe. */
public interface Send {
    /** The request. That of a packed batch has the body as it was sent. */
    SendMessage request();

    /** Null unless the producer has packed the batch. */
    @Nullable
    SentBatch packed();

    /** The topic that the request names. */
    TopicConfig topic();

    /** Whether the response waits for the flush and for replication. */
    boolean waitsForStore();

    boolean isTransactional();

    /** The id of the message at a commit log offset. */
    String messageId(long physicalOffset);

    /** A response header with the broker's region and trace switch. */
    SendMessage.Answer header(
            String messageIds,
            int queueId,
            long queueOffset,
            @Nullable String uniqueKey,
            @Nullable String recallHandle);

    /** Counts messages as stored, and builds the response. */
    Reply stored(Appended appended, @Nullable String recallHandle);

    /** Responds once an append has completed. */
    default CompletionStage<Reply> respond(CompletableFuture<Appended> append) {
        return append.handle((appended, failure) -> stored(StoreResponses.outcome(appended, failure), null));
    }
}
