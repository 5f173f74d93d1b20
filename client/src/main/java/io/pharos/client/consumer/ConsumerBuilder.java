package io.pharos.client.consumer;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.TagExpressions;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.route.Names;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings of a consumer. Not thread-safe. Invalid values throw {@link InvalidArgumentException}.
 *
 * <p>{@link #listen}, {@link #listenInOrder} and {@link #startPolling} return once the consumer has joined its group. They
 * throw {@link TopicNotFoundException} for a missing topic, and another {@link PharosException} when it cannot join.
 */
public final class ConsumerBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerBuilder.class);
    private static final int DEFAULT_RETRIES = 16;
    private static final int MAX_BATCH_SIZE = 10_000;

    private final ClientContext context;
    private final Observer observer;
    private final String group;
    private final SortedMap<String, Subscription> subscriptions = new TreeMap<>();
    private @Nullable StartPosition start;
    private @Nullable Path offsetDirectory;
    private @Nullable Integer maxRetries;
    private boolean broadcast;
    private boolean registers = true;
    private boolean allowMissingTopics;
    private boolean autoCommit = true;
    private boolean recordsCause;
    private int threads = 16;
    private int prefetchBytes = 32 << 20;
    private int retryDelayLevel;
    private @Nullable Duration listenerTimeout;
    private Duration localRetryDelay = Duration.ofSeconds(1);
    private Duration closeTimeout = Duration.ofSeconds(30);

    /** Internal; applications call {@code PharosClient.consumer(group)}. */
    public ConsumerBuilder(ClientContext context, String group) {
        this(context, group, Observer.NONE);
    }

    /** Not API: use {@code PharosClient.consumer}. */
    public ConsumerBuilder(ClientContext context, String group, Observer observer) {
        this.observer = observer;
        this.context = context;
        this.group = Arguments.group(context.namespace().wrap(Arguments.group(group)));
    }

    /** Subscribes to all messages of a topic. All members of a group must subscribe alike. */
    public ConsumerBuilder subscribe(String topic) {
        return subscribe(topic, "*");
    }

    /** Subscribes to the messages with one of some tags, written {@code "paid || shipped"}. */
    public ConsumerBuilder subscribe(String topic, String tags) {
        String doubt = TagExpressions.doubtAbout(tags);
        if (doubt != null) {
            LOG.warn("doubtful subscription group=[{}] reason=[{}]", group, doubt);
        }
        return add(
                topic,
                name -> Subscription.toTags(name, tags.trim(), context.clock().wallMillis()));
    }

    /**
     * Subscribes to the messages whose properties match an SQL92 expression, such as {@code "price > 10 AND TAGS = 'paid'"}.
     * Brokers validate it when the consumer starts, which throws {@link InvalidArgumentException} for an invalid one.
     * A pop consumer only logs it; call {@link PopConsumer#checkFilters}.
     */
    public ConsumerBuilder subscribeWhere(String topic, String sql) {
        Arguments.require(!sql.isBlank(), "the SQL92 filter is empty; use subscribe for all messages");
        return add(topic, name -> Subscription.toSql(name, sql, context.clock().wallMillis()));
    }

    private ConsumerBuilder add(String topic, Function<String, Subscription> subscription) {
        String wireTopic = Arguments.topic(context.namespace().wrap(Arguments.topic(topic)));
        Arguments.require(
                !subscriptions.containsKey(wireTopic),
                "topic [" + topic + "] is subscribed twice; join its tags with '||', or its filters with OR");
        subscriptions.put(wireTopic, subscription.apply(wireTopic));
        return this;
    }

    /** Where to start without a stored offset. Default: {@code EARLIEST}, or {@code LATEST} for a broadcast consumer. */
    public ConsumerBuilder startFrom(StartPosition value) {
        start = value;
        return this;
    }

    /** Receives every message, whatever other members do. Offsets are not kept over a restart. */
    public ConsumerBuilder broadcast() {
        broadcast = true;
        return this;
    }

    /** As {@link #broadcast()}, keeping offsets in a directory that no other consumer uses. */
    public ConsumerBuilder broadcast(Path directory) {
        offsetDirectory = directory;
        return broadcast();
    }

    /** As {@link #broadcast()}, without registering as a member of the group. For tools that only inspect a topic. */
    public ConsumerBuilder unregistered() {
        registers = false;
        return broadcast();
    }

    /** Starts even if a topic does not exist yet, and consumes it once it does. */
    public ConsumerBuilder allowMissingTopics() {
        allowMissingTopics = true;
        return this;
    }

    /** The number of listener threads. Default 16. */
    public ConsumerBuilder threads(int value) {
        threads = Arguments.inRange("threads", value, 1, 1000);
        return this;
    }

    /** Memory for fetched, unprocessed messages, divided among the queues. Default 32 MiB. */
    public ConsumerBuilder prefetchBytes(int value) {
        prefetchBytes = Arguments.inRange("prefetchBytes", value, 1, Integer.MAX_VALUE);
        return this;
    }

    /** Retries before a message becomes a dead letter. Default 16; unlimited for an ordered listener. */
    public ConsumerBuilder maxRetries(int value) {
        maxRetries = Arguments.inRange("maxRetries", value, 0, Integer.MAX_VALUE);
        return this;
    }

    /** A fixed delay level for retries through the broker. By default the delay grows from 10 s to 2 h. */
    public ConsumerBuilder retryDelayLevel(int value) {
        retryDelayLevel = Arguments.inRange("retryDelayLevel", value, 1, Integer.MAX_VALUE);
        return this;
    }

    /** The delay of retries within the consumer, which ordered and broadcast listeners use. Default 1 s. */
    public ConsumerBuilder localRetryDelay(Duration value) {
        localRetryDelay = Arguments.duration("localRetryDelay", value);
        return this;
    }

    /**
     * A listener's dead letters name its last exception in the property {@link ReceivedMessage#FAILURE_CAUSE}. Everyone
     * who may read the dead letters can then read the exception's message.
     */
    public ConsumerBuilder recordFailureCause() {
        recordsCause = true;
        return this;
    }

    /** A polling consumer commits only when the application calls {@code commit}. */
    public ConsumerBuilder manualCommit() {
        autoCommit = false;
        return this;
    }

    /** How long {@code close} waits for running listeners. Default 30 s. */
    public ConsumerBuilder closeTimeout(Duration value) {
        closeTimeout = Arguments.duration("closeTimeout", value);
        return this;
    }

    /**
     * Interrupts a listener call that takes longer, and has its message retried. An ordered listener's queue still waits until
     * the call returns. By default there is no limit.
     */
    public ConsumerBuilder listenerTimeout(Duration value) {
        listenerTimeout = Arguments.duration("listenerTimeout", value);
        return this;
    }

    /** Starts a consumer that calls the listener from several threads, in no particular order. */
    public PushConsumer listen(MessageListener listener) {
        return push(ConsumerSettings.Mode.CONCURRENT, 1, messages -> listener.onMessage(messages.get(0)));
    }

    /** Starts a consumer that delivers the messages of each queue one at a time, in order. */
    public PushConsumer listenInOrder(MessageListener listener) {
        return push(ConsumerSettings.Mode.ORDERED, 1, messages -> listener.onMessage(messages.get(0)));
    }

    /**
     * As {@link #listen}, with several messages in a call. A call gets those that have been fetched, and never waits for
     * more.
     *
     * @param maxMessages 1 to 10,000
     */
    public PushConsumer listenToBatches(int maxMessages, BatchListener listener) {
        return push(ConsumerSettings.Mode.CONCURRENT, maxMessages, listener);
    }

    /** As {@link #listenToBatches}, with one call at a time for each queue, in order. */
    public PushConsumer listenToBatchesInOrder(int maxMessages, BatchListener listener) {
        return push(ConsumerSettings.Mode.ORDERED, maxMessages, listener);
    }

    /** Starts a consumer that the application polls. Without a subscription, use {@link PollConsumer#assign}. */
    public PollConsumer startPolling() {
        requireNoListenerTimeout();
        PollConsumer consumer = new PollConsumer(join(ConsumerSettings.Mode.POLL), observer);
        context.children().addConsumer(consumer, consumer::close);
        return consumer;
    }

    /** Starts a consumer that receives and acknowledges single messages. Its group's settings decide about retries. */
    public PopConsumer startPopping() {
        return pop(ConsumerSettings.Mode.POLL, null);
    }

    /** As {@link #startPopping}, but a queue delivers nothing while the group holds a message of it. */
    public PopConsumer startPoppingInOrder() {
        return pop(ConsumerSettings.Mode.ORDERED, null);
    }

    /**
     * Starts a consumer of the lite topics of a parent topic. The group's attribute {@code lite.bind.topic} must name that
     * parent. The consumer receives nothing until it subscribes to names, unless the group has {@code lite.sub.wildcard}.
     */
    public LiteConsumer startLite(String parentTopic) {
        Arguments.require(subscriptions.isEmpty(), "a lite consumer has only its parent topic; remove subscribe");
        Arguments.require(start == null, "a lite consumer starts where each subscription says; remove startFrom");
        subscribe(parentTopic);
        String topic = subscriptions.firstKey();
        String clientId = "pharos-" + UUID.randomUUID();
        LiteConsumer consumer;
        try {
            consumer = new LiteConsumer(context, pop(ConsumerSettings.Mode.POLL, clientId), group, topic, clientId);
        } finally {
            subscriptions.clear();
        }
        consumer.start(allowMissingTopics);
        return consumer;
    }

    private void requireNoListenerTimeout() {
        Arguments.require(listenerTimeout == null, "this consumer has no listener; remove listenerTimeout");
    }

    private PopConsumer pop(ConsumerSettings.Mode mode, @Nullable String liteClientId) {
        requireNoListenerTimeout();
        context.children().checkOpen();
        Arguments.require(!subscriptions.isEmpty(), "the consumer has no topic; call subscribe first");
        Arguments.require(!broadcast, "a pop consumer cannot broadcast; give each consumer its own group");
        Arguments.require(maxRetries == null, "pop retries are a setting of the group; set its retryMaxTimes");
        Arguments.require(
                start == null || start == StartPosition.EARLIEST || start == StartPosition.LATEST,
                "a pop consumer cannot start at a time; reset the group's offsets instead");
        PopConsumer consumer = new PopConsumer(context, settings(mode), observer, liteClientId);
        try {
            consumer.start(allowMissingTopics);
        } catch (RuntimeException failure) {
            consumer.close();
            throw failure;
        }
        if (liteClientId == null) {
            context.children().addConsumer(consumer, consumer::close);
        }
        return consumer;
    }

    private PushConsumer push(ConsumerSettings.Mode mode, int maxMessages, BatchListener listener) {
        Arguments.inRange("maxMessages", maxMessages, 1, MAX_BATCH_SIZE);
        Arguments.require(!subscriptions.isEmpty(), "the consumer has no topic; call subscribe first");
        Arguments.require(autoCommit, "a listener commits by returning; use startPolling for manual commits");
        int defaultRetries = mode == ConsumerSettings.Mode.ORDERED ? Integer.MAX_VALUE : DEFAULT_RETRIES;
        Retries.Policy policy = new Retries.Policy(
                maxRetries == null ? defaultRetries : maxRetries, retryDelayLevel, localRetryDelay, recordsCause);
        PushConsumer consumer =
                new PushConsumer(join(mode), policy, listener, maxMessages, threads, listenerTimeout, observer);
        context.children().addConsumer(consumer, consumer::close);
        consumer.start();
        return consumer;
    }

    private GroupMember join(ConsumerSettings.Mode mode) {
        context.children().checkOpen();
        GroupMember member = new GroupMember(context, settings(mode));
        try {
            member.checkFilters(allowMissingTopics);
            member.start();
            member.awaitJoined(allowMissingTopics);
            return member;
        } catch (RuntimeException failure) {
            member.close();
            throw failure;
        }
    }

    ConsumerSettings settings(ConsumerSettings.Mode mode) {
        SortedMap<String, Subscription> all = new TreeMap<>(subscriptions);
        if (mode != ConsumerSettings.Mode.POLL && !broadcast) {
            all.put(
                    Names.RETRY + group,
                    Subscription.toTags(
                            Names.RETRY + group, "*", context.clock().wallMillis()));
        }
        StartPosition defaultStart = broadcast ? StartPosition.LATEST : StartPosition.EARLIEST;
        return new ConsumerSettings(
                group,
                all,
                mode,
                broadcast,
                registers,
                offsetDirectory,
                start == null ? defaultStart : start,
                prefetchBytes,
                autoCommit,
                closeTimeout);
    }
}
