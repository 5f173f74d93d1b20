package io.pharos.broker.frontend.internal.send;

import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.broker.frontend.internal.call.Brokers;
import io.pharos.broker.frontend.internal.call.Failures;
import io.pharos.broker.frontend.internal.call.FrontEndCaller;
import io.pharos.broker.frontend.internal.call.Traces;
import io.pharos.broker.frontend.internal.message.PreparedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.KeyedSend;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores the messages of a call, each on the broker group that its {@link SendTargets} choose. Thread-safe. */
public final class TopicSends {
    /** With the pauses between them, these end before a gRPC SDK's default timeout. */
    private static final int MAX_MOVED_ATTEMPTS = 100;

    private final BrokerCore core;
    private final Brokers brokers;
    private final SendTargets targets;
    private final Traces traces;

    /** For one front end. */
    public TopicSends(BrokerCore core, Brokers brokers, SendTargets targets) {
        this.core = core;
        this.brokers = brokers;
        this.targets = targets;
        traces = new Traces(core);
    }

    /**
     * Completes with a result for each message. It fails, and stores nothing, if a message has no queue to go to.
     *
     * @param messages at least one, and all of one topic
     */
    public CompletableFuture<List<SendResult>> send(List<PreparedMessage> messages, FrontEndCaller caller) {
        return send(messages, caller, queues -> {});
    }

    /** {@code check} gets the queue of each message if there are several, and may throw before any is sent. */
    CompletableFuture<List<SendResult>> send(
            List<PreparedMessage> messages, FrontEndCaller caller, Consumer<List<MessageQueue>> check) {
        String topic = messages.get(0).topic();
        boolean hasKeys = false;
        for (PreparedMessage message : messages) {
            hasKeys |= message.orderingKey() != null || targets.isPinned(message);
        }
        return targets.candidates(topic, core.topic(topic), hasKeys)
                .thenCompose(candidates -> messages.size() == 1
                        ? sendOne(messages.get(0), caller, candidates).thenApply(List::of)
                        : sendAll(messages, caller, candidates, check));
    }

    /** The usual call, which needs no chain of futures. */
    private CompletableFuture<SendResult> sendOne(
            PreparedMessage message, FrontEndCaller caller, SendTargets.Candidates candidates) {
        String key = message.orderingKey();
        return key == null
                ? storeAnywhere(message, targets.of(message, candidates), caller, candidates)
                : storeKeyed(message, targets.ofKey(key, message, candidates), caller, candidates, MAX_MOVED_ATTEMPTS);
    }

    private CompletableFuture<List<SendResult>> sendAll(
            List<PreparedMessage> messages,
            FrontEndCaller caller,
            SendTargets.Candidates candidates,
            Consumer<List<MessageQueue>> check) {
        List<MessageQueue> queues = messages.stream()
                .map(message -> {
                    String key = message.orderingKey();
                    return key == null
                            ? targets.of(message, candidates)
                            : targets.ofKey(key, message, candidates).queue();
                })
                .toList();
        check.accept(queues);
        List<CompletableFuture<SendResult>> results = new ArrayList<>(messages.size());
        Map<String, CompletableFuture<SendResult>> lastOfKey = new HashMap<>();
        for (int i = 0; i < messages.size(); i++) {
            PreparedMessage message = messages.get(i);
            String key = message.orderingKey();
            CompletableFuture<SendResult> result = key == null
                    ? storeAnywhere(message, queues.get(i), caller, candidates)
                    : storeAfter(lastOfKey.get(key), message, caller, candidates);
            lastOfKey.put(key, result);
            results.add(result);
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> results.stream().map(CompletableFuture::join).toList());
    }

    /** A message must not overtake the previous one of its key. If that has failed, the client will send it again. */
    private CompletableFuture<SendResult> storeAfter(
            @Nullable CompletableFuture<SendResult> previous,
            PreparedMessage message,
            FrontEndCaller caller,
            SendTargets.Candidates candidates) {
        if (previous == null) {
            return placeAndStore(message, caller, candidates, MAX_MOVED_ATTEMPTS);
        }
        return previous.thenCompose(earlier -> {
            Throwable failure = earlier.failure();
            return failure == null
                    ? placeAndStore(message, caller, candidates, MAX_MOVED_ATTEMPTS)
                    : CompletableFuture.completedFuture(SendResult.notSent(message, earlier.brokerName(), failure));
        });
    }

    /** Tries a second broker if the first is read-only or down, and the route does not show it yet. Not every client retries. */
    private CompletableFuture<SendResult> storeAnywhere(
            PreparedMessage message, MessageQueue target, FrontEndCaller caller, SendTargets.Candidates candidates) {
        return store(message, message.toRequest(target.queueId()), target, caller)
                .thenCompose(first -> !mayGoElsewhere(first, caller)
                        ? CompletableFuture.completedFuture(first)
                        : targets.other(target, candidates)
                                .thenCompose(other -> other.map(queue -> store(
                                                        message, message.toRequest(queue.queueId()), queue, caller)
                                                .thenApply(second -> second.after(first)))
                                        .orElseGet(() -> CompletableFuture.completedFuture(first))));
    }

    /** A client that has given up repeats the message itself. */
    private boolean mayGoElsewhere(SendResult result, FrontEndCaller caller) {
        Throwable failure = result.failure();
        if (failure == null || targets.isPinned(result.message())) {
            return false;
        }
        return (Failures.isRefusal(failure, ResponseCode.NO_PERMISSION) && !Failures.isDenial(failure))
                || (caller.isOpen() && targets.isUnreachable(result.brokerName()));
    }

    private CompletableFuture<SendResult> placeAndStore(
            PreparedMessage message, FrontEndCaller caller, SendTargets.Candidates candidates, int attemptsLeft) {
        SendTargets.Keyed keyed;
        try {
            keyed = targets.ofKey(Objects.requireNonNull(message.orderingKey()), message, candidates);
        } catch (RequestFailed noQueue) {
            return CompletableFuture.completedFuture(SendResult.notSent(message, "", noQueue));
        }
        return storeKeyed(message, keyed, caller, candidates, attemptsLeft);
    }

    /** Follows a key that moves, so that the producer does not notice. */
    private CompletableFuture<SendResult> storeKeyed(
            PreparedMessage message,
            SendTargets.Keyed keyed,
            FrontEndCaller caller,
            SendTargets.Candidates candidates,
            int attemptsLeft) {
        MessageQueue target = keyed.queue();
        Request request =
                new KeyedSend(message.toRequest(target.queueId()), keyed.slots().version(), keyed.byJumpHash());
        return store(message, request, target, caller).thenCompose(result -> {
            Throwable failure = result.failure();
            if (failure == null
                    || !(Failures.causeOf(failure) instanceof RequestFailed refusal)
                    || refusal.code() != KeyedSend.KEY_MOVED) {
                return CompletableFuture.completedFuture(result);
            }
            targets.follow(target.topic(), refusal.remark());
            if (attemptsLeft == 0 || !caller.isOpen()) {
                RequestFailed moving = new RequestFailed(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        "the keys of topic[" + target.topic() + "] are moving; try again, and see 'pharos doctor'");
                return CompletableFuture.completedFuture(SendResult.notSent(message, target.brokerName(), moving));
            }
            CompletableFuture<Void> paused = new CompletableFuture<>();
            var unused = core.timer().schedule(KeyedSend.RETRY_PAUSE, () -> paused.complete(null));
            return paused.thenCompose(done -> placeAndStore(message, caller, candidates, attemptsLeft - 1));
        });
    }

    private CompletableFuture<SendResult> store(
            PreparedMessage message, Request request, MessageQueue target, FrontEndCaller caller) {
        long beganMillis = core.clock().wallMillis();
        String brokerName = target.brokerName();
        return brokers.call(caller, brokerName, target.topic(), request).handle((reply, failure) -> {
            if (reply == null) {
                if (Failures.isOutage(failure)) {
                    targets.unreachable(brokerName);
                }
                return SendResult.failed(message, brokerName, failure);
            }
            SendMessage.Answer stored = SendMessage.Answer.from(reply.ext());
            traces.sent(caller, message, stored, beganMillis);
            return new SendResult(message, brokerName, stored, null, true);
        });
    }
}
