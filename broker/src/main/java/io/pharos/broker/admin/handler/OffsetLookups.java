package io.pharos.broker.admin.handler;

import io.pharos.broker.state.position.Positions;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.RequestTable;
import io.pharos.store.QueueName;
import java.util.function.Function;

/** Records the offsets that a connection looks up, because a consumer that starts or seeks there has no outdated offset. */
final class OffsetLookups {
    private final RequestTable.Builder table;
    private final Positions positions;

    private OffsetLookups(RequestTable.Builder table, Positions positions) {
        this.table = table;
        this.positions = positions;
    }

    /** Wraps the handlers, which must be in the table. */
    static void record(RequestTable.Builder table, Positions positions) {
        OffsetLookups lookups = new OffsetLookups(table, positions);
        lookups.add(
                QueryConsumerOffset.SPEC.code(),
                QueryConsumerOffset.class,
                query -> new QueueName(query.topic(), query.queueId()));
        lookups.add(GetMaxOffset.SPEC.code(), GetMaxOffset.class, max -> new QueueName(max.topic(), max.queueId()));
        lookups.add(GetMinOffset.SPEC.code(), GetMinOffset.class, min -> new QueueName(min.topic(), min.queueId()));
        lookups.add(
                SearchOffsetByTimestamp.SPEC.code(),
                SearchOffsetByTimestamp.class,
                search -> new QueueName(search.topic(), search.queueId()));
    }

    private <Q extends Request> void add(int code, Class<Q> type, Function<Q, QueueName> queueOf) {
        table.intercept(code, (request, exchange, handler) -> {
            QueueName queue = queueOf.apply(type.cast(request));
            String group = request instanceof QueryConsumerOffset query ? query.consumerGroup() : "";
            String generation = positions.generation(queue.topic());
            return handler.get().thenApply(reply -> {
                positions.lookedUp(
                        exchange.connection(), group, queue.topic(), queue.queueId(), generation, offsetIn(reply));
                long connectionId = exchange.connection().id();
                if (request instanceof GetMinOffset) {
                    positions.endLookups().lookedUpFirst(connectionId, queue.topic(), queue.queueId());
                } else if (request instanceof GetMaxOffset) {
                    positions.endLookups().lookedUpEnd(connectionId, queue.topic(), queue.queueId(), offsetIn(reply));
                }
                return reply;
            });
        });
    }

    /** The four responses have the same header. One without an offset may name the group's start instead. */
    private static long offsetIn(Reply reply) {
        String start = reply.ext().get(QueryConsumerOffset.ADDED_QUEUE_OFFSET);
        if (start != null) {
            return Long.parseLong(start);
        }
        return reply.code() == ResponseCode.SUCCESS
                ? GetMaxOffset.Answer.from(reply.ext()).offset()
                : 0;
    }
}
