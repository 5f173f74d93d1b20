package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * SET_FENCE (31001): stops writes to a broker, a topic on a broker, or a topic everywhere. An extension.
 *
 * <p>Responses: 0 with an {@link Answer} when the decision is on disk and in the routes.
 *
 * @param cluster of the broker; null for the cluster in which it is registered
 * @param brokerName null for a topic everywhere
 * @param topic null for all topics of the broker
 * @param reason not blank; at most {@link Decision#MAX_REASON} characters
 * @param expiresAtMillis when the fence expires, in epoch milliseconds; null for never
 */
public record SetFence(
        @Nullable String cluster,
        @Nullable String brokerName,
        @Nullable String topic,
        String reason,
        @Nullable Long expiresAtMillis)
        implements Request {
    public static final RequestSpec<SetFence> SPEC = new RequestSpec<>(31_001, "SET_FENCE", SetFence::decode);

    private static SetFence decode(Command command) {
        FieldReader fields = new FieldReader("SET_FENCE", command.ext());
        return new SetFence(
                fields.optionalText("cluster"),
                fields.optionalText("brokerName"),
                fields.optionalText("topic"),
                fields.text("reason"),
                fields.optionalNumber("expiresAt", 0, Decision.MAX_MILLIS));
    }

    @Override
    public RequestSpec<SetFence> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("cluster", cluster)
                .put("brokerName", brokerName)
                .put("topic", topic)
                .put("reason", reason)
                .put("expiresAt", expiresAtMillis)
                .build();
    }

    /**
     * Fields of the response.
     *
     * @param affected the number of route entries that it currently affects: topics of the broker, or brokers that have
     *     the topic
     */
    public record Answer(int affected) {
        /** Decodes the response header. Throws if the count is missing or is not a non-negative number. */
        public static Answer from(ExtFields ext) {
            return new Answer(
                    (int) new FieldReader("SET_FENCE response", ext).number("affected", 0, Integer.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("affected", Integer.toString(affected));
        }
    }
}
