package io.pharos.broker.frontend.call;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.refusal.RefusalCause;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Classifies the failures of requests that a front end has passed to a broker. */
public final class CallFailures {
    private CallFailures() {}

    /** The failure without the wrapper of a future. */
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Whether the broker has refused a request with a response code. */
    public static boolean isRefusal(@Nullable Throwable failure, int responseCode) {
        return failure != null && causeOf(failure) instanceof RequestFailed refusal && refusal.code() == responseCode;
    }

    /** Whether access control has refused the caller. */
    public static boolean isDenial(Throwable failure) {
        RefusalCause cause = causeOf(failure) instanceof RequestFailed refusal ? RefusalCause.of(refusal) : null;
        return cause == RefusalCause.UNAUTHENTICATED || cause == RefusalCause.MISSING_RIGHT;
    }

    /** Whether a broker group has no master that responds. */
    public static boolean isOutage(Throwable failure) {
        Throwable cause = causeOf(failure);
        return cause instanceof IOException
                || cause instanceof TimeoutException
                || isRefusal(cause, ResponseCode.SERVICE_NOT_AVAILABLE);
    }
}
