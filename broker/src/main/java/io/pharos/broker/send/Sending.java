package io.pharos.broker.send;

import io.pharos.base.Clock;
import io.pharos.broker.dedup.internal.Deduplicator;
import io.pharos.broker.dedup.internal.Original;
import io.pharos.broker.message.internal.BatchTopics;
import io.pharos.broker.message.internal.StoreResponses;
import io.pharos.broker.send.internal.Deferral;
import io.pharos.broker.send.internal.LiteAdmission;
import io.pharos.broker.state.internal.Origin;
import io.pharos.broker.timer.internal.Timers;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages that producers send. Thread-safe. Blocks on the write to the page cache, and on disk I/O for the
 * first message of a topic or queue; see {@link #mustWaitFor}. The checks have the order of Apache RocketMQ's {@code
 * SendMessageProcessor}, but both permissions are checked for every message.
 */
public final class Sending {
    private static final int MAX_BATCH_TOPIC = 127;

    /** The starts of the property names for which a message of a batch is refused or changed. */
    private static final List<String> SPECIAL_PROPERTIES = Stream.concat(
                    StoredProperties.REMOVED.stream(),
                    Stream.of(
                            MessageProperties.HALF,
                            MessageProperties.DELAY,
                            "TIMER_",
                            Priorities.PROPERTY,
                            LiteTopics.PROPERTY,
                            LiteTopics.DISPATCH))
            .toList();

    private final MessageStore store;
    private final Topics topics;
    private final Writability writability;
    private final Retrying retrying;
    private volatile SendSettings settings;
    private volatile StoredProperties properties;
    private final UniqueKeys keys;
    private final IntSupplier maxMessageBytes;
    private final SendObserver observer;
    private final HostShares newTopics;
    private final LiteRouting lite = new LiteRouting();
    private volatile @Nullable Deferral deferral;
    private volatile @Nullable Deduplicator deduplicator;

    /** Creates the service. */
    public Sending(
            MessageStore store,
            Topics topics,
            Writability writability,
            Retrying retrying,
            SendSettings settings,
            Surroundings dependencies) {
        this.store = store;
        this.topics = topics;
        this.writability = writability;
        this.retrying = retrying;
        this.settings = settings;
        this.maxMessageBytes = dependencies.maxMessageBytes;
        this.observer = dependencies.observer;
        this.newTopics = dependencies.newTopics;
        properties = new StoredProperties(settings);
        keys = new UniqueKeys(
                dependencies.clock, ZoneId.systemDefault(), settings.host().toBytes());
    }

    /**
     * The other dependencies of sends.
     *
     * @param maxMessageBytes supplies the maximum body size; called for each send
     * @param observer notified of stored messages
     * @param newTopics the quota on topics that messages create
     */
    public record Surroundings(Clock clock, IntSupplier maxMessageBytes, SendObserver observer, HostShares newTopics) {}

    /**
     * Whether a message has to wait for its topic to be created. A queue that has not been used since startup is opened
     * on the thread that receives the message.
     */
    boolean mustWaitFor(SendMessage request) {
        String topic = request.topic();
        return topic.startsWith(Names.RETRY)
                ? retrying.mustCreateFor(request)
                : topics.find(topic) == null && topics.mayCreate(request.defaultTopic());
    }

    /** Applies changed settings to later sends and send-backs. */
    public void configure(SendSettings next) {
        settings = next;
        properties = new StoredProperties(next);
        retrying.configure(next);
    }

    /** Accepts transactional and timed messages from now on. */
    public void deferTo(Deferral target) {
        deferral = target;
    }

    /** Honors the deduplication windows of topics from now on. Not part of the public API. */
    public void deduplicateBy(Deduplicator target) {
        deduplicator = target;
    }

    /** Accepts messages of lite topics from now on. Not part of the public API. */
    public void admitLiteBy(LiteAdmission target) {
        lite.admitBy(target);
    }

    /** The broker's address in message IDs. */
    Host host() {
        return settings.host();
    }

    /**
     * Stores a message and responds with its position.
     *
     * @return fails if the store rejects the message
     * @throws RequestFailed if the send is not allowed
     */
    public CompletionStage<Reply> send(SendMessage request, Exchange exchange) {
        String peer = exchange.connection().peer();
        TopicConfig topic = topicOf(request, exchange.connection().host());
        writability.check(topic);
        if (BatchTopics.isProtected(topic, store)) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "topic[" + topic.name() + "] has queue.type=BatchCQ, which this broker does not support; send to"
                            + " an Apache RocketMQ broker, or to another topic");
        }
        int queue = queueOf(request, topic, peer);
        int length = request.body().remaining();
        int limit = maxMessageBytes.getAsInt();
        if (length > limit) {
            throw illegal("the body has " + length + " bytes, maxMessageSize is " + limit);
        }
        Message sent = new Message(
                request.topic(),
                queue,
                request.flag(),
                request.sysFlag(),
                request.bornMillis(),
                Host.parse(peer),
                request.reconsumeTimes(),
                0,
                request.properties(),
                request.body());
        try {
            return request.batch() ? batch(request, topic, sent) : single(request, topic, sent);
        } catch (StoreRefused refused) {
            return CompletableFuture.failedFuture(StoreResponses.of(refused));
        }
    }

    /** Builds the response for a message that was not stored. */
    Reply unstored(SendMessage request) {
        SendMessage.Answer header = new SendMessage.Answer(
                "0", Math.max(0, request.queueId()), 0, null, settings.region(), settings.traceOn());
        return Reply.ok(header.toExt());
    }

    private CompletionStage<Reply> single(SendMessage request, TopicConfig topic, Message sent) {
        Message message = admit(sent, topic);
        boolean wait = waitsForStore(request);
        String uniqueKey =
                Objects.requireNonNull(MessageProperties.get(message.properties(), MessageProperties.UNIQUE_KEY));
        if (!isRetry(topic)) {
            return storeOnce(message, uniqueKey, request, topic, wait);
        }
        Message routed = retrying.route(message, request);
        Message retry = RetryProperties.trimmed(routed, routed.topic().startsWith(Names.DEAD_LETTERS));
        return append(retry, uniqueKey, request, wait).thenApply(reply -> {
            retrying.stored(request, retry.topic());
            return reply;
        });
    }

    /** Checks a single or batched message, and gives it the properties and the queue with which it is stored. */
    private Message admit(Message sent, TopicConfig topic) {
        boolean isRetry = isRetry(topic);
        Decodable.check(sent.sysFlag(), sent.body());
        if (!isRetry && !sent.body().hasRemaining()) {
            throw illegal("the body is empty");
        }
        // Apache RocketMQ accepted NUL characters, which the store refuses, and a retry may be of such a message.
        String text = isRetry ? sent.properties().replace("\0", "") : sent.properties();
        String addedKey = MessageProperties.get(text, MessageProperties.UNIQUE_KEY) == null ? keys.next() : null;
        Message message = new Message(
                sent.topic(),
                sent.queueId(),
                sent.flag(),
                typed(sent.sysFlag(), topic),
                sent.bornMillis(),
                sent.bornHost(),
                sent.reconsumeTimes(),
                0,
                properties.of(sent.topic(), text, addedKey),
                sent.body());
        if (isRetry) {
            if (LiteRouting.mayApply(text)) {
                lite.checkRetry(sent.topic());
            }
            return message;
        }
        if (PriorityRouting.mayApply(message)) {
            message = PriorityRouting.apply(message, topic, isHalf(text, sent.sysFlag()) || isDelayed(text));
        }
        return LiteRouting.mayApply(text)
                ? lite.apply(message, topic, isHalf(text, sent.sysFlag()) || isDelayed(text))
                : message;
    }

    private static boolean isRetry(TopicConfig topic) {
        return topic.name().startsWith(Names.RETRY);
    }

    private CompletionStage<Reply> storeOnce(
            Message message, String uniqueKey, SendMessage request, TopicConfig topic, boolean wait) {
        boolean isHalf = isHalf(request.properties(), request.sysFlag());
        long window = windowFor(request, topic);
        // A cancellation may have the unique key of the timer that it names.
        if (window == 0 || Timers.isCancellation(message)) {
            return isHalf ? prepare(message, uniqueKey, request, wait) : append(message, uniqueKey, request, wait);
        }
        return Objects.requireNonNull(deduplicator).admit(List.of(message), window, isHalf, verdict -> {
            Original first = verdict.original(0);
            if (first != null) {
                String handle = first.dueMillis() == 0 || first.uniqueKey() == null
                        ? null
                        : deferral("timed")
                                .recallHandle(topic.name(), first.uniqueKey(), first.dueMillis(), first.appended());
                return CompletableFuture.completedFuture(new DedupReplies(settings, window).repeated(first, handle));
            }
            Message marked = verdict.fresh().get(0);
            return (isHalf ? prepare(marked, uniqueKey, request, wait) : append(marked, uniqueKey, request, wait))
                    .thenApply(new DedupReplies(settings, window)::fresh);
        });
    }

    /** In milliseconds; 0 if the request is not deduplicated. */
    private long windowFor(SendMessage request, TopicConfig topic) {
        long window = Deduplication.windowOf(topic);
        return window == 0 || deduplicator == null || Deduplication.TOOLS_GROUP.equals(request.producerGroup())
                ? 0
                : window;
    }

    private CompletableFuture<Appended> store(Message message, boolean wait) {
        if (LiteRouting.isMarked(message)) {
            return lite.append(List.of(message), wait);
        }
        return Origin.DEDUP.source(message.preparedOffset()) < 0
                ? store.append(message, wait)
                : Objects.requireNonNull(deduplicator).append(List.of(message), wait);
    }

    private CompletionStage<Reply> prepare(Message message, String uniqueKey, SendMessage request, boolean wait) {
        Deferral target = deferral("transactional");
        if (isTimed(message.properties())) {
            // The timer starts at the commit, when a rejection could no longer reach the producer.
            long unused = target.dueMillis(message);
        }
        return respond(target.prepare(message, request.producerGroup(), wait), message, uniqueKey, 0, request);
    }

    private CompletionStage<Reply> append(Message message, String uniqueKey, SendMessage request, boolean wait) {
        long due = isTimed(message.properties()) ? deferral("timed").dueMillis(message) : 0;
        CompletableFuture<Appended> appended = due > 0
                ? deferral("timed").schedule(message, due, wait)
                : store(settings.waiting().enter(message), wait);
        return respond(appended, message, uniqueKey, due, request);
    }

    private Deferral deferral(String kind) {
        Deferral target = deferral;
        if (target == null) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "this broker does not accept " + kind + " messages; send it to a broker that does");
        }
        return target;
    }

    private static boolean isHalf(String properties, int sysFlag) {
        return (sysFlag & SysFlag.TRANSACTION) == SysFlag.PREPARED
                || Boolean.parseBoolean(MessageProperties.get(properties, MessageProperties.HALF));
    }

    /** A delay level overrides the timer properties. */
    private boolean isTimed(String properties) {
        return properties.contains("TIMER_DEL")
                && !settings.waiting().isDelayed(properties)
                && MessageProperties.TIMERS.stream().anyMatch(name -> MessageProperties.get(properties, name) != null);
    }

    private boolean isDelayed(String properties) {
        return settings.waiting().isDelayed(properties) || isTimed(properties);
    }

    private CompletionStage<Reply> batch(SendMessage request, TopicConfig topic, Message batch) {
        if (request.topic().length() > MAX_BATCH_TOPIC || isRetry(topic)) {
            throw illegal("a batch cannot go to topic[" + Quoted.bounded(request.topic()) + "]");
        }
        if (isDelayed(request.properties())) {
            throw illegal("a batch cannot be delayed; send its messages one by one");
        }
        if (isHalf(request.properties(), request.sysFlag())) {
            throw illegal("a batch cannot be transactional; send its messages one by one");
        }
        if (LiteRouting.mayApply(request.properties())) {
            throw illegal("a batch cannot name a lite topic; set " + LiteTopics.PROPERTY + " on each of its messages");
        }
        CompletionStage<Reply> stored = storeIfPlain(request, topic, batch);
        return stored != null ? stored : storeAll(messagesOf(batch, topic), request, topic);
    }

    /** Null if {@link #admit} would do more to one of the messages than add the broker's properties. */
    private @Nullable CompletionStage<Reply> storeIfPlain(SendMessage request, TopicConfig topic, Message batch) {
        if ((request.sysFlag() & (SysFlag.COMPRESSED | SysFlag.INNER_BATCH)) != 0 || windowFor(request, topic) > 0) {
            return null;
        }
        Message shared = new Message(
                batch.topic(),
                batch.queueId(),
                0,
                typed(batch.sysFlag(), topic),
                batch.bornMillis(),
                batch.bornHost(),
                batch.reconsumeTimes(),
                0,
                properties.added(),
                batch.body());
        CompletableFuture<Appended> appended = store.appendIfPlain(shared, SPECIAL_PROPERTIES, waitsForStore(request));
        return appended == null ? null : respond(appended, shared, null, 0, request);
    }

    private static boolean waitsForStore(SendMessage request) {
        return !"false".equals(MessageProperties.get(request.properties(), MessageProperties.WAIT));
    }

    private List<Message> messagesOf(Message batch, TopicConfig topic) {
        List<BatchBody.Part> parts;
        try {
            parts = BatchBody.parts(batch.body());
        } catch (IllegalArgumentException wrong) {
            throw illegal(String.valueOf(wrong.getMessage()));
        }
        if (parts.isEmpty()) {
            throw illegal("the batch has no message");
        }
        List<Message> messages = new ArrayList<>(parts.size());
        for (BatchBody.Part part : parts) {
            if (isHalf(part.properties(), 0)) {
                throw illegal("messages of a batch cannot be transactional; send them one by one");
            }
            if (isDelayed(part.properties())) {
                throw illegal("messages of a batch cannot be delayed; send it by itself");
            }
            Message sent = new Message(
                    batch.topic(),
                    batch.queueId(),
                    part.flag(),
                    batch.sysFlag(),
                    batch.bornMillis(),
                    batch.bornHost(),
                    batch.reconsumeTimes(),
                    0,
                    part.properties(),
                    part.body());
            // As in Apache RocketMQ, a batch stays in one queue whatever its priorities.
            messages.add(admit(sent, topic).inQueue(batch.queueId()));
        }
        return messages;
    }

    private CompletionStage<Reply> storeAll(List<Message> messages, SendMessage request, TopicConfig topic) {
        boolean wait = waitsForStore(request);
        long window = windowFor(request, topic);
        if (window > 0) {
            return storeAllOnce(messages, request, window, wait);
        }
        boolean hasLite = messages.stream().anyMatch(LiteRouting::isMarked);
        return respond(
                hasLite ? lite.append(messages, wait) : store.appendAll(messages, wait),
                messages.get(0),
                null,
                0,
                request);
    }

    private CompletionStage<Reply> storeAllOnce(
            List<Message> messages, SendMessage request, long window, boolean wait) {
        Deduplicator target = Objects.requireNonNull(deduplicator);
        DedupReplies replies = new DedupReplies(settings, window);
        return target.admit(messages, window, false, verdict -> {
            List<Message> fresh = verdict.fresh();
            if (fresh.isEmpty()) {
                return CompletableFuture.completedFuture(replies.mixed(verdict, null));
            }
            return target.append(fresh, wait).handle((result, failure) -> {
                Appended appended = StoreResponses.outcome(result, failure);
                Reply stored = stored(appended, fresh.get(0), null, 0, request);
                return fresh.size() == verdict.size() ? replies.fresh(stored) : replies.mixed(verdict, appended);
            });
        });
    }

    private CompletionStage<Reply> respond(
            CompletableFuture<Appended> future,
            Message message,
            @Nullable String uniqueKey,
            long due,
            SendMessage request) {
        return future.handle((appended, failure) ->
                stored(StoreResponses.outcome(appended, failure), message, uniqueKey, due, request));
    }

    private Reply stored(
            Appended appended, Message message, @Nullable String uniqueKey, long due, SendMessage request) {
        String topic = message.topic();
        int queue = message.queueId();
        observer.stored(topic, queue, appended.count(), request.body().remaining());
        observer.appended(topic, request.properties(), appended.count(), appended.bytes());
        String id = MessageId.text(settings.host(), appended.physicalOffset(0));
        if (appended.count() > 1 && request.flag() != SendMessage.FIRST_ID_ONLY) {
            StringBuilder ids = new StringBuilder(id);
            for (int i = 1; i < appended.count(); i++) {
                ids.append(',').append(MessageId.text(settings.host(), appended.physicalOffset(i)));
            }
            id = ids.toString();
        }
        String handle =
                due > 0 && uniqueKey != null ? deferral("timed").recallHandle(topic, uniqueKey, due, appended) : null;
        SendMessage.Answer header = new SendMessage.Answer(
                id, queue, appended.queueOffset(), uniqueKey, settings.region(), settings.traceOn(), handle);
        int code = StoreResponses.codeOf(appended);
        return new Reply(code, StoreResponses.remarkOf(code), header.toExt(), Command.NO_BODY);
    }

    private TopicConfig topicOf(SendMessage request, String host) {
        TopicConfig known = topics.find(request.topic());
        if (known != null && !topics.isForbidden(request.topic())) {
            return known;
        }
        String fault = Names.topicProblem(request.topic());
        if (fault != null) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, fault);
        }
        if (topics.isForbidden(request.topic())) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION, "Sending message to topic[" + request.topic() + "] is forbidden.");
        }
        writability.checkBroker();
        StoreResponses.checkWritable(store);
        return newTopics.create(
                host,
                () -> request.topic().startsWith(Names.RETRY)
                        ? topics.createForRetry(request.topic(), 1)
                        : topics.createForSend(request.topic(), request.defaultTopic(), request.defaultTopicQueues()));
    }

    private static int queueOf(SendMessage request, TopicConfig topic, String peer) {
        int queues = Math.max(topic.writeQueues(), topic.readQueues());
        if (request.queueId() >= queues || queues == 0) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "request queueId[" + request.queueId() + "] is illegal: topic[" + topic.name() + "] has " + queues
                            + " queues here. Producer: " + peer);
        }
        return request.queueId() >= 0
                ? request.queueId()
                : ThreadLocalRandom.current().nextInt(Math.max(1, topic.writeQueues()));
    }

    private static int typed(int sysFlag, TopicConfig topic) {
        // Only the broker marks a record as prepared or committed.
        int plain = sysFlag & ~SysFlag.TRANSACTION;
        return topic.filterType().equals("MULTI_TAG") ? plain | SysFlag.MULTI_TAGS : plain;
    }

    static RequestFailed illegal(String reason) {
        return new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal: " + reason);
    }
}
