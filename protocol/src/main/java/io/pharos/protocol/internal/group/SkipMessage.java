package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * SKIP_MESSAGE (31252): copies the message that blocks a group to its dead letters, and moves the group past it. An extension.
 *
 * <p>Responses: 0 with the fields of {@link Skipped}; 17; 26; 29 if the group does not wait for that message.
 *
 * @param offset of the message; {@link #OLDEST} for the group's oldest unconsumed one
 * @param dryRun whether nothing is changed
 */
public record SkipMessage(
        @Field("consumerGroup") String group,
        String topic,
        @Field(min = 0) int queueId,
        @Field(min = OLDEST) long offset,
        boolean dryRun)
        implements HeaderRequest {
    public static final RequestSpec<SkipMessage> SPEC = HeaderMapper.spec(31_252, "SKIP_MESSAGE", SkipMessage.class);

    public static final long OLDEST = -1;

    /**
     * The message.
     *
     * @param id its unique key, or else its offset id
     * @param redelivered the later messages that consumers have pulled, and receive again
     */
    public record Skipped(
            @Field(min = 0) long offset,
            @Field("msgId") String id,
            @Field(value = "storeTimestamp", orElse = "0") long storeMillis,
            @Field(orElse = "0") long redelivered)
            implements HeaderFields {

        public static Skipped from(ExtFields ext) {
            return HeaderMapper.decode(SPEC.name(), ext, Skipped.class);
        }
    }
}
