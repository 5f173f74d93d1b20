package io.pharos.client.consumer;

import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.lite.LiteSubscription;
import java.time.Instant;
import java.util.function.Function;

/** Where to start in a queue for which no offset is stored. Immutable. */
public final class StartPosition {
    /** The oldest retained message. */
    public static final StartPosition EARLIEST = new StartPosition(
            queue -> new GetMinOffset(queue.topic(), queue.queueId()),
            LiteSubscription.Start.Type.POLICY,
            LiteSubscription.Start.MIN);

    /** The first message sent after the consumer has started. */
    public static final StartPosition LATEST = new StartPosition(
            queue -> new GetMaxOffset(queue.topic(), queue.queueId(), true),
            LiteSubscription.Start.Type.POLICY,
            LiteSubscription.Start.MAX);

    private final Function<MessageQueue, Request> lookup;
    private final LiteSubscription.Start liteStart;

    private StartPosition(Function<MessageQueue, Request> lookup, LiteSubscription.Start.Type type, long value) {
        liteStart = new LiteSubscription.Start(type, value);
        this.lookup = lookup;
    }

    /** The first message stored at or after a time, by the broker's clock. */
    public static StartPosition at(Instant time) {
        long millis = time.toEpochMilli();
        return new StartPosition(
                queue -> new SearchOffsetByTimestamp(queue.topic(), queue.queueId(), millis, true, null),
                LiteSubscription.Start.Type.TIMESTAMP,
                Math.max(0, millis));
    }

    LiteSubscription.Start toLiteStart() {
        return liteStart;
    }

    Request lookup(MessageQueue queue) {
        return lookup.apply(queue);
    }
}
