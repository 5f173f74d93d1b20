package io.pharos.protocol.internal.storage;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * GET_STORAGE_STATUS (31180): what a replica stores, and for how long. The response's body is a {@link StorageStatus}.
 *
 * @param topic limits the topics to this one; null for all
 * @param maxTopics the largest ones are listed; 0 saves measuring them
 */
public record GetStorageStatus(@Nullable String topic, int maxTopics) implements Request {
    public static final int MAX_TOPICS = 10_000;

    public static final RequestSpec<GetStorageStatus> SPEC =
            new RequestSpec<>(31_180, "GET_STORAGE_STATUS", GetStorageStatus::decode);

    private static GetStorageStatus decode(Command command) {
        FieldReader fields = new FieldReader("GET_STORAGE_STATUS", command.ext());
        return new GetStorageStatus(
                fields.optionalText("topic"),
                Objects.requireNonNullElse(fields.optionalNumber("maxTopics", 0, MAX_TOPICS), 0L)
                        .intValue());
    }

    @Override
    public RequestSpec<GetStorageStatus> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {

        return ExtFields.builder()
                .put("topic", topic)
                .put("maxTopics", maxTopics)
                .build();
    }
}
