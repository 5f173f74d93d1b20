package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_DEDUP_WINDOW (31130): whether a topic deduplicates, for a producer that has no send response yet. An extension.
 *
 * <p>Response: 0, with {@link Deduplication#WINDOW_FIELD} if the topic has a window.
 */
public record GetDedupWindow(String topic) implements HeaderRequest {
    public static final RequestSpec<GetDedupWindow> SPEC =
            HeaderMapper.spec(31_130, "GET_DEDUP_WINDOW", GetDedupWindow.class);
}
