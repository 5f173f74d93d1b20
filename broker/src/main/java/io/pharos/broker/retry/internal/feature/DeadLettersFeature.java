package io.pharos.broker.retry.internal.feature;

import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.broker.feature.internal.FeatureContext;
import io.pharos.broker.feature.internal.Pool;
import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.memory.internal.MemoryBudget;
import io.pharos.broker.request.internal.Action;
import io.pharos.broker.request.internal.RequestDescriptor;
import io.pharos.broker.retry.internal.DroppedLetters;
import io.pharos.broker.state.internal.ChangeLog;
import io.pharos.broker.storage.internal.feature.StorageFeature;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import io.pharos.store.QueueName;
import java.io.IOException;

/** Lets operators drop single dead letters. */
public final class DeadLettersFeature implements Feature {
    /** An entry, and its copies while a snapshot is written. */
    private static final int RETAINED_PER_LETTER = 32;

    private final DroppedLetters dropped = new DroppedLetters();
    private final StorageFeature storage;
    private final Topics topics;
    private final MemoryAccount memory;
    private final ChangeLog log;

    public DeadLettersFeature(FeatureContext context, StorageFeature storage, Topics topics) {
        this.storage = storage;
        this.topics = topics;
        log = storage.state().changesOf(dropped);
        memory = context.memory()
                .open("dropped_dead_letters", MemoryBudget.Kind.STORED, RETAINED_PER_LETTER)
                .countBy(dropped::size);
    }

    public DroppedLetters dropped() {
        return dropped;
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(dropped);
        broker.requests(RequestDescriptor.operator(DropDeadLetters.SPEC, Action.DELETE)
                        .onTopic(DropDeadLetters::topic))
                .on(broker.pool(Pool.ADMIN), DropDeadLetters.SPEC, Handler.answering(this::drop));
    }

    private Reply drop(DropDeadLetters request, Exchange exchange) {
        String topic = request.topic();
        if (topics.find(topic) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "group " + Quoted.bounded(request.group()) + " has no dead letters here");
        }
        try {
            long min = storage.store().minOffset(topic, request.queueId());
            check(request, min, storage.store().maxOffset(topic, request.queueId()));
            if (!request.offsets().isEmpty()) {
                log.commit(DroppedLetters.record(new QueueName(topic, request.queueId()), min, request.offsets()));
                Audit.changed(
                        "dead letters dropped",
                        topic + " queue " + request.queueId(),
                        Who.of(exchange),
                        "stored",
                        request.offsets().toString());
            }
        } catch (IOException failure) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "dead letters not dropped: " + failure.getMessage());
        }
        return Reply.OK;
    }

    private void check(DropDeadLetters request, long min, long max) {
        for (long offset : request.offsets()) {
            if (offset >= max) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "queue " + request.queueId() + " of " + Quoted.bounded(request.topic()) + " has no offset "
                                + offset + "; it ends at " + max);
            }
        }
        if (dropped.countFrom(request.topic(), request.queueId(), min)
                        + request.offsets().size()
                > DroppedLetters.MAX_PER_QUEUE) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "at most " + DroppedLetters.MAX_PER_QUEUE
                            + " letters of a queue can be dropped singly; run 'pharos topic purge "
                            + Quoted.bounded(request.topic()) + "'");
        }
        memory.require(request.offsets().size(), ResponseCode.SYSTEM_ERROR, "dead letters not dropped");
    }
}
