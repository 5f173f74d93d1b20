package io.pharos.grpc;

import apache.rocketmq.v2.Code;

/** A refusal with a status code of the API. It has no stack trace. */
final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Code code;

    ApiException(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    Code code() {
        return code;
    }
}
