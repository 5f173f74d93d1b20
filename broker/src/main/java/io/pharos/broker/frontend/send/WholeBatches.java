package io.pharos.broker.frontend.send;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.call.FrontEndCaller;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.ResponseCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a quota from storing only a part of a batch, which a client that repeats it would store again. A batch that does not fit is
 * refused before its first send. If other senders use up the quota after that, its remaining messages wait for it. Thread-safe.
 */
public record WholeBatches(BrokerCore core, Brokers brokers, TopicSends sends) {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /** See {@link TopicSends#send(List, FrontEndCaller)}. */
    public CompletableFuture<List<SendResult>> send(List<PreparedMessage> messages, FrontEndCaller caller) {
        long deadlineNanos = core.clock().monotonicNanos() + MAX_WAIT.toNanos();
        return sends.send(messages, caller, queues -> checkQuota(messages, queues, caller))
                .thenCompose(results -> sendRejected(results, caller, deadlineNanos));
    }

    /** Each broker group applies a quota by itself. */
    private void checkQuota(List<PreparedMessage> messages, List<MessageQueue> queues, FrontEndCaller caller) {
        String topic = messages.get(0).topic();
        if (!core.mayPublish(caller, topic)) {
            // The sends are denied, and the caller must not learn the topic's quota.
            return;
        }
        Map<String, List<PreparedMessage>> parts = new TreeMap<>();
        for (int i = 0; i < messages.size(); i++) {
            parts.computeIfAbsent(queues.get(i).brokerName(), name -> new ArrayList<>())
                    .add(messages.get(i));
        }
        Credential user = caller.credential();
        parts.forEach((brokerName, part) -> core.batchQuota()
                .check(
                        user == null ? null : user.accessKey(),
                        topic,
                        part.size(),
                        part.stream().mapToLong(WholeBatches::bytesOf).sum(),
                        brokerName.equals(brokers.ownName())));
    }

    private static long bytesOf(PreparedMessage message) {
        return (long) message.body().remaining() + message.properties().length();
    }

    private CompletableFuture<List<SendResult>> sendRejected(
            List<SendResult> results, FrontEndCaller caller, long deadlineNanos) {
        List<PreparedMessage> rejected = results.stream()
                .filter(WholeBatches::isRejected)
                .map(SendResult::message)
                .toList();
        if (rejected.isEmpty()
                || results.stream().noneMatch(SendResult::mayBeStored)
                || !caller.isOpen()
                || core.clock().monotonicNanos() - deadlineNanos >= 0) {
            return CompletableFuture.completedFuture(results);
        }
        CompletableFuture<Void> paused = new CompletableFuture<>();
        var unused = core.timer().schedule(RETRY_PAUSE, () -> paused.complete(null));
        return paused.thenComposeAsync(done -> sends.send(rejected, caller), caller.eventLoop())
                .thenCompose(repeated -> sendRejected(merge(results, repeated.iterator()), caller, deadlineNanos))
                // A repetition that finds no queue must not hide the messages that are stored.
                .exceptionally(notSent -> results);
    }

    private static List<SendResult> merge(List<SendResult> results, Iterator<SendResult> repeated) {
        List<SendResult> merged = new ArrayList<>(results);
        merged.replaceAll(result -> isRejected(result) ? repeated.next().after(result) : result);
        return merged;
    }

    /** The later messages of a key share the failure of the first, so they keep their order. */
    private static boolean isRejected(SendResult result) {
        return CallFailures.isRefusal(result.failure(), ResponseCode.SYSTEM_BUSY);
    }
}
