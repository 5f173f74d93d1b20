package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * RESET_CONTROLLER (31151): a controller without a leader sets its Raft log aside, to form a new group with the empty ones. Its
 * configured peers apply again. Responses: 0; 29 if it knows a leader.
 */
public record ResetController() implements HeaderRequest {
    public static final RequestSpec<ResetController> SPEC =
            HeaderMapper.spec(31_151, "RESET_CONTROLLER", ResetController.class);

    /** The field of {@link GetControllerMetadata}'s response that has a {@link LogState}. */
    public static final String LOG_STATE_KEY = "pharosLogState";

    /** Whether a controller has a Raft log. */
    public enum LogState {
        PRESENT,
        /** It has none, and waits for the leader of an existing group to add it. */
        LOST,
        /** It has none, and knows of no existing group. */
        NEW
    }
}
