package io.pharos.grpc.internal;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import io.grpc.Deadline;
import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.broker.frontend.internal.Renewals;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** ReceiveMessage. Thread-safe. */
final class Receiving {
    private static final long DEFAULT_WAIT_MILLIS = 20_000;
    private static final long MAX_WAIT_MILLIS = 60_000;

    /** Kept free of the call's deadline, for the response. */
    private static final long RESPONSE_MILLIS = 1_000;

    /** The most bytes of a response, except that its first message may have any size. */
    private static final long MAX_RESPONSE_BYTES = 8 << 20;

    /**
     * A client may be unable to receive a message of this size. It therefore has a response of its own, and a cancelled
     * call counts as its delivery attempt. In the end it becomes a dead letter, and no other message shares its fate.
     */
    private static final int LARGE_BODY_BYTES = 1 << 20;

    private final BrokerCore core;
    private final Brokers brokers;
    private final ClientSessions sessions;
    private final Executor inflating;
    private final Traces traces;
    private final TopicReceives receives;

    Receiving(BrokerCore core, Brokers brokers, ClientSessions sessions, TopicReceives receives, Executor inflating) {
        this.core = core;
        this.brokers = brokers;
        this.sessions = sessions;
        this.inflating = inflating;
        traces = new Traces(core);
        this.receives = receives;
    }

    /**
     * Completes with the messages, usually on the caller's event loop.
     *
     * @param deadline of the call; null for none
     */
    CompletableFuture<List<Message>> receive(
            ReceiveMessageRequest request, Caller caller, CallMemory memory, @Nullable Deadline deadline) {
        TopicPops pops = popsOf(request, caller);
        long waitMillis = waitMillis(request, caller, deadline);
        if (memory.room() <= 0) {
            throw new ApiException(
                    Code.TOO_MANY_REQUESTS,
                    "too many receives are open, or their responses have not been read; read them, or raise PHAROS_HEAP");
        }
        ClientSession push = request.getAutoRenew() ? sessions.pushConsumerOf(caller) : null;
        Renewals renewals = push == null ? null : push.renewals();
        String attemptId = pops.terms().attemptId();
        // These pops deliver the messages of a lost response again by themselves.
        boolean repeatsAttempts = pops.terms().ordered() || pops.lite() != null;
        if (renewals != null && attemptId != null && !repeatsAttempts) {
            renewals.releaseLost(attemptId);
        }
        // A lite simple consumer only ever names the first broker of its route.
        boolean namesBroker = pops.lite() == null || request.getAutoRenew();
        TopicReceives.Options options = new TopicReceives.Options(
                namesBroker ? request.getMessageQueue().getBroker().getName() : "",
                renewals == null || attemptId == null || !repeatsAttempts ? null : renewals.brokerOf(attemptId),
                waitMillis,
                topicsHeldUp(request, pops),
                late -> new Delivery(request, caller, late).finish(0));
        CompletableFuture<TopicPops.Found> popped =
                push == null || repeatsAttempts || !caller.sdk().pausesWhenCacheIsFull()
                        ? receives.receive(pops, options)
                        : receiveInWindow(pops, options, push);
        return popped.thenCompose(found -> {
            Delivery delivery = new Delivery(request, caller, found);
            Executor executor = delivery.records.stream().anyMatch(OutgoingMessages::isCompressed)
                    ? inflating
                    : caller.connection().eventLoop();
            return CompletableFuture.completedFuture(delivery)
                    .thenApplyAsync(same -> same.convert(memory, renewals, attemptId), executor)
                    .whenComplete((messages, failure) -> delivery.finish(messages == null ? 0 : messages.size()));
        });
    }

    private CompletableFuture<TopicPops.Found> receiveInWindow(
            TopicPops pops, TopicReceives.Options options, ClientSession push) {
        TopicPops granted = pops.withBatchSize(push.window().grant(pops.batchSize()));
        CompletableFuture<Void> room =
                push.window().awaitRoom(pops.batchSize(), push.renewals().size(), core.timer());
        return room.isDone()
                ? receives.receive(granted, options)
                : room.thenComposeAsync(
                        free -> receives.receive(granted, options),
                        pops.caller().connection().eventLoop());
    }

    /** The client's other topics, if it cannot receive from them while this receive waits. */
    private List<ConsumedTopics.Topic> topicsHeldUp(ReceiveMessageRequest request, TopicPops pops) {
        ClientSession session = sessions.find(pops.caller());
        if (session == null
                || pops.lite() != null
                || (request.getAutoRenew() && !pops.caller().sdk().has(Sdk.Bug.SHARES_RECEIVE_THREADS))) {
            return List.of();
        }
        session.topics().received(pops.terms(), core.clock().monotonicNanos());
        return session.topics().otherThan(pops.terms().topic());
    }

    private TopicPops popsOf(ReceiveMessageRequest request, Caller caller) {
        String group = Resources.group(request.getGroup());
        String topic =
                Resources.repeatable(request.getMessageQueue().getTopic()).getName();
        if (request.getBatchSize() < 1) {
            throw new ApiException(Code.BAD_REQUEST, "batch_size must be at least 1");
        }
        long invisibleMillis = request.getAutoRenew()
                ? Renewals.LEASE_MILLIS
                : Acknowledging.invisibleMillis(request.getInvisibleDuration(), 1);
        if (request.getAttemptId().length() > PopMessage.MAX_ATTEMPT_ID_CHARS) {
            throw new ApiException(
                    Code.BAD_REQUEST,
                    "the attempt id has more than " + PopMessage.MAX_ATTEMPT_ID_CHARS + " characters");
        }
        GroupConfig config = core.group(group);
        boolean ordered = PopMode.ordersQueues(config);
        boolean isLite = LiteGroup.of(config) != null;
        // An ordered push consumer retries a failed message by itself. The rest of its batch would stay with it
        // meanwhile,
        // and would be stale when an operator has skipped that message.
        int maxMessages = ordered && request.getAutoRenew() && !isLite
                ? 1
                : Math.min(request.getBatchSize(), PopMessage.MAX_MESSAGES);
        // The queue id is ignored, as by Apache RocketMQ's proxy: some clients only ever name queue 0.
        PopMessage terms = new PopMessage(
                group,
                topic,
                -1,
                maxMessages,
                invisibleMillis,
                0,
                core.clock().wallMillis(),
                false,
                request.getFilterExpression().getType() == FilterType.SQL ? Subscription.SQL92 : Subscription.TAG,
                request.getFilterExpression().getExpression(),
                ordered,
                request.getAttemptId().isEmpty() ? null : request.getAttemptId());
        if (!isLite) {
            ClientSession session = sessions.find(caller);
            if (session != null && session.isLiteConsumer()) {
                // An ordinary pop would deliver the messages of all names.
                throw new ApiException(Code.ILLEGAL_CONSUMER_GROUP, LiteGroup.notBound(group, topic));
            }
            // A repeated ordered attempt gets its messages as retries, which have the ordinary limit.
            return new TopicPops(
                    brokers,
                    caller,
                    request.getAutoRenew(),
                    terms,
                    ordered ? maxMessages : batchSize(request, caller, terms),
                    null,
                    PopMode.of(config).broadcast() ? sessions.of(caller).topics() : null);
        }
        // Unless its group is ordered, a push consumer works on all messages of a response at once.
        boolean keepsOrder =
                !request.getAutoRenew() || (ordered && !caller.sdk().has(Sdk.Bug.OVERTAKES_RETRIES));
        return TopicPops.ofLiteGroup(brokers, caller, request.getAutoRenew(), terms, keepsOrder ? maxMessages : 1);
    }

    private int batchSize(ReceiveMessageRequest request, Caller caller, PopMessage terms) {
        if (!isPaced(request)) {
            return request.getBatchSize();
        }
        ClientSession session = sessions.find(caller);
        return session == null
                ? terms.maxMessages()
                : (int) Math.min(request.getBatchSize(), session.pace().limit(terms.topic(), terms.invisibleMillis()));
    }

    /** A push consumer's messages are renewed, so they cannot expire while they wait for their turn. */
    private static boolean isPaced(ReceiveMessageRequest request) {
        return !request.getAutoRenew() && request.getBatchSize() > PopMessage.MAX_MESSAGES;
    }

    private long waitMillis(ReceiveMessageRequest request, Caller caller, @Nullable Deadline deadline) {
        long waitMillis = request.hasLongPollingTimeout()
                ? Resources.millis(request.getLongPollingTimeout())
                : DEFAULT_WAIT_MILLIS;
        if (waitMillis < 0) {
            throw new ApiException(Code.ILLEGAL_POLLING_TIME, "long_polling_timeout must not be negative");
        }
        if (deadline != null) {
            long remainingMillis = deadline.timeRemaining(TimeUnit.MILLISECONDS);
            long freeMillis = RESPONSE_MILLIS;
            if (!request.hasLongPollingTimeout()) {
                // The deadline is then the client's wait plus its request timeout, of which half stays free.
                long timeoutMillis = sessions.requestTimeoutMillis(caller);
                freeMillis = Math.max(freeMillis, (timeoutMillis > 0 ? timeoutMillis : remainingMillis) / 2);
            }
            waitMillis = Math.min(waitMillis, remainingMillis - freeMillis);
        }
        return Math.max(0, Math.min(waitMillis, MAX_WAIT_MILLIS));
    }

    /** The messages of one pop on their way to the client. */
    private final class Delivery {
        private final ReceiveMessageRequest request;
        private final Caller caller;
        private final Reply reply;
        private final Runnable release;
        private final List<MessageRecord> records;
        private final List<Handles.Receipt> receipts;

        /** Whether the first message is large or cannot be converted, so that its delivery counts in any case. */
        private boolean firstCounts;

        Delivery(ReceiveMessageRequest request, Caller caller, TopicPops.Found found) {
            Reply popped = found.reply();
            release = found.release();
            this.request = request;
            this.caller = caller;
            LentBody lent = popped.lent();
            // A redelivered record is lent in pieces.
            boolean whole = lent != null
                    && lent.parts().stream()
                            .allMatch(part -> MessageRecord.at(part, part.position(), part.limit()) != null);
            reply = whole ? popped : popped.owned();
            records = (whole && lent != null ? lent.parts() : List.of(reply.body()))
                    .stream().flatMap(part -> Records.of(part).stream()).toList();
            receipts = records.stream().map(found.receiptOf()).toList();
        }

        /** The first messages, as far as the client still waits and reads. */
        List<Message> convert(CallMemory memory, @Nullable Renewals renewals, @Nullable String attemptId) {
            List<Message> messages = new ArrayList<>(records.size());
            Resource topic = Resources.repeatable(request.getMessageQueue().getTopic());
            DigestType digest = caller.sdk().bodyDigest();
            BooleanSupplier mayBeLost =
                    caller.connection().mayLoseResponseOf(core.clock().monotonicNanos());
            long room = renewals != null && renewals.isClosed() ? 0 : Math.min(memory.room(), MAX_RESPONSE_BYTES);
            for (int i = 0; i < records.size() && room > 0 && caller.isOpen(); i++) {
                Message.Builder message;
                try {
                    message = OutgoingMessages.of(records.get(i), topic, digest);
                } catch (RuntimeException unconvertible) {
                    if (i > 0) {
                        break;
                    }
                    firstCounts = true;
                    throw unconvertible;
                }
                if (message.getBody().size() >= LARGE_BODY_BYTES) {
                    if (i > 0) {
                        break;
                    }
                    firstCounts = true;
                    room = 0;
                }
                String handle = receipts.get(i).text();
                message.getSystemPropertiesBuilder()
                        .setReceiptHandle(handle)
                        .setInvisibleDuration(
                                renewals == null
                                        ? request.getInvisibleDuration()
                                        : Resources.duration(Renewals.LEASE_MILLIS));
                if (renewals != null) {
                    renewals.add(handle, receipts.get(i), attemptId, firstCounts, mayBeLost);
                }
                messages.add(message.build());
                room -= messages.get(i).getSerializedSize();
                traces.received(caller, receipts.get(i), messages.get(i));
            }
            ClientSession session = isPaced(request) ? sessions.find(caller) : null;
            if (session != null) {
                List<String> handles = messages.stream()
                        .map(message -> message.getSystemProperties().getReceiptHandle())
                        .toList();
                session.pace().delivered(topic.getName(), handles);
            }
            return messages;
        }

        /** Gives back the messages after those that were delivered. */
        void finish(int delivered) {
            release.run();
            LentBody lent = reply.lent();
            if (lent != null) {
                lent.release();
            }
            int kept = firstCounts ? 1 : delivered;
            giveBack(caller, receipts.subList(kept, receipts.size()), false);
            giveBackIfAborted(caller, receipts.subList(0, kept), firstCounts);
        }
    }

    /** Keeps only the receipts, not the records. */
    private void giveBackIfAborted(Caller caller, List<Handles.Receipt> receipts, boolean counts) {
        caller.whenAborted(() -> giveBack(caller, receipts, counts));
    }

    /** Makes messages that did not reach the client visible again. {@code counts} makes that a delivery attempt. */
    private void giveBack(Caller caller, List<Handles.Receipt> receipts, boolean counts) {
        for (Handles.Receipt receipt : receipts) {
            sessions.stopRenewing(caller, receipt.text());
            CompletableFuture<Reply> unused = brokers.call(
                    caller.detached(),
                    receipt.brokerName(),
                    receipt.topic(),
                    new ChangeInvisibleTime(receipt.ack(), 0, !counts));
        }
    }
}
