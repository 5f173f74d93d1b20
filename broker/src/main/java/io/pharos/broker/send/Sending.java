package io.pharos.broker.send;

import io.pharos.base.Clock;
import io.pharos.broker.takeover.internal.BatchTopics;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores what producers send. Thread-safe; waits for the memory of the log, and for the disk where a message is the first of
 * its topic or queue, see {@link #mustWaitFor}. The order of the checks is the original's ({@code SendMessageProcessor}), but
 * both permissions are looked at for every message.
 */
public final class Sending {
    private static final int MAX_BATCH_TOPIC = 127;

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

    /** Stores into a store. */
    public Sending(
            MessageStore store,
            Topics topics,
            Writability writability,
            Retrying retrying,
            SendSettings settings,
            Surroundings around) {
        this.store = store;
        this.topics = topics;
        this.writability = writability;
        this.retrying = retrying;
        this.settings = settings;
        this.maxMessageBytes = around.maxMessageBytes;
        this.observer = around.observer;
        this.newTopics = around.newTopics;
        properties = new StoredProperties(settings);
        keys = new UniqueKeys(
                around.clock, ZoneId.systemDefault(), settings.host().toBytes());
    }

    /**
     * What else sending depends on.
     *
     * @param maxMessageBytes longest body, asked for each time
     * @param observer is told of what was stored
     * @param newTopics that messages create
     */
    public record Surroundings(Clock clock, IntSupplier maxMessageBytes, SendObserver observer, HostShares newTopics) {}

    /**
     * Whether a message has to wait for its topic to be created. A queue that nobody has used since the start is opened where
     * the message comes in.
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

    /** The broker as message ids say it. */
    Host host() {
        return settings.host();
    }

    /**
     * Stores a message and answers with its place.
     *
     * @return fails when the store does not take it
     * @throws RequestFailed when it may not be sent
     */
    public CompletionStage<Reply> send(SendMessage request, Exchange exchange) {
        TopicConfig topic = topicOf(request, exchange.connection().host());
        writability.check(topic);
        if (BatchTopics.isProtected(topic, store)) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "topic[" + topic.name() + "] has queue.type=BatchCQ, which this broker does not support; send to"
                            + " an Apache RocketMQ broker, or to another topic");
        }
        int queue = queueOf(request, topic, exchange);
        int length = request.body().remaining();
        int limit = maxMessageBytes.getAsInt();
        if (length > limit) {
            throw illegal("the body has " + length + " bytes, maxMessageSize is " + limit);
        }
        NotYet.check(request.topic().startsWith(Names.RETRY) ? "" : request.properties(), request.sysFlag());
        Host born = bornHost(exchange);
        return request.batch() ? batch(request, topic, queue, born) : single(request, topic, queue, born);
    }

    /** The answer to a message that is nowhere. */
    Reply unstored(SendMessage request) {
        SendMessage.Answer answer = new SendMessage.Answer(
                "0", Math.max(0, request.queueId()), 0, null, settings.region(), settings.traceOn());
        return Reply.ok(answer.toExt());
    }

    private CompletionStage<Reply> single(SendMessage request, TopicConfig topic, int queue, Host born) {
        String key = MessageProperties.get(request.properties(), MessageProperties.UNIQUE_KEY);
        String added = key == null ? keys.next() : null;
        boolean isBack = request.topic().startsWith(Names.RETRY);
        Decodable.check(request.sysFlag(), request.body());
        if (!isBack && !request.body().hasRemaining()) {
            throw illegal("the body is empty");
        }
        // The original took zeros, which the store refuses: what comes back may be from its time.
        String sent = isBack ? request.properties().replace("\0", "") : request.properties();
        Message message = new Message(
                request.topic(),
                queue,
                request.flag(),
                typed(request.sysFlag(), topic),
                request.bornMillis(),
                born,
                request.reconsumeTimes(),
                0,
                properties.of(sent, added),
                request.body());
        if (isBack) {
            message = retrying.perhapsDead(message, request);
        }
        boolean wait = !"false".equals(MessageProperties.get(request.properties(), MessageProperties.WAIT));
        String transactionId = key == null ? added : key;
        int stored = message.queueId();
        String name = message.topic();
        try {
            CompletionStage<Reply> answer =
                    answer(store.append(settings.waiting().enter(message), wait), name, stored, transactionId, request);
            return isBack
                    ? answer.thenApply(reply -> {
                        retrying.stored(request, name);
                        return reply;
                    })
                    : answer;
        } catch (StoreRefused refused) {
            return CompletableFuture.failedFuture(StoreAnswers.of(refused));
        }
    }

    private CompletionStage<Reply> batch(SendMessage request, TopicConfig topic, int queue, Host born) {
        if (request.topic().length() > MAX_BATCH_TOPIC || request.topic().startsWith(Names.RETRY)) {
            throw illegal("a batch cannot go to topic[" + Quoted.bounded(request.topic()) + "]");
        }
        if (settings.waiting().isDelayed(request.properties())) {
            throw illegal("a batch cannot be delayed; send its messages one by one");
        }
        List<BatchBody.Part> parts;
        try {
            parts = BatchBody.parts(request.body());
        } catch (IllegalArgumentException wrong) {
            throw illegal(String.valueOf(wrong.getMessage()));
        }
        if (parts.isEmpty()) {
            throw illegal("the batch has no message");
        }
        List<Message> messages = new ArrayList<>(parts.size());
        for (BatchBody.Part part : parts) {
            NotYet.check(part.properties(), 0);
            Decodable.check(request.sysFlag(), part.body());
            if (settings.waiting().isDelayed(part.properties())) {
                throw illegal("messages of a batch cannot be delayed; send it by itself");
            }
            messages.add(new Message(
                    request.topic(),
                    queue,
                    part.flag(),
                    typed(request.sysFlag(), topic),
                    request.bornMillis(),
                    born,
                    request.reconsumeTimes(),
                    0,
                    part.properties(),
                    part.body()));
        }
        boolean wait = !"false".equals(MessageProperties.get(request.properties(), MessageProperties.WAIT));
        try {
            return answer(store.appendAll(messages, wait), request.topic(), queue, null, request);
        } catch (StoreRefused refused) {
            return CompletableFuture.failedFuture(StoreAnswers.of(refused));
        }
    }

    private CompletionStage<Reply> answer(
            CompletableFuture<Appended> future,
            String topic,
            int queue,
            @Nullable String transactionId,
            SendMessage request) {
        if (future.isDone() && !future.isCompletedExceptionally()) {
            return CompletableFuture.completedFuture(stored(future.join(), topic, queue, transactionId, request));
        }
        return future.handle((appended, failure) ->
                stored(StoreAnswers.outcome(appended, failure), topic, queue, transactionId, request));
    }

    private Reply stored(
            Appended appended, String topic, int queue, @Nullable String transactionId, SendMessage request) {
        observer.stored(topic, queue, appended.count(), request.body().remaining());
        observer.appended(topic, request.properties(), appended.count(), appended.bytes());
        String id = MessageId.text(settings.host(), appended.physicalOffset(0));
        if (appended.count() > 1) {
            StringBuilder ids = new StringBuilder(id);
            for (int i = 1; i < appended.count(); i++) {
                ids.append(',').append(MessageId.text(settings.host(), appended.physicalOffset(i)));
            }
            id = ids.toString();
        }
        SendMessage.Answer answer = new SendMessage.Answer(
                id, queue, appended.queueOffset(), transactionId, settings.region(), settings.traceOn());
        Reply ok = Reply.ok(answer.toExt());
        return appended.durable()
                ? ok
                : new Reply(
                        ResponseCode.FLUSH_DISK_TIMEOUT,
                        "stored, but the disk did not have it in time",
                        ok.ext(),
                        ok.body());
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
        StoreAnswers.checkTaking(store);
        return newTopics.create(
                host,
                () -> request.topic().startsWith(Names.RETRY)
                        ? topics.createForRetry(request.topic(), 1)
                        : topics.createForSend(request.topic(), request.defaultTopic(), request.defaultTopicQueues()));
    }

    private static int queueOf(SendMessage request, TopicConfig topic, Exchange exchange) {
        int queues = Math.max(topic.writeQueues(), topic.readQueues());
        if (request.queueId() >= queues || queues == 0) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "request queueId[" + request.queueId() + "] is illegal: topic[" + topic.name() + "] has " + queues
                            + " queues here. Producer: " + exchange.connection().peer());
        }
        return request.queueId() >= 0
                ? request.queueId()
                : ThreadLocalRandom.current().nextInt(Math.max(1, topic.writeQueues()));
    }

    private static int typed(int sysFlag, TopicConfig topic) {
        return topic.filterType().equals("MULTI_TAG") ? sysFlag | SysFlag.MULTI_TAGS : sysFlag;
    }

    /** The peer as it is seen here, whatever it says of itself. */
    private static Host bornHost(Exchange exchange) {
        return Host.parse(exchange.connection().peer());
    }

    static RequestFailed illegal(String why) {
        return new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal: " + why);
    }
}
