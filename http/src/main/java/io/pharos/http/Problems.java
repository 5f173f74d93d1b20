package io.pharos.http;

import io.pharos.base.Clock;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.message.InvalidInput;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.refusal.RefusalCause;
import io.pharos.remoting.LogLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates failures into the API's problems. Thread-safe. */
final class Problems {
    /** Remoting clients get Apache RocketMQ's words for a missing topic. */
    private static final String APACHE_REMEDY = "not exist, apply first please!";

    private static final String TOPIC_REMEDY = "does not exist; create it with 'pharos topic create'.";
    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

    private final LogLimiter noise;

    Problems(Clock clock) {
        noise = new LogLimiter(clock, "HTTP requests that failed", Duration.ofSeconds(10), 20);
    }

    Problem of(Throwable failure) {
        Throwable cause = CallFailures.causeOf(failure);
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof Problem problem) {
            return problem;
        }
        if (cause instanceof InvalidInput invalid) {
            return codeOf(invalid.part()).because(message);
        }
        if (cause instanceof RequestFailed refusal) {
            return codeOf(refusal).because(refusal.remark().replace(APACHE_REMEDY, TOPIC_REMEDY));
        }
        if (cause instanceof RejectedExecutionException) {
            return ProblemCode.TOO_MANY_REQUESTS.because("the broker is busy");
        }
        if (cause instanceof TimeoutException) {
            return ProblemCode.UNAVAILABLE.because("another broker did not respond in time: " + message);
        }
        if (cause instanceof IOException) {
            return ProblemCode.UNAVAILABLE.because("another broker cannot be reached: " + message);
        }
        if (noise.allows()) {
            LOG.error("HTTP request failed", cause);
        }
        return ProblemCode.INTERNAL_ERROR.because("the request failed inside the broker");
    }

    private static ProblemCode codeOf(InvalidInput.Part part) {
        return switch (part) {
            case BODY_SIZE, PROPERTIES_SIZE -> ProblemCode.TOO_LARGE;
            case RECEIPT -> ProblemCode.INVALID_RECEIPT;
            case TOPIC -> ProblemCode.FORBIDDEN;
            default -> ProblemCode.INVALID_MESSAGE;
        };
    }

    private static ProblemCode codeOf(RequestFailed refusal) {
        return switch (refusal.code()) {
            case ResponseCode.NO_PERMISSION ->
                RefusalCause.of(refusal) == RefusalCause.UNAUTHENTICATED
                        ? ProblemCode.UNAUTHENTICATED
                        : CallFailures.isDenial(refusal) ? ProblemCode.ACCESS_DENIED : ProblemCode.FORBIDDEN;
            case ResponseCode.SYSTEM_BUSY, PopCodes.POLLING_FULL -> ProblemCode.TOO_MANY_REQUESTS;
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> ProblemCode.UNSUPPORTED;
            case ResponseCode.MESSAGE_ILLEGAL -> ProblemCode.INVALID_MESSAGE;
            case ResponseCode.INVALID_PARAMETER -> ProblemCode.INVALID_REQUEST;
            case ResponseCode.ILLEGAL_OPERATION -> ProblemCode.NOT_RECALLABLE;
            case ResponseCode.TOPIC_NOT_EXIST -> ProblemCode.TOPIC_NOT_FOUND;
            case ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> ProblemCode.GROUP_NOT_FOUND;
            case ResponseCode.SUBSCRIPTION_PARSE_FAILED -> ProblemCode.INVALID_FILTER;
            case PopCodes.NO_MESSAGE -> ProblemCode.RECEIPT_EXPIRED;
            case ResponseCode.SYSTEM_ERROR -> ProblemCode.INTERNAL_ERROR;
            default -> ProblemCode.UNAVAILABLE;
        };
    }
}
