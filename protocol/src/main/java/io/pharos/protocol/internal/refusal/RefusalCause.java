package io.pharos.protocol.internal.refusal;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cause that shares its response code with others. The response names it by a header field. */
public enum RefusalCause {
    /** The broker does not accept the caller's credential. */
    UNAUTHENTICATED(ResponseCode.NO_PERMISSION, "pharosUnauthenticated"),
    /** The broker knows the caller, who lacks a right. */
    MISSING_RIGHT(ResponseCode.NO_PERMISSION, "pharosMissingRight"),
    /** A timed message is due later than the broker allows. */
    DELAY_TOO_LONG(ResponseCode.MESSAGE_ILLEGAL, "pharosDelayTooLong");

    private final int code;
    private final String field;

    RefusalCause(int code, String field) {
        this.code = code;
        this.field = field;
    }

    /** The refusal with this cause. */
    public RequestFailed refusal(String remark) {
        return new RequestFailed(code, remark, field);
    }

    /** The cause of a response, also one of Apache RocketMQ; null for any other. */
    public static @Nullable RefusalCause of(int code, ExtFields fields, @Nullable String remark) {
        return Stream.of(values())
                .filter(cause -> cause.code == code && fields.get(cause.field) != null)
                .findFirst()
                .orElseGet(() -> KnownRemarks.causeOf(code, String.valueOf(remark)));
    }

    /** The same for a refusal in this process. */
    public static @Nullable RefusalCause of(RequestFailed refusal) {
        return of(refusal.code(), refusal.toReply().ext(), refusal.remark());
    }

    /** Converts an unsuccessful response to an exception that keeps its cause. */
    public static RequestFailed refusalIn(Reply reply) {
        RefusalCause cause = of(reply.code(), reply.ext(), reply.remark());
        String remark = String.valueOf(reply.remark());
        return cause == null ? new RequestFailed(reply.code(), remark) : cause.refusal(remark);
    }
}
