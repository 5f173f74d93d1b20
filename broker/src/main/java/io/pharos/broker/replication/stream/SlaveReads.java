package io.pharos.broker.replication.stream;

import io.pharos.base.Scheduler;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.ReplicatedOffsets;
import io.pharos.broker.state.position.Positions;
import io.pharos.broker.state.position.Redirect;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Interceptor;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Adapts pull responses to replication: which replica to pull from next, and offsets that a slave has not reached. */
public record SlaveReads(
        MessageStore store,
        Groups groups,
        ReplicatedOffsets offsets,
        StateLog state,
        Positions positions,
        BooleanSupplier enabled,
        Supplier<ReplicationStatus> status,
        Scheduler timer)
        implements Interceptor {
    private static final Duration LAG_PAUSE = Duration.ofMillis(200);

    @Override
    public CompletionStage<Reply> intercept(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        PullMessage pull = (PullMessage) request;
        boolean isPlainMaster = !enabled.getAsBoolean() && store.fenced().isEmpty();
        String before = isPlainMaster ? null : positions.generation(pull.topic());
        CompletionStage<Reply> response = handler.get();
        if (isPlainMaster && response.toCompletableFuture().isDone()) {
            return response;
        }
        // A master may become a slave while the pull waits.
        String generation = before == null ? positions.generation(pull.topic()) : before;
        return response.thenCompose(reply -> checkedAgainstState(pull, generation, reply))
                .thenCompose(reply -> adapt(pull, exchange, reply));
    }

    /** A slave's queues are ahead of its state, so it can read messages that follow a deletion or a pause that it has not applied yet. */
    private CompletionStage<Reply> checkedAgainstState(PullMessage pull, String generation, Reply reply) {
        if (reply.code() != ResponseCode.SUCCESS || offsets.isMaster() || state.problem() != null) {
            return CompletableFuture.completedFuture(reply);
        }
        return state.appliedTo(store.log().confirmed()).handle((applied, failure) -> {
            if (failure == null
                    && generation.equals(positions.generation(pull.topic()))
                    && !GroupPause.appliesTo(pull.consumerGroup(), groups::find)) {
                return reply;
            }
            Optional.ofNullable(reply.lent()).ifPresent(LentBody::release);
            return retry(pull, PullMessage.Answer.from(reply.ext()));
        });
    }

    private static Reply retry(PullMessage pull, PullMessage.Answer answer) {
        ExtFields same = new PullMessage.Answer(0, pull.queueOffset(), answer.minOffset(), answer.maxOffset()).toExt();
        return new Reply(ResponseCode.PULL_RETRY_IMMEDIATELY, "the slave lags", same, Command.NO_BODY);
    }

    private CompletionStage<Reply> adapt(PullMessage pull, Exchange exchange, Reply reply) {
        if (reply.code() == ResponseCode.PULL_OFFSET_MOVED && store.fenced().isPresent()) {
            PullMessage.Answer answer = PullMessage.Answer.from(reply.ext());
            if (pull.queueOffset() > answer.maxOffset()
                    && !Redirect.Reason.MESSAGES_LOST.name().equals(reply.remark())) {
                // The consumer is ahead of this slave, not wrong. It retries at once, so the response waits.
                CompletableFuture<Reply> later = new CompletableFuture<>();
                Scheduler.Cancellation unused = timer.schedule(LAG_PAUSE, () -> later.complete(retry(pull, answer)));
                return later;
            }
        }
        return CompletableFuture.completedFuture(
                reply.code() == ResponseCode.SUCCESS && enabled.getAsBoolean()
                        ? suggestSlave(pull, exchange, reply)
                        : reply);
    }

    private Reply suggestSlave(PullMessage pull, Exchange exchange, Reply reply) {
        PullMessage.Answer answer = PullMessage.Answer.from(reply.ext());
        GroupConfig group = groups.find(pull.consumerGroup());
        ReplicationStatus now = status.get();
        if (group == null
                || (now.master() ? now.inSyncSlaves() == 0 : now.problem() != null)
                || !isOnDisk(pull, answer)) {
            return reply;
        }
        offsets.sentToSlave(exchange.connection().id(), pull.consumerGroup(), pull.topic(), pull.queueId());
        ExtFields.Builder ext = ExtFields.builder();
        reply.ext()
                .forEach((name, value) -> ext.put(
                        name,
                        name.equals("suggestWhichBrokerId")
                                ? Long.toString(group.whichBrokerWhenConsumeSlowly())
                                : value));
        return new Reply(reply.code(), reply.remark(), ext.build(), reply.body(), reply.lent());
    }

    private boolean isOnDisk(PullMessage pull, PullMessage.Answer answer) {
        try {
            return answer.nextOffset() < answer.maxOffset()
                    && !store.isInMemory(pull.topic(), pull.queueId(), answer.nextOffset() - 1);
        } catch (IOException unreadable) {
            return true;
        }
    }
}
