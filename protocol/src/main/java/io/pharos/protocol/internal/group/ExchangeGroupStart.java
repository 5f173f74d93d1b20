package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * EXCHANGE_GROUP_START (31260): tells another master when a group first subscribed to a topic, and returns what that one knows. An extension.
 *
 * <p>Responses: 0 with the fields of the earlier {@link Moment}, or without fields if neither broker knows one.
 *
 * @param start null if the sender knows none
 */
public record ExchangeGroupStart(
        String group, String topic, @Nullable Moment start) implements Request {
    public static final RequestSpec<ExchangeGroupStart> SPEC =
            new RequestSpec<>(31_260, "EXCHANGE_GROUP_START", ExchangeGroupStart::decode);

    /**
     * The time of a subscription.
     *
     * @param millis since 1970, by the clock of the broker that has recorded it
     * @param ageMillis how long ago that was
     */
    public record Moment(long millis, long ageMillis) {
        private static final String MILLIS = "startTimestamp";
        private static final String AGE = "ageMillis";

        /** Null if the header has none. Throws if a field is malformed. */
        public static @Nullable Moment from(ExtFields ext) {
            FieldReader fields = new FieldReader(SPEC.name(), ext);
            return ext.get(MILLIS) == null
                    ? null
                    : new Moment(fields.number(MILLIS, 0, Long.MAX_VALUE), fields.number(AGE, 0, Long.MAX_VALUE));
        }

        public ExtFields toExt() {
            return ExtFields.builder().put(MILLIS, millis).put(AGE, ageMillis).build();
        }
    }

    private static ExchangeGroupStart decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new ExchangeGroupStart(fields.text("consumerGroup"), fields.text("topic"), Moment.from(command.ext()));
    }

    @Override
    public RequestSpec<ExchangeGroupStart> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder fields =
                ExtFields.builder().put("consumerGroup", group).put("topic", topic);
        return (start == null ? fields : fields.put(Moment.MILLIS, start.millis).put(Moment.AGE, start.ageMillis))
                .build();
    }
}
