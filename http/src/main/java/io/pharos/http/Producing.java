package io.pharos.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.BrokerEndpoints;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.message.InvalidInput;
import io.pharos.broker.frontend.message.MessageKind;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.broker.frontend.message.TopicTraits;
import io.pharos.broker.frontend.send.Placement;
import io.pharos.broker.frontend.send.SendResult;
import io.pharos.broker.frontend.send.SendTargets;
import io.pharos.broker.frontend.send.TopicSends;
import io.pharos.broker.frontend.send.WholeBatches;
import io.pharos.broker.send.producer.UniqueKeys;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The operations send, batch and recall. Thread-safe. */
final class Producing {
    private final BrokerCore core;
    private final Brokers brokers;
    private final BrokerEndpoints endpoints;
    private final Problems problems;
    private final WholeBatches sends;
    private final UniqueKeys ids;

    /** A message without a key stays on the broker that has received it, if that can store it. */
    private static final class JavaClientPlacement implements Placement {
        @Override
        public boolean followsJavaClient() {
            return true;
        }

        @Override
        public boolean spreads() {
            return false;
        }

        @Override
        public int indexOf(String identity, int count) {
            return Math.floorMod(identity.hashCode(), count);
        }
    }

    Producing(BrokerCore core, Brokers brokers, BrokerEndpoints endpoints, Problems problems) {
        this.core = core;
        this.brokers = brokers;
        this.endpoints = endpoints;
        this.problems = problems;
        SendTargets targets = new SendTargets(core, brokers, endpoints, new JavaClientPlacement());
        sends = new WholeBatches(core, brokers, new TopicSends(core, brokers, targets));
        // Brokers in containers may have the same process id, and need not have an IPv4 address.
        byte[] source = new byte[Integer.BYTES];
        new SecureRandom().nextBytes(source);
        ids = new UniqueKeys(core.clock(), ZoneId.systemDefault(), source);
    }

    CompletableFuture<Response> send(String topic, HttpHeaders headers, ByteBuffer body, HttpCaller caller) {
        return store(List.of(prepare(topic, MessageFields.of(headers, body))), caller)
                .thenApply(results -> {
                    Response.Result result = resultOf(results.get(0));
                    Problem problem = result.problem();
                    return problem == null ? Response.ok(result.members()) : Response.of(problem, result.members());
                });
    }

    /** Nothing is stored unless all messages are valid. */
    CompletableFuture<Response> batch(String topic, ByteBuffer body, HttpCaller caller, RequestMemory memory) {
        List<MessageFields> given = OperationBodies.batch(body);
        memory.requireEntries(given.size(), body.remaining());
        List<PreparedMessage> messages = new ArrayList<>(given.size());
        for (MessageFields fields : given) {
            try {
                PreparedMessage message = prepare(topic, fields);
                fields.checkDelay(
                        core.config().get(BrokerKeys.TIMER_MAX_DELAY_SEC),
                        core.clock().wallMillis());
                messages.add(message);
            } catch (Problem | InvalidInput invalid) {
                throw problems.of(invalid).in("messages[" + messages.size() + "]");
            }
        }
        return store(messages, caller)
                .thenApply(results -> Response.ofAll(
                        index -> "messages[" + index + "]",
                        resultsOf(results),
                        mayBeStored(results.stream().anyMatch(SendResult::mayBeStored)),
                        first -> problemOfBatch(first, results)));
    }

    /** A client that repeats the whole request would store again what has no idempotency key. */
    private static Problem problemOfBatch(Problem first, List<SendResult> results) {
        boolean repeatDuplicates = results.stream()
                .anyMatch(result -> result.failure() == null && result.message().idempotencyKey() == null);
        return repeatDuplicates && first.code().invitesRetry()
                ? ProblemCode.PARTLY_STORED.because(String.valueOf(first.getMessage()))
                : first;
    }

    CompletableFuture<Response> recall(String topic, ByteBuffer body, HttpCaller caller) {
        return brokers.recall(caller, topic, OperationBodies.recall(body)).thenApply(id -> Response.empty());
    }

    private PreparedMessage prepare(String topic, MessageFields fields) {
        return fields.prepare(
                topic,
                ids.next(),
                core.config().get(BrokerKeys.MAX_MESSAGE_SIZE),
                core.clock().wallMillis());
    }

    private CompletableFuture<List<SendResult>> store(List<PreparedMessage> messages, HttpCaller caller) {
        if (messages.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return endpoints.traitsOf(messages.get(0).topic()).thenCompose(traits -> {
            // A caller without the right gets the denial of its sends, and learns nothing about the topic.
            traits.filter(topic -> core.mayPublish(caller, topic.name()))
                    .ifPresent(topic -> messages.forEach(message -> check(topic, message)));
            return sends.send(messages, caller);
        });
    }

    private static void check(TopicTraits topic, PreparedMessage message) {
        if (topic.messageType().equals(MessageKind.TRANSACTION.name())
                || topic.messageType().equals(MessageKind.LITE.name())) {
            throw ProblemCode.UNSUPPORTED.because("topic[" + topic.name() + "] accepts only " + topic.messageType()
                    + " messages, which HTTP cannot send");
        }
        if (message.kind() == MessageKind.FIFO && topic.messageType().equals(MessageKind.NORMAL.name())) {
            throw ProblemCode.INVALID_MESSAGE.because(
                    "topic[" + topic.name() + "] accepts [NORMAL] messages, not FIFO;"
                            + " a key asks for order, so use lookupKeys or Pharos-Lookup-Keys for one that only finds the message");
        }
        topic.checkAccepts(message.kind());
        String ttl = MessageProperties.get(message.properties(), TimeToLive.REQUESTED);
        String problem = ttl == null ? null : TimeToLive.problemOf(ttl, topic.name(), topic.ttlMillis());
        if (problem != null) {
            throw ProblemCode.INVALID_MESSAGE.because("a message is refused: " + problem);
        }
        if (message.idempotencyKey() != null && topic.lacksWindow()) {
            throw ProblemCode.NO_DEDUP_WINDOW.because("topic[" + topic.name()
                    + "] has no deduplication window, so an idempotency key would have no effect");
        }
    }

    /** The later messages of a key share the failure of the first, although nothing may be wrong with them. */
    private List<Response.Result> resultsOf(List<SendResult> results) {
        List<Response.Result> all = new ArrayList<>(results.size());
        Set<String> failedKeys = new HashSet<>();
        for (SendResult result : results) {
            Throwable failure = result.failure();
            String key = result.message().orderingKey();
            if (failure == null || key == null || failedKeys.add(key) || result.mayBeStored()) {
                all.add(resultOf(result));
            } else {
                Problem skipped = problems.of(failure).in("not sent, because an earlier message of its key has failed");
                all.add(new Response.Result(skipped, mayBeStored(false)));
            }
        }
        return all;
    }

    private Response.Result resultOf(SendResult result) {
        Throwable failure = result.failure();
        if (failure != null) {
            return new Response.Result(problems.of(failure), mayBeStored(result.mayBeStored()));
        }
        String recallHandle = Objects.requireNonNull(result.stored()).recallHandle();
        return new Response.Result(null, json -> {
            json.writeStringField("id", result.id());
            if (recallHandle != null) {
                json.writeStringField("recallHandle", recallHandle);
            }
            if (result.message().timerName() != null) {
                json.writeBooleanField("replaced", result.replacedTimer());
            }
        });
    }

    static Response.Members mayBeStored(boolean value) {
        return json -> json.writeBooleanField("mayBeStored", value);
    }
}
