package io.pharos.broker.state.access;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.refusal.RefusalCause;
import io.pharos.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Why a request is not allowed.
 *
 * @param user the access key that it named; empty for none
 * @param need what it lacks; null if it failed to authenticate
 * @param reason the start of a remark is Apache RocketMQ's, which tools and people search for
 */
record Denial(Cause cause, String user, @Nullable Need need, String reason) {
    /** Labels the metric. */
    enum Cause {
        UNAUTHENTICATED,
        THROTTLED,
        UNAUTHORIZED
    }

    static Denial unauthenticated(String user, String reason) {
        return new Denial(Cause.UNAUTHENTICATED, user, null, reason);
    }

    RequestFailed toRefusal(Connection connection) {
        if (cause == Cause.THROTTLED && LoginThrottle.isStateless(connection)) {
            // Its secret may be right, so it must be able to retry.
            return new RequestFailed(ResponseCode.SYSTEM_BUSY, reason);
        }
        Need lacked = need;
        if (cause != Cause.UNAUTHORIZED || lacked == null) {
            return RefusalCause.UNAUTHENTICATED.refusal(reason);
        }
        return RefusalCause.MISSING_RIGHT.refusal(
                Acl.subjectOf(Quoted.bounded(user)) + " has no permission to access " + lacked.resourceText() + " from "
                        + connection.host() + ", " + reason + " It needs "
                        + lacked.actionsText().replace(",", " or ")
                        + "; see 'pharos acl grant'.");
    }
}
