package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * SKIP_MESSAGE (31252): copies the message that blocks a group to its dead letters, and moves the group past it. An extension.
 *
 * <p>Responses: 0 with the fields of {@link Skipped}; 17; 26; 29 if the group does not wait for that message.
 *
 * @param offset of the message; {@link #OLDEST} for the group's oldest unconsumed one
 * @param dryRun whether nothing is changed
 */
public record SkipMessage(String group, String topic, int queueId, long offset, boolean dryRun) implements Request {
    public static final RequestSpec<SkipMessage> SPEC = new RequestSpec<>(31_252, "SKIP_MESSAGE", SkipMessage::decode);

    public static final long OLDEST = -1;

    /**
     * The message.
     *
     * @param id its unique key, or else its offset id
     * @param redelivered the later messages that consumers have pulled, and receive again
     */
    public record Skipped(long offset, String id, long storeMillis, long redelivered) {
        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("offset", offset)
                    .put("msgId", id)
                    .put("storeTimestamp", storeMillis)
                    .put("redelivered", redelivered)
                    .build();
        }

        public static Skipped from(ExtFields ext) {
            FieldReader fields = new FieldReader(SPEC.name(), ext);
            return new Skipped(
                    fields.number("offset", 0, Long.MAX_VALUE),
                    fields.text("msgId"),
                    fields.numberOr("storeTimestamp", 0),
                    fields.numberOr("redelivered", 0));
        }
    }

    private static SkipMessage decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new SkipMessage(
                fields.text("consumerGroup"),
                fields.text("topic"),
                (int) fields.number("queueId", 0, Integer.MAX_VALUE),
                fields.number("offset", OLDEST, Long.MAX_VALUE),
                fields.flag("dryRun"));
    }

    @Override
    public RequestSpec<SkipMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("queueId", queueId)
                .put("offset", offset)
                .put("dryRun", dryRun)
                .build();
    }
}
