package io.pharos.broker.frontend.call;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one client's call, which go to each other broker group together. Those that a group has not served in this way,
 * for example because it runs Apache RocketMQ, follow singly. One thread adds the requests and sends them.
 */
public final class CallBatch {
    private final Brokers brokers;
    private final FrontEndCaller caller;
    private final String topic;
    private final Map<String, Part> parts = new LinkedHashMap<>();

    /** The failure of a request that was not sent, because an earlier one of its sequence has failed. */
    public static final class Skipped extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Skipped() {
            super("an earlier request of its sequence has failed", null, false, false);
        }
    }

    /** The requests for one broker group. */
    private static final class Part {
        final List<BrokerCore.Call> calls = new ArrayList<>();
        final List<CompletableFuture<Reply>> results = new ArrayList<>();
        final Map<String, Integer> lastOfSequence = new HashMap<>();
    }

    /** {@code topic} is the one whose route names the brokers. */
    public CallBatch(Brokers brokers, FrontEndCaller caller, String topic) {
        this.brokers = brokers;
        this.caller = caller;
        this.topic = topic;
    }

    /**
     * Adds a request whose response has no body. After {@link #send}, the result is that of {@link Brokers#call}, or {@link Skipped}.
     *
     * @param sequence the request begins after the previous one of this name for the broker group has succeeded; null for none
     */
    public CompletableFuture<Reply> add(String brokerName, Request request, @Nullable String sequence) {
        Part part = parts.computeIfAbsent(brokerName, first -> new Part());
        Integer previous = sequence == null ? null : part.lastOfSequence.put(sequence, part.calls.size());
        CompletableFuture<Reply> result = new CompletableFuture<>();
        part.calls.add(new BrokerCore.Call(request, previous == null ? -1 : previous));
        part.results.add(result);
        return result;
    }

    /** To be called once. */
    public void send() {
        parts.forEach((brokerName, part) -> {
            CompletableFuture<?> unused = brokers.callTogether(caller, brokerName, topic, part.calls)
                    .whenComplete((served, failure) -> {
                        if (served == null) {
                            part.results.forEach(result -> result.completeExceptionally(failure));
                        } else {
                            finish(brokerName, part, served);
                        }
                    });
        });
    }

    /** The outcomes are chained to each other and not to the results, so that a long sequence needs no deep stack. */
    private void finish(String brokerName, Part part, List<Optional<Reply>> served) {
        List<CompletableFuture<Reply>> outcomes = new ArrayList<>(part.calls.size());
        for (int i = 0; i < part.calls.size(); i++) {
            BrokerCore.Call call = part.calls.get(i);
            Optional<Reply> reply = i < served.size() ? served.get(i) : Optional.empty();
            CompletableFuture<Reply> outcome = reply.isPresent()
                    ? CompletableFuture.completedFuture(reply.get()).thenApply(Brokers::checked)
                    : callSingly(brokerName, call.request(), call.after() < 0 ? null : outcomes.get(call.after()));
            outcomes.add(outcome);
            CompletableFuture<Reply> result = part.results.get(i);
            CompletableFuture<?> unused = outcome.handle((response, failure) ->
                    failure == null ? result.complete(response) : result.completeExceptionally(failure));
        }
    }

    private CompletableFuture<Reply> callSingly(
            String brokerName, Request request, @Nullable CompletableFuture<Reply> previous) {
        CompletableFuture<Boolean> mayBegin = previous == null
                ? CompletableFuture.completedFuture(true)
                : previous.handle((reply, failure) -> failure == null);
        return mayBegin.thenCompose(may ->
                may ? brokers.call(caller, brokerName, topic, request) : CompletableFuture.failedFuture(new Skipped()));
    }
}
