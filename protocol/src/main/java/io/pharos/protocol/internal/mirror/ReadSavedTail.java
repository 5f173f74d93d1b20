package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * READ_SAVED_TAIL (31205): reads whole records from a position in a saved tail. Responses: 0 with the records, which are
 * none at the file's end, and at position 0 with {@code deletedTopics}: those deleted since the promotion, separated by commas; 29 for an unknown file.
 */
public record ReadSavedTail(String name, @Field(min = 0) long position) implements HeaderRequest {
    /** The producer group with which a tool sends saved messages again. Deduplication applies to it. */
    public static final String RESEND_GROUP = "PHAROS_RECOVERY";

    public static final String DELETED_TOPICS = "deletedTopics";

    public static final RequestSpec<ReadSavedTail> SPEC =
            HeaderMapper.spec(31_205, "READ_SAVED_TAIL", ReadSavedTail.class);
}
