package io.pharos.broker.consume.pop;

import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * A change of the invisible time that a front end makes on a consumer's behalf. The broker refuses it with 208 if the
 * consumer has chosen a time itself, perhaps through another broker. Apache RocketMQ's brokers ignore the condition.
 *
 * @param expectedVisibleAt wall clock time at which the front end expects the lease to expire
 */
public record RenewLease(ChangeInvisibleTime change, long expectedVisibleAt) implements Request {
    /** The expected time of a request without a condition. */
    public static final long ANY = -1;

    private static final String FIELD = "expectedVisibleAt";

    /** The condition in the header of a CHANGE_MESSAGE_INVISIBLETIME request, or {@link #ANY}. */
    public static long conditionOf(ExtFields ext) {
        return ext.get(FIELD) == null
                ? ANY
                : new FieldReader(ChangeInvisibleTime.SPEC.name(), ext).number(FIELD, 0, Long.MAX_VALUE);
    }

    @Override
    public RequestSpec<?> spec() {
        return ChangeInvisibleTime.SPEC;
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder fields = ExtFields.builder();
        change.toExt().forEach(fields::put);
        return fields.put(FIELD, expectedVisibleAt).build();
    }
}
