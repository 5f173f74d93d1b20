package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/** DELETE_SAVED_TAIL (31206): deletes a saved tail. Repeating it changes nothing. */
public record DeleteSavedTail(String name) implements HeaderRequest {
    public static final RequestSpec<DeleteSavedTail> SPEC =
            HeaderMapper.spec(31_206, "DELETE_SAVED_TAIL", DeleteSavedTail.class);
}
