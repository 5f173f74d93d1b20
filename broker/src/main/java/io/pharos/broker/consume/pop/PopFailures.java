package io.pharos.broker.consume.pop;

import io.pharos.broker.client.stats.RecentFailures;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.internal.retry.RetryDelays;
import io.pharos.protocol.internal.retry.RetryFields;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies a group's backoff to the changes of invisible time that mean a failure, and records their causes. Thread-safe. */
record PopFailures(PopService service, PopClient.Members members, RecentFailures recent) {
    /** Enough for the sender to store a dead letter. */
    private static final long GIVE_UP_MILLIS = 30_000;

    /** {@code apply} makes the change. */
    CompletionStage<Reply> handle(
            ChangeInvisibleTime sent,
            GroupQueue queue,
            Exchange exchange,
            Function<ChangeInvisibleTime, CompletionStage<ChangeInvisibleTime.Answer>> apply) {
        ExtFields header = exchange.command().ext();
        String messageId = header.get(RetryFields.FAILED);
        if (sent.delivery().liteTopic() != null || messageId == null) {
            return apply.apply(isDefaultOfApache(sent, queue, exchange) ? withBackoff(sent, queue) : sent)
                    .thenApply(answer -> Reply.ok(answer.toExt()));
        }
        int retries = service.retries(queue, sent.delivery().offset());
        if (header.get(RetryFields.GIVES_UP) != null
                && retries >= service.maxRetries(queue.group())
                && !service.attempts().isFree(sent)) {
            return apply.apply(new ChangeInvisibleTime(sent.delivery(), GIVE_UP_MILLIS, false))
                    .thenApply(answer -> Reply.ok(Networks.plus(answer.toExt(), RetryFields.GIVES_UP, "true")));
        }
        ChangeInvisibleTime request = header.get(RetryFields.BY_POLICY) == null ? sent : withBackoff(sent, queue);
        String cause = header.get(RetryFields.CAUSE);
        boolean blocksQueue = header.get(RetryFields.BLOCKS_QUEUE) != null;
        return apply.apply(request).thenApply(answer -> {
            long nextAt = answer.popTime() + answer.invisibleMillis();
            GetFailures.Failure failure = new GetFailures.Failure(
                    queue.groupTopic().subscription().topic(),
                    queue.queueId(),
                    request.delivery().offset(),
                    messageId,
                    retries + 1,
                    nextAt - request.invisibleMillis(),
                    nextAt,
                    0,
                    cause == null ? null : FailureCause.of(cause));
            recent.add(queue.group(), new RecentFailures.Entry(failure, queue.topic(), blocksQueue));
            return Reply.ok(answer.toExt());
        });
    }

    /** Apache RocketMQ's push consumer changes the time only after a failure, and its listener may choose a delay. */
    private boolean isDefaultOfApache(ChangeInvisibleTime request, GroupQueue queue, Exchange exchange) {
        if (request.suspend()
                || request.delivery().liteTopic() != null
                || exchange.connection() instanceof VerifiedConnection
                || !members.isPushConsumer(queue.group(), exchange.connection())
                || backoffOf(queue) == null) {
            return false;
        }
        int retries = service.retries(queue, request.delivery().offset());
        // After its default limit, that client derives the delay from the message's age.
        return retries >= RetryPolicy.DEFAULT_RETRIES
                || request.invisibleMillis() == RetryDelays.byDefault(retries).toMillis();
    }

    private @Nullable RetryBackoff backoffOf(GroupQueue queue) {
        return RetryPolicy.of(service.settingsOf(queue.group())).backoff();
    }

    private ChangeInvisibleTime withBackoff(ChangeInvisibleTime request, GroupQueue queue) {
        int retries = service.retries(queue, request.delivery().offset());
        RetryBackoff backoff = backoffOf(queue);
        Duration delay = backoff == null ? RetryDelays.byDefault(retries) : backoff.after(retries);
        return new ChangeInvisibleTime(request.delivery(), delay.toMillis(), request.suspend());
    }
}
