package io.pharos.http;

import java.util.Locale;

/** The stable codes of errors. {@code docs/reference/http-api.md} and {@code openapi.json} list them. */
enum ProblemCode {
    INVALID_REQUEST(400, "Correct the request. GET /v1/openapi.json describes the API."),
    INVALID_MESSAGE(400, "Correct the message. Sending it again fails again."),
    INVALID_FILTER(400, "Correct tags or sql."),
    INVALID_RECEIPT(400, "Pass the receipt unchanged, with the group and the topic of its receive."),
    UNAUTHENTICATED(401, "Send the name and the secret of a user by Basic authentication."),
    TLS_REQUIRED(403, "Use https://, and replace the secret if others can read this network."),
    ORIGIN_REFUSED(403, "Call the API from a server, and not from a web page."),
    HOST_REFUSED(403, "Use localhost or 127.0.0.1 as the host, or send the credentials of a user."),
    ACCESS_DENIED(403, "Ask an operator for the right; see 'pharos acl grant'."),
    FORBIDDEN(403, "Check the settings of the topic, the group and the broker; see 'pharos doctor'."),
    UNKNOWN_PATH(404, "Correct the path. GET /v1/openapi.json describes the API."),
    TOPIC_NOT_FOUND(404, "Correct the name, or create the topic with 'pharos topic create'."),
    GROUP_NOT_FOUND(404, "Correct the name, or create the group with 'pharos group create'."),
    METHOD_NOT_ALLOWED(405, "Use the method in the Allow header."),
    REQUEST_TIMEOUT(408, "Send the request again, without pauses."),
    RECEIPT_EXPIRED(
            409,
            "Expect the message again, unless it is acknowledged. Use a longer invisibleSeconds, or extend it in time."),
    NOT_RECALLABLE(409, "Do not retry. The message was delivered or recalled already."),
    TOO_LARGE(413, "Send less in one request."),
    UNSUPPORTED_ENCODING(415, "Send the body without Content-Encoding."),
    NO_DEDUP_WINDOW(
            422, "Give the topic a window with 'pharos topic update TOPIC --dedup 10m', or send no idempotency key."),
    UNSUPPORTED(422, "Use another topic or group, or a client of the gRPC or remoting protocol."),
    PARTLY_STORED(424, "Send again only the messages that have failed, as the codes in results advise."),
    TOO_MANY_REQUESTS(429, "Wait for the time in Retry-After, and try again."),
    HEADERS_TOO_LARGE(431, "Send fewer or shorter headers. A batch takes the properties in its body."),
    INTERNAL_ERROR(500, "Read the log of the broker, and run 'pharos doctor'."),
    UNAVAILABLE(503, "Wait for the time in Retry-After, and try again. If that lasts, run 'pharos doctor'.");

    private final int status;
    private final String remedy;

    ProblemCode(int status, String remedy) {
        this.status = status;
        this.remedy = remedy;
    }

    int status() {
        return status;
    }

    /** Whether common HTTP clients repeat a request with this status by themselves. */
    boolean invitesRetry() {
        return status == 429 || status >= 500;
    }

    String remedy() {
        return remedy;
    }

    /** As clients see it. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    Problem because(String detail) {
        return new Problem(this, detail);
    }
}
