package io.pharos.broker.frontend.send;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallBatch;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.call.FrontEndCaller;
import io.pharos.broker.frontend.call.Traces;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.timer.TimerNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

    /** A message with its queue. {@code keyed} is null if it has no ordering key. */
    private record Placed(PreparedMessage message, MessageQueue queue, SendTargets.@Nullable Keyed keyed) {
        Request toRequest() {
            Request send = message.toRequest(queue.queueId());
            return keyed == null ? send : new KeyedSend(send, keyed.slots().version(), keyed.byJumpHash());
        }
    }

    private Placed place(PreparedMessage message, SendTargets.Candidates candidates) {
        String key = message.orderingKey();
        SendTargets.Keyed keyed = key == null ? null : targets.ofKey(key, message, candidates);
        return new Placed(message, keyed == null ? targets.of(message, candidates) : keyed.queue(), keyed);
    }

    /** The usual call, which needs no chain of futures. */
    private CompletableFuture<SendResult> sendOne(
            PreparedMessage message, FrontEndCaller caller, SendTargets.Candidates candidates) {
        Placed placed = place(message, candidates);
        return store(placed, caller).thenCompose(first -> repeatIfNeeded(placed, first, caller, candidates));
    }

    private CompletableFuture<List<SendResult>> sendAll(
            List<PreparedMessage> messages,
            FrontEndCaller caller,
            SendTargets.Candidates candidates,
            Consumer<List<MessageQueue>> check) {
        List<Placed> all = placeAll(messages, candidates);
        check.accept(all.stream().map(Placed::queue).toList());
        CallBatch batch = new CallBatch(brokers, caller, candidates.topic());
        List<CompletableFuture<SendResult>> results = new ArrayList<>(messages.size());
        Map<String, CompletableFuture<SendResult>> lastOfKey = new HashMap<>();
        for (Placed placed : all) {
            String key = placed.message.orderingKey();
            CompletableFuture<SendResult> previous = key == null ? null : lastOfKey.get(key);
            CompletableFuture<SendResult> result = resultOf(
                            placed, caller, () -> batch.add(placed.queue.brokerName(), placed.toRequest(), key))
                    .thenCompose(first -> previous != null && isSkipped(first)
                            ? storeAfter(previous, placed.message, caller, candidates)
                            : repeatIfNeeded(placed, first, caller, candidates));
            lastOfKey.put(key, result);
            results.add(result);
        }
        batch.send();
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    /** The messages of a key get one queue, even if the topic's slots change meanwhile. */
    private List<Placed> placeAll(List<PreparedMessage> messages, SendTargets.Candidates candidates) {
        Map<String, Placed> firstOfKey = new HashMap<>();
        List<Placed> all = new ArrayList<>(messages.size());
        for (PreparedMessage message : messages) {
            String key = message.orderingKey();
            Placed first = key == null
                    ? place(message, candidates)
                    : firstOfKey.computeIfAbsent(key, same -> place(message, candidates));
            all.add(new Placed(message, first.queue, first.keyed));
        }
        return all;
    }

    private static boolean isSkipped(SendResult result) {
        Throwable failure = result.failure();
        return failure != null && CallFailures.causeOf(failure) instanceof CallBatch.Skipped;
    }

    /** A message must not overtake the previous one of its key. If that has failed, the client will send it again. */
    private CompletableFuture<SendResult> storeAfter(
            CompletableFuture<SendResult> previous,
            PreparedMessage message,
            FrontEndCaller caller,
            SendTargets.Candidates candidates) {
        return previous.thenCompose(earlier -> {
            Throwable failure = earlier.failure();
            return failure == null
                    ? placeAndStore(message, caller, candidates, MAX_MOVED_ATTEMPTS)
                    : CompletableFuture.completedFuture(SendResult.notSent(message, earlier.brokerName(), failure));
        });
    }

    private CompletableFuture<SendResult> repeatIfNeeded(
            Placed placed, SendResult first, FrontEndCaller caller, SendTargets.Candidates candidates) {
        return placed.keyed == null
                ? storeElsewhere(placed, first, caller, candidates)
                : followKey(first, caller, candidates, MAX_MOVED_ATTEMPTS);
    }

    /** Tries a second broker if the first is read-only or down, and the route does not show it yet. Not every client retries. */
    private CompletableFuture<SendResult> storeElsewhere(
            Placed placed, SendResult first, FrontEndCaller caller, SendTargets.Candidates candidates) {
        if (!mayGoElsewhere(first, caller)) {
            return CompletableFuture.completedFuture(first);
        }
        return targets.other(placed.queue, candidates)
                .thenCompose(other -> other.map(queue -> store(new Placed(placed.message, queue, null), caller)
                                .thenApply(second -> second.after(first)))
                        .orElseGet(() -> CompletableFuture.completedFuture(first)));
    }

    /** A client that has given up repeats the message itself. */
    private boolean mayGoElsewhere(SendResult result, FrontEndCaller caller) {
        Throwable failure = result.failure();
        if (failure == null || targets.isPinned(result.message())) {
            return false;
        }
        return (CallFailures.isRefusal(failure, ResponseCode.NO_PERMISSION) && !CallFailures.isDenial(failure))
                || (caller.isOpen() && targets.isUnreachable(result.brokerName()));
    }

    private CompletableFuture<SendResult> placeAndStore(
            PreparedMessage message, FrontEndCaller caller, SendTargets.Candidates candidates, int attemptsLeft) {
        Placed placed;
        try {
            placed = place(message, candidates);
        } catch (RequestFailed noQueue) {
            return CompletableFuture.completedFuture(SendResult.notSent(message, "", noQueue));
        }
        return store(placed, caller).thenCompose(result -> followKey(result, caller, candidates, attemptsLeft));
    }

    /** Follows a key that moves, so that the producer does not notice. */
    private CompletableFuture<SendResult> followKey(
            SendResult result, FrontEndCaller caller, SendTargets.Candidates candidates, int attemptsLeft) {
        Throwable failure = result.failure();
        if (failure == null
                || !(CallFailures.causeOf(failure) instanceof RequestFailed refusal)
                || refusal.code() != KeyedSend.KEY_MOVED) {
            return CompletableFuture.completedFuture(result);
        }
        targets.follow(candidates.topic(), refusal.remark());
        if (attemptsLeft == 0 || !caller.isOpen()) {
            RequestFailed moving = new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "the keys of topic[" + candidates.topic() + "] are moving; try again, and see 'pharos doctor'");
            return CompletableFuture.completedFuture(SendResult.notSent(result.message(), result.brokerName(), moving));
        }
        CompletableFuture<Void> paused = new CompletableFuture<>();
        var unused = core.timer().schedule(KeyedSend.RETRY_PAUSE, () -> paused.complete(null));
        return paused.thenCompose(done -> placeAndStore(result.message(), caller, candidates, attemptsLeft - 1));
    }

    private CompletableFuture<SendResult> store(Placed placed, FrontEndCaller caller) {
        MessageQueue queue = placed.queue;
        return resultOf(
                placed, caller, () -> brokers.call(caller, queue.brokerName(), queue.topic(), placed.toRequest()));
    }

    private CompletableFuture<SendResult> resultOf(
            Placed placed, FrontEndCaller caller, Supplier<CompletableFuture<Reply>> send) {
        long beganMillis = core.clock().wallMillis();
        String brokerName = placed.queue.brokerName();
        return send.get().handle((reply, failure) -> {
            if (reply == null) {
                if (CallFailures.isOutage(failure)) {
                    targets.unreachable(brokerName);
                }
                return SendResult.failed(placed.message, brokerName, failure);
            }
            String ignored = placed.message.timerName() == null ? null : TimerNames.problemIn(reply.ext(), brokerName);
            if (ignored != null) {
                return new SendResult(
                        placed.message,
                        brokerName,
                        null,
                        new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, ignored),
                        true,
                        false);
            }
            SendMessage.Answer stored = SendMessage.Answer.from(reply.ext());
            traces.sent(caller, placed.message, stored, beganMillis);
            return new SendResult(
                    placed.message,
                    brokerName,
                    stored,
                    null,
                    true,
                    "true".equals(reply.ext().get(TimerNames.REPLACED_FIELD)));
        });
    }
}
