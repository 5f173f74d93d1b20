package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * READ_SAVED_TAIL (31205): reads whole records from a position in a saved tail. Responses: 0 with the records, which are
 * none at the file's end, and at position 0 with {@code deletedTopics}: those deleted since the promotion, separated by commas; 29 for an unknown file.
 */
public record ReadSavedTail(String name, long position) implements Request {
    /** The producer group with which a tool sends saved messages again. Deduplication applies to it. */
    public static final String RESEND_GROUP = "PHAROS_RECOVERY";

    public static final String DELETED_TOPICS = "deletedTopics";

    public static final RequestSpec<ReadSavedTail> SPEC = new RequestSpec<>(31_205, "READ_SAVED_TAIL", command -> {
        FieldReader fields = new FieldReader("READ_SAVED_TAIL", command.ext());
        return new ReadSavedTail(fields.text("name"), fields.number("position", 0, Long.MAX_VALUE));
    });

    @Override
    public RequestSpec<ReadSavedTail> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("name", name).put("position", position).build();
    }
}
