package io.pharos.app.messaging;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.client.error.UnavailableException;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads and stores a group's offsets without joining it. It needs only a consumer's rights. Not thread-safe. */
final class GroupOffsets {
    private final Supplier<AdminClient> admin;
    private final String group;
    private final Map<String, BrokerClient> masters = new HashMap<>();

    /** {@code admin} is called only when a request is needed, which it is not for most groups. */
    GroupOffsets(Supplier<AdminClient> admin, String group) {
        this.admin = admin;
        this.group = group;
    }

    OptionalLong find(MessageQueue queue) {
        Command response = onMaster(
                queue,
                broker -> broker.call(
                        new QueryConsumerOffset(group, queue.topic(), queue.queueId(), false),
                        ResponseCode.QUERY_NOT_FOUND));
        return response.code() == ResponseCode.SUCCESS
                ? OptionalLong.of(
                        AdminClient.decode(queue.brokerName(), response.ext(), QueryConsumerOffset.Answer::from)
                                .offset())
                : OptionalLong.empty();
    }

    void commit(MessageQueue queue, long offset) {
        var unused = onMaster(queue, broker -> {
            broker.commit(group, queue.topic(), queue.queueId(), offset);
            return offset;
        });
    }

    /** Stores the offset of a start, unless the group has an offset in the queue. */
    void initialize(MessageQueue queue, FromOption start) {
        if (find(queue).isEmpty()) {
            commit(queue, offsetOf(queue, start));
        }
    }

    /** Whether a queue has messages after the group's offset or, without one, after a start. */
    boolean hasBacklog(MessageQueue queue, FromOption start) {
        long offset = find(queue).orElseGet(() -> offsetOf(queue, start));
        return range(queue).countFrom(offset) > 0;
    }

    private long offsetOf(MessageQueue queue, FromOption start) {
        Instant time = start.time();
        if (time != null) {
            return onMaster(queue, broker -> broker.offsetAt(queue.topic(), queue.queueId(), time));
        }
        return start.equals(FromOption.LATEST)
                ? range(queue).max()
                : range(queue).min();
    }

    private QueueRange range(MessageQueue queue) {
        return onMaster(queue, broker -> broker.range(queue.topic(), queue.queueId()));
    }

    /** Throws {@link UnavailableException}, as a consumer would, unless the request lacks a right. */
    <T> T onMaster(MessageQueue queue, Function<BrokerClient, T> request) {
        try {
            return request.apply(masters.computeIfAbsent(queue.brokerName(), name -> Survey.one(admin.get(), name)));
        } catch (AdminException failure) {
            if (failure.isMissingRight()) {
                throw failure;
            }
            // The master may have changed.
            masters.remove(queue.brokerName());
            throw new UnavailableException(failure.getMessage(), failure);
        }
    }
}
