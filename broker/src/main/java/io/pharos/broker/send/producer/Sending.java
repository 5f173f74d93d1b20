package io.pharos.broker.send.producer;

import static io.pharos.broker.core.message.SendChecks.illegal;
import static io.pharos.broker.core.message.SendChecks.isRetry;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.HostShares;
import io.pharos.broker.client.stats.SendObserver;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.SendStages;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import io.pharos.store.batch.SentBatch;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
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
    private final SendStages stages;
    private final InflatedSends inflated;
    private final Consumer<String> onSend;

    /** The prefixes of the property names for which a message of a batch is decoded; null before the first batch. */
    private volatile @Nullable List<String> specialProperties;

    public Sending(
            MessageStore store,
            Topics topics,
            Writability writability,
            Retrying retrying,
            SendSettings settings,
            Surroundings dependencies,
            SendPath path) {
        stages = path.stages();
        inflated = path.inflated();
        onSend = path.onSend();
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
    public CompletionStage<Reply> send(SendMessage received, Exchange exchange) {
        String peer = exchange.connection().peer();
        TopicConfig topic = topicOf(received, exchange.connection().host());
        onSend.accept(topic.name());
        checkBroker(received);
        writability.checkTopic(topic);
        int queue = queueOf(received, topic, peer);
        int length = received.body().remaining();
        int limit = maxMessageBytes.getAsInt();
        if (length > limit) {
            throw illegal("the body has " + length + " bytes, maxMessageSize is " + limit);
        }
        try {
            if (InnerBatch.isPacked(received)) {
                return packedBatch(received, topic, queue, peer, PackedSend.statedSize(received, limit));
            }
            Message sent = messageOf(received, queue, peer);
            return received.batch() ? batch(received, topic, sent) : single(received, topic, sent);
        } catch (StoreRefused refused) {
            return CompletableFuture.failedFuture(StoreResponses.of(refused));
        }
    }

    private static Message messageOf(SendMessage request, int queue, String peer) {
        return new Message(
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
    }

    /** Builds the response for a message that was not stored. */
    Reply unstored(SendMessage request) {
        SendMessage.Answer header = new SendMessage.Answer(
                "0", Math.max(0, request.queueId()), 0, null, settings.region(), settings.traceOn());
        return Reply.ok(header.toExt());
    }

    private CompletionStage<Reply> single(SendMessage request, TopicConfig topic, Message sent) {
        boolean isRetry = isRetry(topic);
        boolean isStaged = isRetry || stages.concern(request, topic);
        Message message = admit(sent, request, topic, isStaged);
        String uniqueKey =
                Objects.requireNonNull(MessageProperties.get(message.properties(), MessageProperties.UNIQUE_KEY));
        if (isRetry) {
            return storeRetry(message, uniqueKey, request, topic);
        }
        Send send = admitted(request, topic, message, uniqueKey);
        return isStaged
                ? stages.store(List.of(message), send, store::appendAll)
                : send.respond(store.append(message, send.waitsForStore()));
    }

    private CompletionStage<Reply> storeRetry(
            Message message, String uniqueKey, SendMessage request, TopicConfig topic) {
        Message routed = retrying.route(message, request);
        Message retry = RetryProperties.trimmed(routed, routed.topic().startsWith(Names.DEAD_LETTERS));
        Send send = admitted(request, topic, retry, uniqueKey);
        return (retrying.isLetterOfConsumer(request)
                        ? stages.store(
                                List.of(retry), send, (letters, wait) -> store.appendCopy(letters.getFirst(), wait))
                        : stages.store(List.of(retry), send, store::appendAll))
                .thenApply(reply -> {
                    retrying.stored(request, retry.topic());
                    return reply;
                });
    }

    private Send admitted(SendMessage request, TopicConfig topic, Message first, String uniqueKey) {
        AdmittedSend.Target target = new AdmittedSend.Target(first.topic(), first.queueId(), uniqueKey);
        return new AdmittedSend(request, topic, target, request.body().remaining(), null, settings, observer, stages);
    }

    private Send admittedBatch(SendMessage received, TopicConfig topic, Message batch, @Nullable SentBatch packed) {
        AdmittedSend.Target target = new AdmittedSend.Target(batch.topic(), batch.queueId(), null);
        return new AdmittedSend(received, topic, target, batch.body().remaining(), packed, settings, observer, stages);
    }

    /**
     * Checks a single or batched message, and gives it the properties and the queue with which it is stored.
     *
     * @param isStaged false if the message is known to concern no stage
     */
    private Message admit(Message sent, SendMessage request, TopicConfig topic, boolean isStaged) {
        boolean isRetry = isRetry(topic);
        Decodable.check(sent.sysFlag(), sent.body());
        if (!isRetry && !sent.body().hasRemaining() && !ReplyHandlers.isReply(request)) {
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
        return isStaged ? stages.admit(message, text, request, topic) : message;
    }

    private void checkBatch(SendMessage request, TopicConfig topic) {
        if (request.topic().length() > MAX_BATCH_TOPIC || isRetry(topic)) {
            throw illegal("a batch cannot go to topic[" + Quoted.bounded(request.topic()) + "]");
        }
        if (stages.defer(SendStage.Deferral.DELAYED, request.properties(), 0)) {
            throw illegal("a batch cannot be delayed; send its messages one by one");
        }
        if (stages.defer(SendStage.Deferral.TRANSACTIONAL, request.properties(), request.sysFlag())) {
            throw illegal("a batch cannot be transactional; send its messages one by one");
        }
        stages.checkBatch(request, topic);
    }

    private CompletionStage<Reply> batch(SendMessage request, TopicConfig topic, Message batch) {
        checkBatch(request, topic);
        CompletionStage<Reply> stored = storeIfPlain(request, topic, batch, null);
        return stored != null
                ? stored
                : stages.store(
                        messagesOf(batch, request, topic),
                        admittedBatch(request, topic, batch, null),
                        store::appendBatch);
    }

    /** The decompressed bytes count until the batch is stored, or until the response if a stage may hold them. */
    private CompletionStage<Reply> packedBatch(
            SendMessage received, TopicConfig topic, int queue, String peer, int size) {
        inflated.reserve(size);
        CompletionStage<Reply> staged = null;
        try {
            PackedSend packed = PackedSend.of(received, size, inflated);
            Message batch = messageOf(packed.plain(), queue, peer);
            checkBatch(packed.plain(), topic);
            CompletionStage<Reply> stored = storeIfPlain(packed.plain(), topic, batch, packed);
            if (stored != null) {
                return stored;
            }
            SentBatch sent = new SentBatch(packed.asSent(), batch.body(), properties.added());
            staged = stages.store(
                    messagesOf(batch, packed.plain(), topic),
                    admittedBatch(received, topic, batch, sent),
                    (messages, wait) -> store.appendBatch(messages, sent, wait));
            return staged.whenComplete((reply, failure) -> inflated.release(size));
        } finally {
            if (staged == null) {
                inflated.release(size);
            }
        }
    }

    /** Null if {@link #admit} would do more to one of the messages than add the broker's properties. */
    private @Nullable CompletionStage<Reply> storeIfPlain(
            SendMessage request, TopicConfig topic, Message batch, @Nullable PackedSend packed) {
        if ((request.sysFlag() & (SysFlag.COMPRESSED | SysFlag.INNER_BATCH)) != 0
                || stages.concernAllOf(request, topic)) {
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
        Send send = admittedBatch(packed == null ? request : packed.received(), topic, shared, null);
        CompletableFuture<Appended> appended = store.appendIfPlain(
                shared, packed == null ? null : packed.asSent(), specialProperties(), send.waitsForStore());
        return appended == null ? null : send.respond(appended);
    }

    private List<String> specialProperties() {
        List<String> names = specialProperties;
        if (names == null) {
            names = Stream.concat(StoredProperties.REMOVED.stream(), stages.properties().stream())
                    .toList();
            specialProperties = names;
        }
        return names;
    }

    private List<Message> messagesOf(Message batch, SendMessage request, TopicConfig topic) {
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
            if (stages.defer(SendStage.Deferral.TRANSACTIONAL, part.properties(), 0)) {
                throw illegal("messages of a batch cannot be transactional; send them one by one");
            }
            if (stages.defer(SendStage.Deferral.DELAYED, part.properties(), 0)) {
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
            messages.add(admit(sent, request, topic, true).inQueue(batch.queueId()));
        }
        return messages;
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
        checkBroker(request);
        if (!retrying.isLetterOfConsumer(request)) {
            StoreResponses.checkWritable(store);
        }
        return newTopics.create(
                host,
                () -> request.topic().startsWith(Names.RETRY)
                        ? topics.createForRetry(request.topic(), 1)
                        : topics.createForSend(request.topic(), request.defaultTopic(), request.defaultTopicQueues()));
    }

    private void checkBroker(SendMessage request) {
        if (!Retrying.replacesSendBack(request)) {
            writability.checkBroker();
        }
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
}
