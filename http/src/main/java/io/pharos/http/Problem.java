package io.pharos.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;

/** An error in the form of RFC 9457. It has no stack trace. */
final class Problem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ProblemCode code;

    Problem(ProblemCode code, String detail) {
        super(detail, null, false, false);
        this.code = code;
    }

    ProblemCode code() {
        return code;
    }

    /** The same problem for one part of a request, such as {@code messages[2]}. */
    Problem in(String part) {
        return new Problem(code, part + ": " + getMessage());
    }

    /** Writes the members into an object that is open. */
    void writeMembers(JsonGenerator json) throws IOException {
        json.writeStringField("title", HttpResponseStatus.valueOf(code.status()).reasonPhrase());
        json.writeNumberField("status", code.status());
        json.writeStringField("code", code.text());
        json.writeStringField("detail", getMessage());
        json.writeStringField("remedy", code.remedy());
    }
}
