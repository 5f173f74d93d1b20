package io.pharos.broker.frontend.send;

import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one message's send. It has either {@code stored} or {@code failure}.
 *
 * @param brokerName the broker group of the last attempt
 * @param mayBeStored false only if no broker has the message
 * @param replacedTimer whether it has replaced the pending timer of its name
 */
public record SendResult(
        PreparedMessage message,
        String brokerName,
        SendMessage.@Nullable Answer stored,
        @Nullable Throwable failure,
        boolean mayBeStored,
        boolean replacedTimer) {

    /** A repeated idempotency key gets the id of the first message. */
    public String id() {
        return stored == null ? message.id() : Objects.requireNonNullElse(stored.transactionId(), message.id());
    }

    static SendResult notSent(PreparedMessage message, String brokerName, Throwable failure) {
        return new SendResult(message, brokerName, null, failure, false, false);
    }

    static SendResult failed(PreparedMessage message, String brokerName, Throwable failure) {
        return new SendResult(message, brokerName, null, failure, !precedesStore(CallFailures.causeOf(failure)), false);
    }

    /** This result as that of a second attempt. */
    SendResult after(SendResult first) {
        return new SendResult(message, brokerName, stored, failure, mayBeStored || first.mayBeStored, replacedTimer);
    }

    /** Code 14 is not among them, because a master that loses its role responds with it after the append. */
    private static boolean precedesStore(Throwable cause) {
        return cause instanceof RequestFailed refusal
                && switch (refusal.code()) {
                    case ResponseCode.SYSTEM_BUSY,
                            ResponseCode.MESSAGE_ILLEGAL,
                            ResponseCode.NO_PERMISSION,
                            ResponseCode.TOPIC_NOT_EXIST,
                            ResponseCode.INVALID_PARAMETER -> true;
                    default -> false;
                };
    }
}
