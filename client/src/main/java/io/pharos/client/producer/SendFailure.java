package io.pharos.client.producer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.protocol.frame.ResponseCode;
import java.net.ConnectException;

/** What a failed send request means for its messages. */
enum SendFailure {
    /** The broker is unreachable or busy: retry until the deadline. */
    TRANSIENT,
    /** This broker does not accept the topic or the client: try the others, then fail. */
    REJECTED,
    /** One message, or the size of the batch, may be the cause: send each message alone. */
    SPLIT,
    /** A retry would fail again, or store a duplicate. */
    FINAL;

    /** Whether the broker may have stored the messages of a failed request. */
    static boolean isUncertain(PharosException failure) {
        if (failure instanceof BrokerException response) {
            return response.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                    || response.code() == ResponseCode.SYSTEM_ERROR;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException) {
                return false;
            }
        }
        return true;
    }

    static SendFailure of(PharosException failure, int messages) {
        if (!(failure instanceof BrokerException response)) {
            return TRANSIENT;
        }
        return switch (response.code()) {
            case ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.GO_AWAY -> TRANSIENT;
            case ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.FLUSH_SLAVE_TIMEOUT, ResponseCode.SLAVE_NOT_AVAILABLE ->
                FINAL;
            case ResponseCode.MESSAGE_ILLEGAL -> messages > 1 ? SPLIT : FINAL;
            // Apache RocketMQ reports an oversize batch as a system error.
            case ResponseCode.SYSTEM_ERROR, ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> messages > 1 ? SPLIT : REJECTED;
            default -> REJECTED;
        };
    }
}
