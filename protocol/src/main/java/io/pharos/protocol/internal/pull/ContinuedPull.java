package io.pharos.protocol.internal.pull;

import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * A pull or commit whose offset continues earlier pulls, as opposed to a seek. If the queue has lost that offset since, the master
 * moves the consumer back and ignores the commit. Apache RocketMQ ignores the field.
 *
 * @param logId the queue's generation, from the last response that named one
 */
public record ContinuedPull(Request request, String logId) implements Request {
    /** In the request, and in the response to a {@link PullMessage#BULK} pull. */
    public static final String LOG_ID = "pharosLogId";

    /** In a commit, the generation of an offset that the consumer has chosen. A pull leaves the field out instead. */
    public static final String DELIBERATE = "*";

    /** In a commit, marks a listener's seek. Like a tool's commit, it may skip what a reset would deliver again. */
    public static final String SEEK = "!";

    @Override
    public RequestSpec<?> spec() {
        return request.spec();
    }

    @Override
    public ExtFields toExt() {
        return withLogId(request.toExt(), logId);
    }

    @Override
    public ByteBuffer body() {
        return request.body();
    }

    public static ExtFields withLogId(ExtFields fields, String logId) {
        ExtFields.Builder all = ExtFields.builder();
        fields.forEach(all::put);
        return all.put(LOG_ID, logId).build();
    }
}
