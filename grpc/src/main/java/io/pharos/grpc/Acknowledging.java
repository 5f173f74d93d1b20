package io.pharos.grpc;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.AckMessageResultEntry;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueResponse;
import apache.rocketmq.v2.Status;
import io.pharos.broker.frontend.bridge.DeadLettering;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.call.Traces;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** AckMessage, ChangeInvisibleDuration and ForwardMessageToDeadLetterQueue. Thread-safe. */
final class Acknowledging {
    private static final long MAX_INVISIBLE_MILLIS = Duration.ofHours(12).toMillis();
    private static final int MAX_ENTRIES = 4_096;
    private static final Status NOT_HELD =
            Statuses.of(Code.OK, "this delivery has ended; the message is finished, or is delivered again");

    private final Brokers brokers;
    private final ClientSessions sessions;
    private final Statuses statuses;
    private final Traces traces;

    Acknowledging(Brokers brokers, ClientSessions sessions, Statuses statuses, Traces traces) {
        this.traces = traces;
        this.brokers = brokers;
        this.sessions = sessions;
        this.statuses = statuses;
    }

    static long invisibleMillis(com.google.protobuf.Duration duration, long minMillis) {
        long millis = Resources.millis(duration);
        if (millis < minMillis || millis > MAX_INVISIBLE_MILLIS) {
            throw new ApiException(
                    Code.ILLEGAL_INVISIBLE_TIME,
                    "the invisibleTime is too " + (millis < minMillis ? "small" : "large") + ": " + millis
                            + " ms; it must be from " + minMillis + " ms to 12 h");
        }
        return millis;
    }

    CompletableFuture<AckMessageResponse> ack(AckMessageRequest request, Caller caller) {
        String group = Resources.group(request.getGroup());
        String topic = Resources.topic(request.getTopic());
        if (request.getEntriesCount() == 0 || request.getEntriesCount() > MAX_ENTRIES) {
            throw new ApiException(Code.BAD_REQUEST, "a call must have 1 to " + MAX_ENTRIES + " entries");
        }
        AckMessageResponse.Builder response = AckMessageResponse.newBuilder();
        if (request.getEntriesCount() == 1) {
            return ack(group, topic, request.getEntries(0), caller)
                    .thenApply(result -> response.setStatus(result.getStatus())
                            .addEntries(result)
                            .build());
        }
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
        for (AckMessageEntry entry : request.getEntriesList()) {
            all = all.thenAcceptBoth(
                    ack(group, topic, entry, caller), (earlier, result) -> response.addEntries(result));
        }
        return all.thenApply(done -> response.setStatus(Statuses.ofAll(response.getEntriesList().stream()
                        .map(AckMessageResultEntry::getStatus)
                        .toList()))
                .build());
    }

    private CompletableFuture<AckMessageResultEntry> ack(
            String group, String topic, AckMessageEntry entry, Caller caller) {
        ClientSession session = sessions.find(caller);
        if (session != null) {
            session.pace().acknowledged(entry.getReceiptHandle());
        }
        return CompletableFuture.completedFuture(entry.getReceiptHandle())
                .thenApply(handle -> take(group, topic, handle, caller))
                .thenCompose(receipt -> call(caller, receipt, receipt.ack())
                        .thenRun(() -> traces.processed(caller, receipt, entry.getMessageId(), true)))
                .handle((reply, failure) -> AckMessageResultEntry.newBuilder()
                        .setMessageId(entry.getMessageId())
                        .setReceiptHandle(entry.getReceiptHandle())
                        .setStatus(statusOf(failure, caller))
                        .build());
    }

    CompletableFuture<ChangeInvisibleDurationResponse> change(ChangeInvisibleDurationRequest request, Caller caller) {
        long millis = invisibleMillis(request.getInvisibleDuration(), 0);
        ClientSession session = sessions.find(caller);
        if (session != null && session.isPushConsumer() && !request.getSuspend()) {
            sessions.requireHeartbeat(caller);
        }
        Handles.Receipt receipt = take(
                Resources.group(request.getGroup()),
                Resources.topic(request.getTopic()),
                request.getReceiptHandle(),
                caller);
        return call(caller, receipt, new ChangeInvisibleTime(receipt.ack(), millis, request.getSuspend()))
                // The Java client adopts the handle of the response before it looks at the status.
                .handle((reply, failure) -> ChangeInvisibleDurationResponse.newBuilder()
                        .setStatus(statusOf(failure, caller))
                        .setReceiptHandle(request.getReceiptHandle())
                        .build());
    }

    /**
     * If the client no longer holds the message, the call
     * succeeds without effect, because the SDKs repeat a failed one for ever. The message is then either finished or
     * delivered again.
     */
    CompletableFuture<ForwardMessageToDeadLetterQueueResponse> deadLetter(
            ForwardMessageToDeadLetterQueueRequest request, Caller caller) {
        String group = Resources.group(request.getGroup());
        sessions.requireHeartbeat(caller);
        Handles.Receipt receipt = take(group, Resources.topic(request.getTopic()), request.getReceiptHandle(), caller);
        return DeadLettering.giveUp(receipt.ack(), receipt.physicalOffset(), step -> call(caller, receipt, step))
                .thenRun(() -> traces.processed(caller, receipt, request.getMessageId(), false))
                .handle((acknowledged, failure) -> ForwardMessageToDeadLetterQueueResponse.newBuilder()
                        .setStatus(
                                CallFailures.isRefusal(failure, PopCodes.NO_MESSAGE) ? NOT_HELD : statuses.of(failure))
                        .build());
    }

    /** A push consumer's application never sees the status, and its SDK has nothing to do about a delivery that has ended. */
    private Status statusOf(@Nullable Throwable failure, Caller caller) {
        if (CallFailures.isRefusal(failure, PopCodes.NO_MESSAGE) && caller.sdk().has(Sdk.Bug.LEAKS_REFUSED_MESSAGES)) {
            ClientSession session = sessions.find(caller);
            if (session != null && session.isPushConsumer()) {
                return NOT_HELD;
            }
        }
        return statuses.of(failure);
    }

    /** Parses a handle, and ends its automatic renewal. */
    private Handles.Receipt take(String group, String topic, String handle, Caller caller) {
        Handles.Receipt receipt = Handles.Receipt.parse(group, topic, handle);
        sessions.stopRenewing(caller, handle);
        return receipt;
    }

    private CompletableFuture<Reply> call(Caller caller, Handles.Receipt receipt, Request request) {
        return brokers.call(caller, receipt.brokerName(), receipt.topic(), request);
    }
}
