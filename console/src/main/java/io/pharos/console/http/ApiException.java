package io.pharos.console.http;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.ResponseCode;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A request failed. The message gives the cause and the remedy. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final @Nullable String field;
    private final transient List<Outcome> outcomes;

    /** The body of an error response. {@code field} names the input at fault, if there is one. */
    record Body(String error, @Nullable String field, List<Outcome> outcomes) {}

    public ApiException(int status, @Nullable String field, String message) {
        this(status, field, message, List.of());
    }

    private ApiException(int status, @Nullable String field, String message, List<Outcome> outcomes) {
        super(message, null, false, false);
        this.status = status;
        this.field = field;
        this.outcomes = outcomes;
    }

    public static ApiException invalid(String field, String message) {
        return new ApiException(400, field, message);
    }

    /** Blames the field only for failures that the input can cause. */
    static ApiException of(AdminException failure, @Nullable String field) {
        return switch (failure.kind()) {
            case INVALID -> new ApiException(400, field, failure.getMessage());
            case NOT_FOUND -> new ApiException(404, field, failure.getMessage());
            case UNREACHABLE ->
                new ApiException(failure.hasCode(ResponseCode.NO_PERMISSION) ? 403 : 502, null, failure.getMessage());
            case REJECTED ->
                new ApiException(failure.hasCode(ResponseCode.NO_PERMISSION) ? 403 : 409, null, failure.getMessage());
        };
    }

    /** Returns the outcomes of a change if it succeeded on every server. */
    public static List<Outcome> requireSuccess(List<Outcome> outcomes, @Nullable String field) {
        if (outcomes.stream().allMatch(Outcome::ok)) {
            return outcomes;
        }
        String details = outcomes.stream()
                .map(outcome -> outcome.target() + ": " + outcome.detail())
                .collect(Collectors.joining("\n"));
        throw new ApiException(409, field, details, outcomes);
    }

    int status() {
        return status;
    }

    Body body() {
        return new Body(String.valueOf(getMessage()), field, outcomes);
    }
}
