package io.pharos.protocol.internal.pull;

import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * A pull that continues where an earlier one ended, as opposed to a seek. A master whose log may have lost that
 * position moves the consumer back. Apache RocketMQ ignores the field.
 *
 * @param logId from the last response of a master
 */
public record ContinuedPull(PullMessage pull, String logId) implements Request {
    /** In the request, and in a master's response to a {@link PullMessage#BULK} pull. */
    public static final String LOG_ID = "pharosLogId";

    @Override
    public RequestSpec<?> spec() {
        return pull.spec();
    }

    @Override
    public ExtFields toExt() {
        return withLogId(pull.toExt(), logId);
    }

    @Override
    public ByteBuffer body() {
        return pull.body();
    }

    public static ExtFields withLogId(ExtFields fields, String logId) {
        ExtFields.Builder all = ExtFields.builder();
        fields.forEach(all::put);
        return all.put(LOG_ID, logId).build();
    }
}
