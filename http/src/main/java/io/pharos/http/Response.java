package io.pharos.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The response to a request.
 *
 * @param problem null for a success
 * @param body on the heap, so that it needs no release; empty for none
 */
record Response(@Nullable ProblemCode problem, ByteBuf body) {
    private static final String RETRY_AFTER_SECONDS = "1";

    /** Writes members into an object that is open. */
    @FunctionalInterface
    interface Members {
        Members NONE = json -> {};

        void write(JsonGenerator json) throws IOException;
    }

    /**
     * The outcome of one entry of a request.
     *
     * @param problem null for a success
     */
    record Result(@Nullable Problem problem, Members members) {}

    static Response empty() {
        return new Response(null, Unpooled.EMPTY_BUFFER);
    }

    static Response ok(Members members) {
        return new Response(null, object(members));
    }

    static Response of(Problem problem, Members further) {
        return new Response(problem.code(), object(json -> {
            problem.writeMembers(json);
            further.write(json);
        }));
    }

    /**
     * A result for each entry. If any has failed, so has the request, because many programs look only at the status.
     *
     * @param paths names the entry of a result in the request
     * @param ifFailed further members of the problem
     */
    static Response ofAll(IntFunction<String> paths, List<Result> results, Members ifFailed) {
        return ofAll(paths, results, ifFailed, first -> first);
    }

    /** The same with a rule that derives the request's problem from that of the first failed entry. */
    static Response ofAll(
            IntFunction<String> paths, List<Result> results, Members ifFailed, UnaryOperator<Problem> overall) {
        Members all = json -> {
            json.writeArrayFieldStart("results");
            for (Result result : results) {
                write(result, json);
            }
            json.writeEndArray();
        };
        for (int i = 0; i < results.size(); i++) {
            Problem first = results.get(i).problem;
            if (first != null) {
                return of(overall.apply(first.in(paths.apply(i))), json -> {
                    ifFailed.write(json);
                    all.write(json);
                });
            }
        }
        return ok(all);
    }

    private static void write(Result result, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeBooleanField("ok", result.problem == null);
        result.members.write(json);
        if (result.problem != null) {
            json.writeStringField("code", result.problem.code().text());
            json.writeStringField("detail", result.problem.getMessage());
        }
        json.writeEndObject();
    }

    /** The line break is for a terminal. */
    private static ByteBuf object(Members members) {
        return Unpooled.wrappedBuffer(Json.write(json -> {
            json.writeStartObject();
            members.write(json);
            json.writeEndObject();
            json.writeRaw('\n');
        }));
    }

    /** {@code operation} is null if the path names none. */
    FullHttpResponse encode(@Nullable Operation operation, boolean omitsBody) {
        int status = problem != null ? problem.status() : body.isReadable() ? 200 : 204;
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), omitsBody ? Unpooled.EMPTY_BUFFER : body);
        HttpHeaders headers = response.headers();
        if (body.isReadable()) {
            headers.add(
                            HttpHeaderNames.CONTENT_TYPE,
                            problem == null ? HttpHeaderValues.APPLICATION_JSON : "application/problem+json")
                    .addInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        }
        if (problem == ProblemCode.UNAUTHENTICATED) {
            headers.add(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"Pharos\", charset=\"UTF-8\"");
        } else if (problem == ProblemCode.TOO_MANY_REQUESTS || problem == ProblemCode.UNAVAILABLE) {
            headers.add(HttpHeaderNames.RETRY_AFTER, RETRY_AFTER_SECONDS);
        } else if (problem == ProblemCode.METHOD_NOT_ALLOWED && operation != null) {
            headers.add(HttpHeaderNames.ALLOW, String.join(", ", operation.allowedMethods()));
        }
        return response;
    }
}
