package io.pharos.broker.consume.pull;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.stats.PullObserver;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.broker.state.position.Redirect;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.pull.UnreadResponses;
import io.pharos.remoting.Connection;
import io.pharos.remoting.internal.PausableConnection;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Reads the messages for pulls, and encodes the responses. Thread-safe. */
final class PullReader {
    private static final int MAX_BYTES = 4 * 1024 * 1024;
    private static final int MAX_EXCESS_OUTPUT_BYTES = 512 * 1024;

    private final QueueSource source;
    private final PullProgress progress;
    private final PullObserver observer;
    private final SqlFilters filters;
    private final Executor disk;
    private final Clock clock;

    PullReader(
            QueueSource source,
            PullProgress progress,
            PullObserver observer,
            SqlFilters filters,
            Executor disk,
            Clock clock) {
        this.source = source;
        this.progress = progress;
        this.observer = observer;
        this.filters = filters;
        this.disk = disk;
        this.clock = clock;
    }

    /** Where a read that may block runs. */
    Executor executorFor(TagSelection tags) {
        return tags.isSql() ? filters.executor() : disk;
    }

    /** Null if the read would wait for the disk or run an SQL92 filter. */
    @Nullable
    ReadResult readNow(PullMessage request, long offset, TagSelection tags) {
        if (tags.isSql()) {
            return null;
        }
        long startNanos = clock.monotonicNanos();
        try {
            ReadResult result = source.readNow(readOf(request, offset, tags));
            return result == null ? null : observed(result, startNanos);
        } catch (IOException failure) {
            throw unreadable(failure);
        }
    }

    /** To be called on {@link #executorFor}. */
    CompletableFuture<ReadResult> read(PullMessage request, long offset, TagSelection tags) {
        long startNanos = clock.monotonicNanos();
        return source.read(readOf(request, offset, tags), Runnable::run).handle((result, failure) -> {
            if (failure == null) {
                return observed(result, startNanos);
            }
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            throw cause instanceof IOException unreadable ? unreadable(unreadable) : new CompletionException(cause);
        });
    }

    private QueueRead readOf(PullMessage request, long offset, TagSelection tags) {
        TagFilter byTags = tags.isAll() ? TagFilter.ALL : tags;
        TagFilter filter = tags.isSql() ? filters.forRead(request.topic(), tags::sqlFor) : byTags;
        LongPredicate skipped = tags.skipped();
        QueueRead read = new QueueRead(
                        request.topic(),
                        request.queueId(),
                        offset,
                        maxMessages(request),
                        maxBytes(request),
                        skipped == null ? filter : new SkippingFilter(filter, skipped))
                .by(request.consumerGroup(), false);
        // The tools show every stored message.
        return request.consumerGroup().equals(Pulling.TOOLS_GROUP)
                ? read
                : read.receivedBy(request.consumerGroup(), Long.MAX_VALUE);
    }

    static int maxBytes(PullMessage request) {
        Integer requested = request.maxBytes();
        return requested == null || requested <= 0 ? MAX_BYTES : requested;
    }

    private static int maxMessages(PullMessage request) {
        if (!request.has(PullMessage.BULK)) {
            return Math.max(1, request.maxMessages());
        }
        return request.has(InnerBatch.PULL_FLAG) ? MessageStore.WHOLE_BATCHES : MessageStore.NO_COUNT_LIMIT;
    }

    private ReadResult observed(ReadResult result, long beganNanos) {
        observer.looked(result.status() == Found.Status.FOUND, clock.monotonicNanos() - beganNanos);
        return result;
    }

    private static RequestFailed unreadable(IOException failure) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, "store getMessage return null: " + failure.getMessage());
    }

    long maxOffset(PullMessage request) {
        try {
            return source.maxOffset(request.topic(), request.queueId());
        } catch (IOException unreadable) {
            // The read that follows fails too, and reports the error to the client.
            return Long.MAX_VALUE;
        }
    }

    Reply reply(PullMessage request, QueueCaller caller, QueueHandoverRule handover, ReadResult found) {
        Connection connection = caller.connection();
        if (wouldPileUp(connection, found)) {
            // The connection is not read until its output has drained, so the next pull waits in the socket.
            found.release();
            PullMessage.Answer same = new PullMessage.Answer(0, request.queueOffset(), found.min(), found.max());
            return new Reply(
                    ResponseCode.PULL_RETRY_IMMEDIATELY, UnreadResponses.REMARK, same.toExt(), Command.NO_BODY);
        }
        PullMessage.Answer header = new PullMessage.Answer(0, found.next(), found.min(), found.max());
        progress.pulled(
                request.consumerGroup(),
                request.topic(),
                request.queueId(),
                request.queueOffset(),
                found.next(),
                connection.id());
        int code = responseCode(found.status(), request.queueOffset());
        handover.responded(
                caller, request.queueOffset(), code == ResponseCode.SUCCESS ? found.next() : request.queueOffset());
        if (code != ResponseCode.SUCCESS) {
            found.release();
            return new Reply(code, found.status().name(), header.toExt(), Command.NO_BODY);
        }
        observer.given(request.consumerGroup(), request.topic(), request.queueId(), found.messages(), found.bytes());
        return new Reply(
                code,
                found.status().name(),
                header.toExt(),
                Command.NO_BODY,
                new LentBody(found.buffers(), found::release));
    }

    /** Unlike records in the commit log, unpacked messages and those of tiered storage use memory until they are sent. */
    private static boolean wouldPileUp(Connection connection, ReadResult found) {
        return connection instanceof PausableConnection socket
                && socket.excessOutputBytes() > MAX_EXCESS_OUTPUT_BYTES
                && !found.buffers().stream().allMatch(ByteBuffer::isDirect);
    }

    Reply redirected(PullMessage request, Connection connection, Redirect redirect) {
        long offset = redirect.offset();
        if (redirect.reason() == Redirect.Reason.CONSUMED_MEANWHILE) {
            progress.pulled(
                    request.consumerGroup(), request.topic(), request.queueId(), offset, offset, connection.id());
        }
        int code = redirect.dropsBuffer() ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.PULL_RETRY_IMMEDIATELY;
        return at(request, offset, code, redirect.reason().name());
    }

    /** The response of an empty queue, which every client takes as no error. */
    Reply paused(PullMessage request, Connection connection) {
        long offset = request.queueOffset();
        progress.pulled(request.consumerGroup(), request.topic(), request.queueId(), offset, offset, connection.id());
        return at(request, offset, ResponseCode.PULL_NOT_FOUND, "GROUP_PAUSED");
    }

    /** The same for a queue that the group pops. It counts as no delivery, because the pull's offset may be old. */
    Reply popped(PullMessage request) {
        return at(request, request.queueOffset(), ResponseCode.PULL_NOT_FOUND, "QUEUE_POPPED");
    }

    /** A response without messages that says where to continue. */
    private Reply at(PullMessage request, long offset, int code, String remark) {
        try {
            long min = source.minOffset(request.topic(), request.queueId());
            long max = source.maxOffset(request.topic(), request.queueId());
            PullMessage.Answer header = new PullMessage.Answer(0, offset, min, max);
            return new Reply(code, remark, header.toExt(), Command.NO_BODY);
        } catch (IOException failure) {
            throw unreadable(failure);
        }
    }

    /** Source: Apache RocketMQ's {@code PullMessageProcessor.composeResponseHeader}. */
    static int responseCode(Found.Status status, long requested) {
        return switch (status) {
            case FOUND -> ResponseCode.SUCCESS;
            case NO_MATCHED_MESSAGE -> ResponseCode.PULL_RETRY_IMMEDIATELY;
            case NO_MATCHED_LOGIC_QUEUE, NO_MESSAGE_IN_QUEUE ->
                requested == 0 ? ResponseCode.PULL_NOT_FOUND : ResponseCode.PULL_OFFSET_MOVED;
            case OFFSET_OVERFLOW_ONE -> ResponseCode.PULL_NOT_FOUND;
            case OFFSET_OVERFLOW_BADLY, OFFSET_TOO_SMALL -> ResponseCode.PULL_OFFSET_MOVED;
        };
    }
}
