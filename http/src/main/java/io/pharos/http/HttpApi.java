package io.pharos.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.BrokerEndpoints;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.message.MessageBuilder;
import io.pharos.broker.frontend.receive.ReadableBrokers;
import io.pharos.broker.frontend.receive.TopicReceives;
import io.pharos.broker.frontend.send.TopicTimers;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.WorkerPool;
import io.pharos.remoting.internal.PortGuard;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Admits requests, and passes each to its operation. Thread-safe; never blocks. */
final class HttpApi {
    /** The limit of a JSON body. */
    static final int MAX_JSON_BYTES = 8 << 20;

    private static final int MAX_HEADERS = 100;
    private static final int INFLATE_QUEUE = 1_000;

    private final BrokerCore core;
    private final boolean isOnLoopback;
    private final Problems problems;
    private final Producing producing;
    private final TimerOperations timers;
    private final Consuming consuming;
    private final Backlogs backlogs;
    private final TopicReceives receives;
    private final WorkerPool inflating = new WorkerPool("http-inflate", 1, INFLATE_QUEUE);
    private final Map<Outcome, LongAdder> responses = new ConcurrentHashMap<>();

    private record Outcome(
            @Nullable Operation operation, @Nullable ProblemCode problem) {}

    HttpApi(BrokerCore core, boolean isOnLoopback, long heapBytes) {
        this.core = core;
        this.isOnLoopback = isOnLoopback;
        problems = new Problems(core.clock());
        Brokers brokers = new Brokers(core, "HTTP", true);
        BrokerEndpoints endpoints = BrokerEndpoints.reportingRefusals(core, brokers);
        producing = new Producing(core, brokers, endpoints, problems);
        timers = new TimerOperations(new TopicTimers(core, brokers));
        ReadableBrokers readable = new ReadableBrokers(core, brokers, endpoints);
        backlogs = new Backlogs(core, brokers, readable);
        receives = new TopicReceives(core, readable, heapBytes);
        consuming = new Consuming(core, brokers, receives, problems, inflating);
    }

    void registerMetrics() {
        core.metrics().gauge("pharos_http_open_receives", "HTTP receives without a response yet.", receives::openCount);
        core.metrics()
                .counters(
                        "pharos_http_requests_total",
                        "Requests of the HTTP API by operation and error code.",
                        List.of("operation", "code"),
                        all -> responses.forEach((outcome, count) -> all.call(
                                count.doubleValue(),
                                outcome.operation == null ? "none" : outcome.operation.label(),
                                outcome.problem == null ? "ok" : outcome.problem.text())));
    }

    /** Applies the rules that need no body. Throws if they refuse the request; see {@link #refusal}. */
    HttpCaller admit(HttpRequest head, Operation operation, PortGuard.Peer peer) {
        HttpHeaders headers = head.headers();
        String limited = peer.rateRefusal();
        if (limited != null) {
            throw ProblemCode.TOO_MANY_REQUESTS.because(limited);
        }
        if (headers.size() > MAX_HEADERS) {
            throw ProblemCode.HEADERS_TOO_LARGE.because("the request has more than " + MAX_HEADERS + " headers");
        }
        if (!operation.allowedMethods().contains(head.method().name())) {
            throw ProblemCode.METHOD_NOT_ALLOWED.because(operation.path() + " needs " + operation.method());
        }
        BrowserGuard.checkOrigin(headers);
        HttpCaller caller = HttpCaller.of(peer, headers, core);
        if (operation.isPublic()) {
            return caller;
        }
        authenticate(caller);
        if (isOnLoopback && caller.credential() == null) {
            BrowserGuard.checkHost(headers.get(HttpHeaderNames.HOST, ""));
        }
        String encoding = headers.get(HttpHeaderNames.CONTENT_ENCODING, "identity");
        if (!encoding.equalsIgnoreCase("identity")) {
            throw ProblemCode.UNSUPPORTED_ENCODING.because("the body has the encoding " + Quoted.bounded(encoding));
        }
        MessageFields.checkHeaders(headers, operation);
        return caller;
    }

    /** The rule of the client plane refuses a missing secret and a foreign address alike. */
    private void authenticate(HttpCaller caller) {
        try {
            core.authenticate(caller);
        } catch (RequestFailed refusal) {
            if (refusal.code() != ResponseCode.NO_PERMISSION || CallFailures.isDenial(refusal)) {
                throw refusal;
            }
            throw (caller.credential() == null ? ProblemCode.UNAUTHENTICATED : ProblemCode.ACCESS_DENIED)
                    .because(refusal.remark());
        }
    }

    /** Throws if a body is too large, by its stated length or by what has arrived. */
    void checkSize(Operation operation, long bytes) {
        if (operation == Operation.SEND) {
            MessageBuilder.checkBodySize(bytes, core.config().get(BrokerKeys.MAX_MESSAGE_SIZE));
        } else if (operation.method().equals("GET") && bytes > 0) {
            throw ProblemCode.TOO_LARGE.because(operation.path() + " takes no body");
        } else if (bytes > MAX_JSON_BYTES) {
            throw ProblemCode.TOO_LARGE.because("the body has more than " + MAX_JSON_BYTES + " bytes");
        }
    }

    /** Never fails. Must be called on the connection's event loop. */
    CompletableFuture<Response> serve(
            RequestPath target, HttpHeaders headers, ByteBuffer body, HttpCaller caller, RequestMemory memory) {
        Operation operation = target.operation();
        try {
            Credential user = caller.credential();
            if (user != null && (operation.storesMessages() || operation == Operation.RECEIVE)) {
                // The broker to which a request is forwarded cannot count its connection.
                core.connectionLimit().admit(user.accessKey(), caller);
            }
            CompletableFuture<Response> response = switch (operation) {
                case SEND -> producing.send(target.topic(), headers, body, caller);
                case BATCH -> producing.batch(target.topic(), body, caller, memory);
                case RECALL -> producing.recall(target.topic(), body, caller);
                case CANCEL_TIMER -> timers.cancel(target.topic(), body, caller);
                case LIST_TIMERS -> timers.list(target.topic(), body, caller);
                case RECEIVE -> consuming.receive(target, body, caller, memory);
                case ACK -> consuming.ack(target, body, caller, memory);
                case EXTEND -> consuming.extend(target, body, caller, memory);
                case BACKLOG -> backlogs.backlog(target, caller);
                // Not the broker's readiness: with a full disk or without name servers, it still serves most requests.
                case HEALTH ->
                    CompletableFuture.completedFuture(Response.ok(json -> json.writeStringField("status", "ok")));
                case OPENAPI ->
                    CompletableFuture.completedFuture(new Response(null, Unpooled.wrappedBuffer(description())));
            };
            return response.exceptionally(failure -> refusal(operation, explain(failure, target.topic())));
        } catch (RuntimeException failure) {
            return CompletableFuture.completedFuture(refusal(operation, failure));
        }
    }

    /** A topic has no route while its only broker group is down. Clients give up after a 404, so they must not get one. */
    private Throwable explain(Throwable failure, String topic) {
        return CallFailures.isRefusal(failure, ResponseCode.TOPIC_NOT_EXIST)
                        && core.cluster().hasOutage(topic)
                ? ProblemCode.UNAVAILABLE.because(
                        "the name servers or the broker groups of topic[" + topic + "] are down")
                : failure;
    }

    /** The response to a request that has failed as a whole. A send has then stored nothing, unless the cause is a bug. */
    Response refusal(@Nullable Operation operation, Throwable failure) {
        Problem problem = problems.of(failure);
        return Response.of(
                problem,
                operation != null && operation.storesMessages()
                        ? Producing.mayBeStored(problem.code() == ProblemCode.INTERNAL_ERROR)
                        : Response.Members.NONE);
    }

    void count(@Nullable Operation operation, Response response) {
        responses
                .computeIfAbsent(new Outcome(operation, response.problem()), first -> new LongAdder())
                .increment();
    }

    private static byte[] description() {
        try (InputStream file = HttpApi.class.getResourceAsStream("openapi.json")) {
            return Objects.requireNonNull(file).readAllBytes();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Responds to the receives that wait, and lets no other one wait. */
    void endWaits() {
        receives.close();
    }

    void close() {
        inflating.close();
    }
}
