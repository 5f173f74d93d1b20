package io.pharos.protocol.internal.pop;

import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.pull.BulkPop;
import org.jspecify.annotations.Nullable;

/**
 * A pop or a notification request with the id of its client. Tools show by it who holds a message, and a group that broadcasts
 * has an instance for each id. Other brokers ignore the fields.
 *
 * @param subscribedMillisAgo for how long the client has had the topic; 0 if it waits for this response before it counts as
 *     subscribed
 * @param batchSize raises the limit of a gRPC receive as a {@link BulkPop} does, without its other effects; 0 for none
 * @param stateless whether the client keeps no connection, so that the broker cannot notice its crash
 */
public record NamedPop(Request pop, String clientId, long subscribedMillisAgo, int batchSize, boolean stateless)
        implements Request {
    /** How long a client that subscribes waits for the response at least. */
    public static final long JOIN_MILLIS = 2_000;

    /** The age of a subscription whose start is unknown. */
    public static final long JUST_SUBSCRIBED = 1;

    private static final String AGE_FIELD = "pharosSubscribedAgo";
    private static final String BATCH_SIZE_FIELD = "pharosBatchSize";
    private static final String STATELESS_FIELD = "pharosStateless";
    private static final String FIELD = "pharosClientId";
    private static final int MAX_ID_CHARS = 255;

    public NamedPop(Request pop, String clientId) {
        this(pop, clientId, JUST_SUBSCRIBED);
    }

    public NamedPop(Request pop, String clientId, long subscribedMillisAgo) {
        this(pop, clientId, subscribedMillisAgo, 0, false);
    }

    /** The batch size in the header of a pop; 0 if it has none. */
    public static int batchSizeOf(ExtFields request) {
        Long size = new FieldReader("POP_MESSAGE", request).optionalNumber(BATCH_SIZE_FIELD, 1, Integer.MAX_VALUE);
        return size == null ? 0 : (int) Math.min(size, BulkPop.MAX_MESSAGES);
    }

    /** Reads the header of a pop. */
    public static boolean isStateless(ExtFields request) {
        return request.get(STATELESS_FIELD) != null;
    }

    /** The age in the header of a pop. */
    public static long subscribedMillisAgoOf(ExtFields request) {
        String age = request.get(AGE_FIELD);
        try {
            return age == null ? JUST_SUBSCRIBED : Math.max(0, Long.parseLong(age));
        } catch (NumberFormatException malformed) {
            return JUST_SUBSCRIBED;
        }
    }

    /** A receipt of a broadcast has its instance as its revive queue id, which clients return unchanged. 0 for another receipt. */
    public static int instanceOf(int reviveQueueId) {
        return reviveQueueId > PopReceipt.ORDERED ? reviveQueueId : 0;
    }

    /** The id in the header of a pop, cut to a bounded length; null if it has none. */
    public static @Nullable String clientIdOf(ExtFields request) {
        String id = request.get(FIELD);
        return id == null || id.length() <= MAX_ID_CHARS ? id : id.substring(0, MAX_ID_CHARS);
    }

    @Override
    public RequestSpec<?> spec() {
        return pop.spec();
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder all = ExtFields.builder();
        pop.toExt().forEach(all::put);
        if (subscribedMillisAgo != JUST_SUBSCRIBED) {
            all.put(AGE_FIELD, Long.toString(subscribedMillisAgo));
        }
        if (batchSize > 0) {
            all.put(BATCH_SIZE_FIELD, batchSize);
        }
        if (stateless) {
            all.put(STATELESS_FIELD, true);
        }
        return all.put(FIELD, clientId).build();
    }
}
