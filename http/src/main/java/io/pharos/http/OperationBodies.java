package io.pharos.http;

import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.retry.FailureCause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the JSON bodies of the operations. Each method throws a {@link Problem} if its body is invalid. */
final class OperationBodies {
    static final List<String> RECEIVE_FIELDS = List.of("max", "waitSeconds", "invisibleSeconds", "tags", "sql");

    static final int MAX_WAIT_SECONDS = 60;
    static final int MAX_INVISIBLE_SECONDS = 12 * 3_600;

    /** A receive keeps its filter while it waits. */
    private static final int MAX_FILTER_CHARS = 65_536;

    private static final String BODY = "the body";

    private OperationBodies() {}

    /** The options of a receive, with their defaults. */
    static final class Receive {
        int max = 1;
        int waitSeconds;
        int invisibleSeconds = 30;
        String filterType = Subscription.TAG;
        String filter = "";
    }

    /** The body of an ack. */
    static final class Ack {
        List<String> receipts = List.of();
        List<Failure> failures = List.of();
        private boolean hasList;

        /** A repeated acknowledgement is harmless, but a repeated failure could make two dead letters. */
        void requireOneOutcomeEach() {
            Set<String> named = failures.isEmpty() ? new HashSet<>() : new HashSet<>(receipts);
            for (int i = 0; i < failures.size(); i++) {
                if (!named.add(failures.get(i).receipt)) {
                    throw ProblemCode.INVALID_REQUEST.because(
                            "the receipt of failures[" + i + "] appears twice; give each message one outcome");
                }
            }
        }
    }

    /** A message that its consumer has failed to process. */
    static final class Failure {
        String receipt = "";

        @Nullable
        String cause;

        /** Negative for the group's backoff. */
        int retryAfterSeconds = -1;

        boolean isDeadLetter;
    }

    /** The body of an extend. */
    static final class Extend {
        List<String> receipts = List.of();
        int invisibleSeconds = -1;
        private boolean hasList;
    }

    static List<MessageFields> batch(ByteBuffer body) {
        return onlyField("messages", body, json -> json.list(MessageFields::read));
    }

    static String recall(ByteBuffer body) {
        return onlyField("handle", body, JsonBody::string);
    }

    static String timerName(ByteBuffer body) {
        return onlyField("name", body, JsonBody::string);
    }

    static Ack ack(ByteBuffer body) {
        return JsonBody.read(BODY, body, json -> {
            Ack request = new Ack();
            json.object(List.of("receipts", "failures"), name -> {
                request.hasList = true;
                if (name.equals("receipts")) {
                    request.receipts = json.list(JsonBody::string);
                } else {
                    request.failures = json.list(OperationBodies::failure);
                }
            });
            if (!request.hasList) {
                throw ProblemCode.INVALID_REQUEST.because("the field receipts is missing, and so is failures");
            }
            return request;
        });
    }

    private static Failure failure(JsonBody json) throws IOException {
        Failure failure = new Failure();
        json.object(List.of("receipt", "cause", "retryAfterSeconds", "deadLetter"), name -> {
            switch (name) {
                case "receipt" -> failure.receipt = json.string();
                case "cause" -> failure.cause = FailureCause.of(json.string());
                case "retryAfterSeconds" -> failure.retryAfterSeconds = json.number(0, MAX_INVISIBLE_SECONDS);
                default -> failure.isDeadLetter = json.flag();
            }
        });
        if (failure.receipt.isEmpty()) {
            throw json.invalid("has no receipt");
        }
        if (failure.isDeadLetter && failure.retryAfterSeconds >= 0) {
            throw json.invalid("has both deadLetter and retryAfterSeconds; give one");
        }
        return failure;
    }

    private static <T> T onlyField(String name, ByteBuffer body, JsonBody.Value<T> value) {
        return JsonBody.read(BODY, body, json -> {
            List<T> found = new ArrayList<>(1);
            json.object(List.of(name), same -> found.add(value.read(json)));
            if (found.isEmpty()) {
                throw JsonBody.missing(name);
            }
            return found.get(0);
        });
    }

    static Extend extend(ByteBuffer body) {
        return JsonBody.read(BODY, body, json -> {
            Extend request = new Extend();
            json.object(List.of("receipts", "invisibleSeconds"), name -> {
                if (name.equals("receipts")) {
                    request.receipts = json.list(JsonBody::string);
                    request.hasList = true;
                } else {
                    request.invisibleSeconds = json.number(0, MAX_INVISIBLE_SECONDS);
                }
            });
            if (!request.hasList || request.invisibleSeconds < 0) {
                throw JsonBody.missing(request.hasList ? "invisibleSeconds" : "receipts");
            }
            return request;
        });
    }

    static Receive receive(ByteBuffer body) {
        return JsonBody.read(BODY, body, json -> {
            Receive request = new Receive();
            json.object(RECEIVE_FIELDS, name -> {
                switch (name) {
                    case "max" -> request.max = json.number(1, JsonBody.MAX_ENTRIES);
                    case "waitSeconds" -> request.waitSeconds = json.number(0, MAX_WAIT_SECONDS);
                    case "invisibleSeconds" -> request.invisibleSeconds = json.number(1, MAX_INVISIBLE_SECONDS);
                    default -> readFilter(request, name, json);
                }
            });
            return request;
        });
    }

    private static void readFilter(Receive request, String field, JsonBody json) throws IOException {
        boolean isSql = field.equals("sql");
        String filter = isSql ? json.string() : String.join("||", json.list(OperationBodies::readTag));
        if (!isSql && filter.isEmpty()) {
            // Generated clients send an empty list for one that is not set.
            return;
        }
        if (!request.filter.isEmpty()) {
            throw ProblemCode.INVALID_FILTER.because("give either tags or sql");
        }
        if (filter.isBlank() || filter.length() > MAX_FILTER_CHARS) {
            throw ProblemCode.INVALID_FILTER.because(field + " must have 1 to " + MAX_FILTER_CHARS + " characters");
        }
        request.filterType = isSql ? Subscription.SQL92 : Subscription.TAG;
        request.filter = filter;
    }

    private static String readTag(JsonBody json) throws IOException {
        String tag = json.string();
        if (tag.isBlank() || tag.contains("|")) {
            throw ProblemCode.INVALID_FILTER.because(
                    "[" + Quoted.bounded(tag) + "] is no tag; give each tag its own entry, without '|'");
        }
        return tag;
    }
}
