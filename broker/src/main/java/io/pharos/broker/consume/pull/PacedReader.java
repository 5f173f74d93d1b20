package io.pharos.broker.consume.pull;

import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadPermit;
import io.pharos.broker.core.queue.ReadRateLimits;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.store.QueueName;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads for pulls within the rates of their consumer groups. If a read is never started, for example because the disk's
 * pool is full, its permit counts as used. Thread-safe.
 */
record PacedReader(PullReader reader, QueueSource source) {
    static QueueName queueOf(PullMessage request) {
        return new QueueName(request.topic(), request.queueId());
    }

    /** Null if the pull must wait for its turn. */
    @Nullable
    ReadPermit permit(@Nullable ReadPacer pacer, PullMessage request, long offset) {
        return pacer == null
                ? ReadPermit.UNLIMITED
                : ReadPermit.take(pacer, source, queueOf(request), offset, Math.max(1, request.maxMessages()));
    }

    /** As {@link PullReader#readNow}. After a null result, the permit is still valid for {@link #read}. */
    @Nullable
    ReadResult readNow(PullMessage request, long offset, TagSelection tags, ReadPermit permit) {
        ReadResult result = reader.readNow(within(permit, request), offset, tags);
        if (result != null) {
            permit.settle(result);
        }
        return result;
    }

    /** As {@link PullReader#read}. */
    CompletableFuture<ReadResult> read(PullMessage request, long offset, TagSelection tags, ReadPermit permit) {
        return reader.read(within(permit, request), offset, tags)
                .whenComplete((result, failure) -> permit.settle(result));
    }

    private static PullMessage within(ReadPermit permit, PullMessage request) {
        return shortened(request, permit.maxMessages(), permit.maxBytes());
    }

    /** A bulk pull could otherwise use minutes of a user's or a topic's rate, and stop their other consumers. */
    static PullMessage withinBurst(PullMessage request, @Nullable String user, ReadRateLimits limits) {
        return request.has(PullMessage.BULK)
                ? shortened(request, Integer.MAX_VALUE, limits.burstBytes(user, request.topic()))
                : request;
    }

    /** A bulk pull ignores the number of messages, so it becomes an ordinary one if that number is limited. */
    private static PullMessage shortened(PullMessage request, int messages, int bytes) {
        boolean counted = messages != Integer.MAX_VALUE;
        if (!counted && bytes == Integer.MAX_VALUE) {
            return request;
        }
        int maxBytes = Math.min(PullReader.maxBytes(request), bytes);
        return new PullMessage(
                request.lite(),
                request.consumerGroup(),
                request.topic(),
                request.queueId(),
                request.queueOffset(),
                Math.min(request.maxMessages(), messages),
                counted ? request.sysFlag() & ~PullMessage.BULK : request.sysFlag(),
                request.commitOffset(),
                request.suspendMillis(),
                request.subscription(),
                request.subVersion(),
                request.expressionType(),
                maxBytes);
    }
}
