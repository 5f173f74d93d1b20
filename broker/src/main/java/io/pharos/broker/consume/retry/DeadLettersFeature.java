package io.pharos.broker.consume.retry;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.internal.group.GetResentLetters;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import io.pharos.store.QueueName;
import io.pharos.store.StoreRefused;
import java.io.IOException;

/** Lets operators drop chosen dead letters, or mark them as resent. */
public final class DeadLettersFeature implements Feature {
    /** An entry, and its copies while a snapshot is written. */
    private static final int RETAINED_PER_LETTER = 32;

    private final DroppedLetters dropped = new DroppedLetters();
    private final ResentLetters resent = new ResentLetters(dropped);
    private final Offsets offsets;
    private final StorageFeature storage;
    private final Topics topics;
    private final MemoryAccount memory;

    public DeadLettersFeature(FeatureContext context, StorageFeature storage, Topics topics, Offsets offsets) {
        this.offsets = offsets;
        this.storage = storage;
        this.topics = topics;
        memory = context.memory()
                .open("dropped_dead_letters", MemoryBudget.Kind.STORED, RETAINED_PER_LETTER)
                .countBy(() -> dropped.size() + resent.size());
    }

    public DroppedLetters dropped() {
        return dropped;
    }

    public ResentLetters resent() {
        return resent;
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(dropped);
        broker.requests(RequestDescriptor.operator(DropDeadLetters.SPEC, Action.DELETE)
                        .onTopic(DropDeadLetters::topic))
                .on(
                        broker.pool(Pool.ADMIN),
                        DropDeadLetters.SPEC,
                        Handler.answering((request, exchange) -> add(dropped, request, 0, exchange)));
        broker.state(resent);
        // These are the rights that reading and resending the letters take.
        broker.requests(
                        RequestDescriptor.client(MarkResentLetters.SPEC, Action.SUB)
                                .on(
                                        mark -> mark.letters().group(),
                                        mark -> mark.letters().topic()),
                        RequestDescriptor.client(GetResentLetters.SPEC, Action.SUB)
                                .onTopic(GetResentLetters::topic)
                                .onAnyReplica())
                .on(broker.pool(Pool.ADMIN), MarkResentLetters.SPEC, Handler.answering(this::mark))
                .on(broker.pool(Pool.ADMIN), GetResentLetters.SPEC, Handler.answering(this::listResent));
    }

    private Reply listResent(GetResentLetters request, Exchange exchange) {
        return Reply.ok(GetResentLetters.encode(resent.offsetsFrom(new QueueName(request.topic(), request.queueId()), 0)
                .boxed()
                .toList()));
    }

    private Reply mark(MarkResentLetters request, Exchange exchange) {
        DropDeadLetters letters = request.letters();
        long passed = offsets.find(MarkResentLetters.RESEND_GROUP, letters.topic(), letters.queueId())
                .orElse(0);
        Reply reply = add(resent, letters, passed, exchange);
        try {
            // A tool sends no offsets first, to be sure that it can mark what it resends.
            storage.state().requireLevel(resent);
        } catch (StoreRefused refused) {
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "change not stored: " + refused.getMessage());
        }
        return reply;
    }

    /** The set needs no entries before {@code neededFrom}. */
    private Reply add(LetterSet set, DropDeadLetters request, long neededFrom, Exchange exchange) {
        String topic = request.topic();
        if (topics.find(topic) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "group " + Quoted.bounded(request.group()) + " has no dead letters here");
        }
        try {
            long min = Math.max(neededFrom, storage.store().minOffset(topic, request.queueId()));
            check(set, request, min, storage.store().maxOffset(topic, request.queueId()));
            if (!request.offsets().isEmpty()) {
                storage.state()
                        .changesOf(set)
                        .commit(LetterSet.record(new QueueName(topic, request.queueId()), min, request.offsets()));
                Audit.changed(
                        "dead letters " + set.name(),
                        topic + " queue " + request.queueId(),
                        Who.of(exchange),
                        "stored",
                        request.offsets().toString());
            }
        } catch (IOException failure) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "dead letters not " + set.name() + ": " + failure.getMessage());
        }
        return Reply.OK;
    }

    private void check(LetterSet set, DropDeadLetters request, long min, long max) {
        for (long offset : request.offsets()) {
            if (offset >= max) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "queue " + request.queueId() + " of " + Quoted.bounded(request.topic()) + " has no offset "
                                + offset + "; it ends at " + max);
            }
        }
        if (set.countFrom(request.topic(), request.queueId(), min)
                        + request.offsets().size()
                > DropDeadLetters.MAX_PER_QUEUE) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "at most " + DropDeadLetters.MAX_PER_QUEUE
                            + " letters of a queue can be " + set.name() + " singly; run 'pharos topic purge "
                            + Quoted.bounded(request.topic()) + "'");
        }
        memory.require(request.offsets().size(), ResponseCode.SYSTEM_ERROR, "dead letters not " + set.name());
    }
}
