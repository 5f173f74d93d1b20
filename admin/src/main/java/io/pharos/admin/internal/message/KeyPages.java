package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.UnsearchedTier;
import io.pharos.protocol.message.MessageRecord;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Queries one broker by key. A broker limits the work and the results of each request. */
final class KeyPages {
    /** Each takes about 2 s. */
    private static final int MAX_REQUESTS = 15;

    private KeyPages() {}

    /**
     * Repeats a query for older messages until it is complete, or has found enough.
     *
     * @param isEnough receives the number of records so far
     * @throws AdminException if the search stays incomplete, after the records so far were delivered
     */
    static void search(
            BrokerClient broker, QueryMessage query, IntPredicate isEnough, Consumer<MessageRecord> records) {
        Set<Long> seen = new HashSet<>();
        long toMillis = query.endTimestamp();
        for (int requests = 1; ; requests++) {
            Command response = broker.call(
                    new QueryMessage(
                            query.topic(),
                            query.key(),
                            query.maxNum(),
                            query.beginTimestamp(),
                            toMillis,
                            query.indexType(),
                            null,
                            false),
                    ResponseCode.QUERY_NOT_FOUND);
            if (response.code() == ResponseCode.SUCCESS) {
                AdminClient.decode(broker.name(), response.body(), QueueCursor::records).stream()
                        .filter(record -> seen.add(record.physicalOffset()))
                        .forEach(records);
            }
            String field = response.ext().get(UnsearchedTier.FIELD);
            if (field == null || isEnough.test(seen.size())) {
                return;
            }
            long unsearched = AdminClient.decode(broker.name(), field, Long::parseLong);
            if (unsearched >= toMillis || requests == MAX_REQUESTS) {
                throw AdminException.rejected(UnsearchedTier.describe(unsearched));
            }
            toMillis = unsearched;
        }
    }
}
