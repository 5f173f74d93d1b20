package io.pharos.broker.send.dedup;

import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.send.timer.Timers;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.mirror.ReadSavedTail;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stores only the new messages of a send to a topic with a deduplication window. */
final class DedupStage implements SendStage {
    private final Deduplicator deduplicator;
    private final Timers timers;
    private final RecoveredSends recovered;

    DedupStage(Deduplicator deduplicator, Timers timers, RecoveredSends recovered) {
        this.deduplicator = deduplicator;
        this.timers = timers;
        this.recovered = recovered;
    }

    @Override
    public Position position() {
        return Position.DEDUPLICATE;
    }

    @Override
    public boolean concerns(SendMessage request, TopicConfig topic) {
        return Deduplication.windowOf(topic) > 0
                && !SendChecks.isRetry(topic)
                && !Deduplication.TOOLS_GROUP.equals(request.producerGroup());
    }

    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        DedupReplies replies = new DedupReplies(send, Deduplication.windowOf(send.topic()));
        if (send.request().batch()) {
            return storeBatch(messages, send, replies);
        }
        // A cancellation may have the unique key of the timer that it names.
        if (Timers.isCancellation(messages.get(0))) {
            return next.store(messages);
        }
        RecoveredSends rule = ReadSavedTail.RESEND_GROUP.equals(send.request().producerGroup()) ? recovered : null;
        return deduplicator.admit(messages, replies.windowMillis(), send.isTransactional(), rule, verdict -> {
            Original first = verdict.original(0);
            if (first == null) {
                return next.store(verdict.fresh()).thenApply(replies::fresh);
            }
            String handle = first.dueMillis() == 0 || first.uniqueKey() == null || first.appended() == null
                    ? null
                    : timers.recallHandle(send.topic().name(), first.uniqueKey(), first.dueMillis(), first.appended());
            return CompletableFuture.completedFuture(replies.repeated(first, handle));
        });
    }

    /** Appends a batch itself, because the receipts need the position of each new message. */
    private CompletionStage<Reply> storeBatch(List<Message> messages, Send send, DedupReplies replies) {
        return deduplicator.admit(messages, replies.windowMillis(), false, null, verdict -> {
            List<Message> fresh = verdict.fresh();
            if (fresh.isEmpty()) {
                return CompletableFuture.completedFuture(replies.mixed(verdict, null));
            }
            return deduplicator
                    .append(fresh, send.packed(), send.waitsForStore())
                    .handle((result, failure) -> {
                        Appended appended = StoreResponses.outcome(result, failure);
                        Reply stored = send.stored(appended, null);
                        return fresh.size() == verdict.size()
                                ? replies.fresh(stored)
                                : replies.mixed(verdict, appended);
                    });
        });
    }
}
