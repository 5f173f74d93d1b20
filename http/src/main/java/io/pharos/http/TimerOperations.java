package io.pharos.http;

import io.pharos.broker.frontend.send.TopicTimers;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import io.pharos.protocol.internal.timer.TimerListing;
import io.pharos.protocol.internal.timer.TimerNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The operations that cancel and list timers. Thread-safe. */
record TimerOperations(TopicTimers timers) {
    private static final int DEFAULT_LIMIT = 100;

    /** The body of a listing. */
    private static final class Options {
        @Nullable
        String name;

        long fromMillis;
        long toMillis = Long.MAX_VALUE;
        int limit = DEFAULT_LIMIT;

        @Nullable
        String cursor;
    }

    CompletableFuture<Response> cancel(String topic, ByteBuffer body, HttpCaller caller) {
        String name = OperationBodies.timerName(body);
        String problem = TimerNames.problem(name);
        if (problem != null) {
            throw ProblemCode.INVALID_REQUEST.because(problem);
        }
        return timers.cancel(caller, topic, name)
                .thenApply(cancelled -> Response.ok(json -> json.writeBooleanField("cancelled", cancelled)));
    }

    CompletableFuture<Response> list(String topic, ByteBuffer body, HttpCaller caller) {
        return timers.list(caller, listing(topic, body))
                .thenApply(page -> Response.ok(json -> {
                    json.writeArrayFieldStart("timers");
                    for (TimerListing.Entry entry : page.entries()) {
                        json.writeStartObject();
                        if (entry.timer().name() != null) {
                            json.writeStringField("name", entry.timer().name());
                        }
                        json.writeStringField(
                                "deliverAt",
                                Instant.ofEpochMilli(entry.timer().dueMillis()).toString());
                        json.writeStringField("id", entry.timer().messageId());
                        json.writeEndObject();
                    }
                    json.writeEndArray();
                    if (page.next() != null) {
                        json.writeStringField("nextCursor", page.next());
                    }
                }));
    }

    static TimerListing listing(String topic, ByteBuffer body) {
        Options given = body.hasRemaining() ? JsonBody.read("the body", body, TimerOperations::options) : new Options();
        try {
            return new TimerListing(topic, given.name, given.fromMillis, given.toMillis, given.limit, given.cursor);
        } catch (IllegalArgumentException wrong) {
            throw ProblemCode.INVALID_REQUEST.because(String.valueOf(wrong.getMessage()));
        }
    }

    private static Options options(JsonBody json) throws IOException {
        Options options = new Options();
        json.object(List.of("name", "from", "to", "limit", "cursor"), field -> {
            switch (field) {
                case "name" -> options.name = json.string();
                case "from" -> options.fromMillis = MessageFields.parseTime(json.string());
                case "to" -> options.toMillis = MessageFields.parseTime(json.string());
                case "limit" -> options.limit = json.number(1, ListPendingTimers.MAX_LIMIT);
                default -> options.cursor = json.string();
            }
        });
        return options;
    }
}
