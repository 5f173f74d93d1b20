package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import io.grpc.Deadline;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.PushPace;
import io.pharos.broker.frontend.bridge.Renewals;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.call.Traces;
import io.pharos.broker.frontend.receive.ConsumedTopics;
import io.pharos.broker.frontend.receive.PoppedBatch;
import io.pharos.broker.frontend.receive.TopicPops;
import io.pharos.broker.frontend.receive.TopicReceives;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** ReceiveMessage. Thread-safe. */
final class Receiving {
    private static final long DEFAULT_WAIT_MILLIS = 20_000;
    private static final long MAX_WAIT_MILLIS = 60_000;

    /** Kept free of the call's deadline, for the response. */
    private static final long RESPONSE_MILLIS = 1_000;

    /** After this time, a consumer with a full backlog gets an empty response, so that its receive holds up no shutdown. */
    private static final Duration MAX_BACKLOG_WAIT = Duration.ofSeconds(1);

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
        Consumer<Handles.Receipt> stopRenewing = receipt -> sessions.stopRenewing(caller, receipt.text());
        TopicReceives.Options options = new TopicReceives.Options(
                namesBroker ? request.getMessageQueue().getBroker().getName() : "",
                renewals == null || attemptId == null || !repeatsAttempts ? null : renewals.brokerOf(attemptId),
                waitMillis,
                topicsHeldUp(request, caller, pops),
                late -> new PoppedBatch(pops, late, stopRenewing).giveBack());
        CompletableFuture<TopicPops.Found> popped =
                push == null ? receives.receive(pops, options) : receiveAtPace(pops, options, push, caller.sdk());
        return popped.thenCompose(found -> {
            Messages response = new Messages(request, caller, memory, renewals, attemptId);
            return new PoppedBatch(pops, found, stopRenewing)
                    .deliver(response, traces, inflating)
                    .thenApply(count -> response.finish());
        });
    }

    /** Gives a consumer that works after it has unregistered no more than it can finish soon. */
    private CompletableFuture<TopicPops.Found> receiveAtPace(
            TopicPops pops, TopicReceives.Options options, ClientSession push, Sdk sdk) {
        if (!sdk.has(Sdk.Bug.WORKS_AFTER_TERMINATION)
                || options.repeated() != null
                || !Renewals.needsOneHolder(core.group(pops.terms().group()))) {
            return receiveInWindow(pops, options, push, sdk, Integer.MAX_VALUE);
        }
        PushPace pace = push.renewals().pace();
        int room = pace.room();
        if (room > 0) {
            return receiveInWindow(pops, options, push, sdk, room);
        }
        long waitMillis = options.waitMillis() - MAX_BACKLOG_WAIT.toMillis();
        if (waitMillis < 0) {
            return CompletableFuture.failedFuture(TopicPops.empty());
        }
        return pace.awaitRoom(MAX_BACKLOG_WAIT, core.timer())
                .thenComposeAsync(
                        progress -> {
                            int freed = pace.room();
                            return freed == 0
                                    ? CompletableFuture.failedFuture(TopicPops.empty())
                                    : receiveInWindow(pops, options.withWaitMillis(waitMillis), push, sdk, freed);
                        },
                        pops.caller().eventLoop());
    }

    private CompletableFuture<TopicPops.Found> receiveInWindow(
            TopicPops pops, TopicReceives.Options options, ClientSession push, Sdk sdk, int max) {
        if (pops.terms().ordered() || pops.lite() != null || !sdk.pausesWhenCacheIsFull()) {
            return receives.receive(pops, options);
        }
        TopicPops granted = pops.withBatchSize(Math.min(max, push.window().grant(pops.batchSize())));
        CompletableFuture<Void> room =
                push.window().awaitRoom(pops.batchSize(), push.renewals().size(), core.timer());
        return room.isDone()
                ? receives.receive(granted, options)
                : room.thenComposeAsync(
                        free -> receives.receive(granted, options),
                        pops.caller().eventLoop());
    }

    /** The client's other topics, if it cannot receive from them while this receive waits. */
    private List<ConsumedTopics.Topic> topicsHeldUp(ReceiveMessageRequest request, Caller caller, TopicPops pops) {
        ClientSession session = sessions.find(caller);
        if (session == null
                || pops.lite() != null
                || (request.getAutoRenew() && !caller.sdk().has(Sdk.Bug.SHARES_RECEIVE_THREADS))) {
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

    /** The messages of one response. */
    private final class Messages implements PoppedBatch.Response<Message.Builder> {
        private final ReceiveMessageRequest request;
        private final Caller caller;
        private final CallMemory memory;
        private final @Nullable Renewals renewals;
        private final @Nullable String attemptId;
        private final Resource topic;
        private final DigestType digest;
        private final BooleanSupplier mayBeLost;
        private final List<Message> messages = new ArrayList<>();

        Messages(
                ReceiveMessageRequest request,
                Caller caller,
                CallMemory memory,
                @Nullable Renewals renewals,
                @Nullable String attemptId) {
            this.request = request;
            this.caller = caller;
            this.memory = memory;
            this.renewals = renewals;
            this.attemptId = attemptId;
            topic = Resources.repeatable(request.getMessageQueue().getTopic());
            digest = caller.sdk().bodyDigest();
            mayBeLost = caller.connection().mayLoseResponseOf(core.clock().monotonicNanos());
        }

        @Override
        public long room() {
            return renewals != null && renewals.isClosed() ? 0 : memory.room();
        }

        @Override
        public Message.Builder convert(MessageRecord record) {
            return OutgoingMessages.of(record, topic, digest);
        }

        @Override
        public int bodyBytes(Message.Builder message) {
            return message.getBody().size();
        }

        @Override
        public long add(Message.Builder message, Handles.Receipt receipt, boolean counts) {
            String handle = receipt.text();
            message.getSystemPropertiesBuilder()
                    .setReceiptHandle(handle)
                    .setInvisibleDuration(
                            renewals == null
                                    ? request.getInvisibleDuration()
                                    : Resources.duration(Renewals.LEASE_MILLIS));
            if (renewals != null) {
                renewals.add(handle, receipt, attemptId, counts, mayBeLost);
            }
            Message built = message.build();
            messages.add(built);
            return built.getSerializedSize();
        }

        List<Message> finish() {
            ClientSession session = isPaced(request) ? sessions.find(caller) : null;
            if (session != null) {
                List<String> handles = messages.stream()
                        .map(message -> message.getSystemProperties().getReceiptHandle())
                        .toList();
                session.pace().delivered(topic.getName(), handles);
            }
            return messages;
        }
    }
}
