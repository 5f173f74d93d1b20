package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.pharos.base.Clock;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.message.InvalidInput;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.refusal.RefusalCause;
import io.pharos.remoting.LogLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates outcomes into the API's statuses. */
final class Statuses {
    static final Status OK = of(Code.OK, "OK");

    private static final Logger LOG = LoggerFactory.getLogger(Statuses.class);

    private final LogLimiter noise;

    Statuses(Clock clock) {
        noise = new LogLimiter(clock, "gRPC calls that failed", Duration.ofSeconds(10), 20);
    }

    static Status of(Code code, String message) {
        // Programs look for this name in the text, because the SDKs' exceptions do not expose the code.
        String text = code == Code.INVALID_RECEIPT_HANDLE ? code.name() + ": " + message : message;
        return Status.newBuilder().setCode(code).setMessage(text).build();
    }

    /** The status of a call, or of one of its entries; OK for null. */
    Status of(@Nullable Throwable failure) {
        if (failure == null) {
            return OK;
        }
        Throwable cause = CallFailures.causeOf(failure);
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof ApiException refusal) {
            return of(refusal.code(), message);
        }
        if (cause instanceof InvalidInput invalid) {
            return of(codeOf(invalid.part()), message);
        }
        if (cause instanceof RequestFailed refusal) {
            if (RefusalCause.of(refusal) == RefusalCause.DELAY_TOO_LONG) {
                return of(Code.ILLEGAL_DELIVERY_TIME, refusal.remark());
            }
            return of(CallFailures.isDenial(refusal) ? Code.UNAUTHORIZED : codeOf(refusal.code()), refusal.remark());
        }
        if (cause instanceof RejectedExecutionException) {
            return of(Code.TOO_MANY_REQUESTS, "the broker is busy; try again later");
        }
        if (cause instanceof TimeoutException) {
            return of(Code.PROXY_TIMEOUT, "another broker did not respond in time: " + message);
        }
        if (cause instanceof IOException) {
            return of(Code.INTERNAL_SERVER_ERROR, "another broker cannot be reached: " + message);
        }
        if (noise.allows()) {
            LOG.error("gRPC call failed", cause);
        }
        return of(Code.INTERNAL_SERVER_ERROR, "the call failed inside the broker; its log has the cause");
    }

    /** The status of a call with several entries. */
    static Status ofAll(List<Status> entries) {
        Status first = entries.get(0);
        return entries.stream().allMatch(entry -> entry.getCode() == first.getCode())
                ? first
                : of(Code.MULTIPLE_RESULTS, "the entries have different results");
    }

    private static Code codeOf(InvalidInput.Part part) {
        return switch (part) {
            case EMPTY_BODY -> Code.MESSAGE_BODY_EMPTY;
            case BODY_SIZE -> Code.MESSAGE_BODY_TOO_LARGE;
            case PROPERTIES_SIZE -> Code.MESSAGE_PROPERTIES_TOO_LARGE;
            case PROPERTY -> Code.ILLEGAL_MESSAGE_PROPERTY_KEY;
            case TAG -> Code.ILLEGAL_MESSAGE_TAG;
            case LOOKUP_KEY -> Code.ILLEGAL_MESSAGE_KEY;
            case ORDERING_KEY -> Code.ILLEGAL_MESSAGE_GROUP;
            case ID -> Code.ILLEGAL_MESSAGE_ID;
            case KIND -> Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE;
            case TOPIC -> Code.ILLEGAL_TOPIC;
            case RECEIPT -> Code.INVALID_RECEIPT_HANDLE;
            case TRANSACTION_ID -> Code.INVALID_TRANSACTION_ID;
            case OTHER -> Code.BAD_REQUEST;
        };
    }

    private static Code codeOf(int responseCode) {
        return switch (responseCode) {
            case ResponseCode.SYSTEM_BUSY, PopCodes.POLLING_FULL -> Code.TOO_MANY_REQUESTS;
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> Code.NOT_IMPLEMENTED;
            case ResponseCode.FLUSH_DISK_TIMEOUT -> Code.MASTER_PERSISTENCE_TIMEOUT;
            case ResponseCode.SLAVE_NOT_AVAILABLE -> Code.HA_NOT_AVAILABLE;
            case ResponseCode.FLUSH_SLAVE_TIMEOUT -> Code.SLAVE_PERSISTENCE_TIMEOUT;
            case ResponseCode.MESSAGE_ILLEGAL, ResponseCode.INVALID_PARAMETER, ResponseCode.ILLEGAL_OPERATION ->
                Code.BAD_REQUEST;
            case ResponseCode.NO_PERMISSION -> Code.FORBIDDEN;
            case ResponseCode.TOPIC_NOT_EXIST -> Code.TOPIC_NOT_FOUND;
            case ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> Code.CONSUMER_GROUP_NOT_FOUND;
            case ResponseCode.SUBSCRIPTION_PARSE_FAILED -> Code.ILLEGAL_FILTER_EXPRESSION;
            case PopCodes.NO_MESSAGE -> Code.INVALID_RECEIPT_HANDLE;
            case PopCodes.POLLING_TIMEOUT -> Code.MESSAGE_NOT_FOUND;
            case LiteTopics.TOO_MANY_NAMES -> Code.LITE_TOPIC_QUOTA_EXCEEDED;
            case LiteTopics.TOO_MANY_SUBSCRIPTIONS -> Code.LITE_SUBSCRIPTION_QUOTA_EXCEEDED;
            default -> Code.INTERNAL_SERVER_ERROR;
        };
    }
}
