package io.pharos.protocol.internal.storage;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * GET_STORAGE_STATUS (31180): what a replica stores, and for how long. The response's body is a {@link StorageStatus}.
 *
 * <p>A retention of 876,000 hours has no end.
 *
 * @param topic limits the topics to this one; null for all
 * @param maxTopics the largest ones are listed; 0 saves measuring them
 */
public record GetStorageStatus(
        @Nullable String topic,
        @Field(min = 0, max = MAX_TOPICS, orElse = "0") int maxTopics) implements HeaderRequest {
    public static final int MAX_TOPICS = 10_000;

    public static final RequestSpec<GetStorageStatus> SPEC =
            HeaderMapper.spec(31_180, "GET_STORAGE_STATUS", GetStorageStatus.class);
}
