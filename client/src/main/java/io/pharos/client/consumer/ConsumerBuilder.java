package io.pharos.client.consumer;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.TagExpressions;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.route.Names;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings of a consumer. Not thread-safe. Invalid values throw {@link InvalidArgumentException}.
 *
 * <p>Four ways to consume cover most jobs. The manual's page "Java client" starts with the same table.
 *
 * <table>
 *   <caption>Which way for which job</caption>
 *   <tr><th>Job<th>Way
 *   <tr><td>Process events quickly, in any order<td>{@link #listen}
 *   <tr><td>Process each key's events in order<td>{@link #listenInOrder}
 *   <tr><td>Share slow or uneven jobs among many workers<td>{@link #usePop}, then {@link #listen}
 *   <tr><td>Copy or replay a topic in bulk<td>{@link #manualCommit}, then {@link #startPolling}
 * </table>
 *
 * <p>{@link #listen}, {@link #listenInOrder} and {@link #startPolling} return once the consumer has joined its group. They
 * throw {@link TopicNotFoundException} for a missing topic, and another {@link PharosException} when it cannot join.
 */
public final class ConsumerBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerBuilder.class);
    private static final int MAX_BATCH_SIZE = 10_000;

    /** The longest invisible time that brokers accept. */
    static final Duration MAX_POP_DELAY = Duration.ofDays(30);

    /** As Apache RocketMQ's {@code consumeTimeout}. Without a limit, a forgotten acknowledgment would hold its queue. */
    private static final Duration MANUAL_TIMEOUT = Duration.ofMinutes(15);

    private final ClientContext context;
    private final Observer observer;
    private final String group;
    private final SortedMap<String, Subscription> subscriptions = new TreeMap<>();
    private @Nullable StartPosition start;
    private @Nullable Path offsetDirectory;
    private @Nullable Integer maxRetries;
    private @Nullable Integer defaultMaxRetries;
    private Predicate<Throwable> isOutage = failure -> false;
    private @Nullable Integer maxUnacknowledged;
    private boolean broadcast;
    private boolean registers = true;
    private boolean allowMissingTopics;
    private boolean autoCommit = true;
    private boolean recordsCause;
    private int threads = 16;
    private int prefetchBytes = 32 << 20;
    private int retryDelayLevel;
    private @Nullable Duration listenerTimeout;
    private @Nullable Backoff backoff;
    private @Nullable ListenerErrorHandler errorHandler;
    private final List<Class<? extends Throwable>> fatal = new ArrayList<>();
    private @Nullable Duration popInvisibleTime;
    private boolean startsPaused;
    private @Nullable Duration localRetryDelay;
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

    /**
     * How many calls of a manual listener may be unacknowledged. Further calls wait, and their messages use no retry and no
     * time. By default, the limit starts at four times {@link #threads}. It doubles whenever the listener has reached it and
     * acknowledges nothing for a second, so that a listener can collect several hundred calls. A limit that is set stays.
     */
    public ConsumerBuilder maxUnacknowledged(int calls) {
        maxUnacknowledged = Arguments.inRange("maxUnacknowledged", calls, 1, OpenCallLimit.MAX);
        return this;
    }

    /**
     * Memory for fetched, unprocessed messages, divided among the queues. Default 32 MiB. With 1, a listener that pops does
     * not prefetch.
     */
    public ConsumerBuilder prefetchBytes(int value) {
        prefetchBytes = Arguments.inRange("prefetchBytes", value, 1, Integer.MAX_VALUE);
        return this;
    }

    /**
     * Retries before a message becomes a dead letter. By default, the group's limit applies. While that is 16, an ordered listener
     * without pop has none.
     */
    public ConsumerBuilder maxRetries(int value) {
        maxRetries = Arguments.inRange("maxRetries", value, 0, Integer.MAX_VALUE);
        return this;
    }

    /** The limit while neither {@link #maxRetries} nor the group sets one. Default 16; unlimited for an ordered listener. */
    public ConsumerBuilder defaultMaxRetries(int value) {
        defaultMaxRetries = Arguments.inRange("defaultMaxRetries", value, 0, Integer.MAX_VALUE);
        return this;
    }

    /**
     * Selects failures, such as an unreachable database, that never exhaust {@link #maxRetries}. They use no retry of an
     * ordered or broadcast listener without pop, and at most half of the retries of any other. It must not block.
     * The exception of a {@link #listenerTimeout} has the stack trace of the listener's thread.
     */
    public ConsumerBuilder retryWithoutLimitIf(Predicate<Throwable> condition) {
        isOutage = Objects.requireNonNull(condition, "condition");
        return this;
    }

    /** A fixed delay level for retries through the broker. Default: the group's backoff, or else from 10 s to 2 h. */
    public ConsumerBuilder retryDelayLevel(int value) {
        retryDelayLevel = Arguments.inRange("retryDelayLevel", value, 1, Integer.MAX_VALUE);
        return this;
    }

    /** The delay of retries within the consumer, which ordered and broadcast listeners use. Default: the group's backoff, or else 1 s. */
    public ConsumerBuilder localRetryDelay(Duration value) {
        localRetryDelay = Arguments.duration("localRetryDelay", value);
        return this;
    }

    /** The same delay for every retry of a listener. See {@link #retryDelay(Duration, Duration)}. */
    public ConsumerBuilder retryDelay(Duration delay) {
        return retryDelay(delay, delay);
    }

    /**
     * A delay that doubles with each retry of a listener, up to a maximum. It replaces {@link #retryDelayLevel} and
     * {@link #localRetryDelay}. A retry through the broker is then a timed message, which Apache RocketMQ 4 delivers at once.
     * With {@link #usePop}, the limit is 30 days.
     */
    public ConsumerBuilder retryDelay(Duration first, Duration max) {
        Arguments.require(
                Arguments.duration("retryDelay", first).compareTo(Arguments.duration("the maximum retry delay", max))
                        <= 0,
                "the maximum retry delay is shorter than the first one; raise it");
        backoff = new Backoff(first, max);
        return this;
    }

    /**
     * A message becomes a dead letter without a retry if its listener throws this type, or an exception that is caused by
     * it. Repeatable.
     */
    public ConsumerBuilder deadLetterOn(Class<? extends Throwable> type) {
        fatal.add(Objects.requireNonNull(type));
        return this;
    }

    /** Decides about each message whose listener has failed. */
    public ConsumerBuilder errorHandler(ListenerErrorHandler value) {
        errorHandler = Objects.requireNonNull(value);
        return this;
    }

    /**
     * The listener gets its messages by pop, so that any number of consumers can share a queue. A call has at most 32
     * messages. Without a backoff, the retry delay doubles from 10 s to 2 h. The group's retry limit always applies.
     * A listener with short calls prefetches about 100 ms of work, and gives it back when it is paused, closed or blocked.
     *
     * @param invisibleTime after which the messages of a consumer that has crashed are delivered again; a running consumer
     *     renews it
     */
    public ConsumerBuilder usePop(Duration invisibleTime) {
        popInvisibleTime = Arguments.duration("invisibleTime", invisibleTime);
        return this;
    }

    /** The listener is not called until {@link PushConsumer#resume}. */
    public ConsumerBuilder paused() {
        startsPaused = true;
        return this;
    }

    /**
     * A listener's dead letters name its last exception in the property {@link ReceivedMessage#FAILURE_CAUSE}. Tools
     * also show it while a message is retried. Everyone who may read the message can then read the exception's text.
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
     * the call returns. A manual acknowledgment must also come within this time, by default 15 minutes. That time starts
     * anew whenever an earlier call ends, because the work may have waited for it. Other listeners have no limit by default.
     */
    public ConsumerBuilder listenerTimeout(Duration value) {
        listenerTimeout = Arguments.duration("listenerTimeout", value);
        return this;
    }

    /** Starts a consumer that calls the listener from several threads, in no particular order. */
    public PushConsumer listen(MessageListener listener) {
        return push(
                ConsumerSettings.Mode.CONCURRENT, 1, false, (messages, unused) -> listener.onMessage(messages.get(0)));
    }

    /** Starts a consumer that delivers the messages of each queue one at a time, in order. */
    public PushConsumer listenInOrder(MessageListener listener) {
        return push(ConsumerSettings.Mode.ORDERED, 1, false, (messages, unused) -> listener.onMessage(messages.get(0)));
    }

    /**
     * As {@link #listen}, with several messages in a call. A call gets those that have been fetched, and never waits for
     * more. See {@linkplain ConsumerBuilder the usual ways to consume} first.
     *
     * @param maxMessages 1 to 10,000
     */
    public PushConsumer listenToBatches(int maxMessages, BatchListener listener) {
        return push(
                ConsumerSettings.Mode.CONCURRENT,
                maxMessages,
                false,
                (messages, unused) -> listener.onMessages(messages));
    }

    /**
     * As {@link #listenToBatches}, with one call at a time for each queue, in order. See
     * {@linkplain ConsumerBuilder the usual ways to consume} first.
     */
    public PushConsumer listenToBatchesInOrder(int maxMessages, BatchListener listener) {
        return push(
                ConsumerSettings.Mode.ORDERED, maxMessages, false, (messages, unused) -> listener.onMessages(messages));
    }

    /**
     * As {@link #listenToBatches}, for a listener that acknowledges each call itself. Further calls do not wait for that,
     * up to {@link #maxUnacknowledged}. See {@linkplain ConsumerBuilder the usual ways to consume} first.
     *
     * @param maxMessages 1 for single messages
     */
    public PushConsumer listenManually(int maxMessages, AcknowledgingListener listener) {
        return push(ConsumerSettings.Mode.CONCURRENT, maxMessages, true, listener);
    }

    /**
     * As {@link #listenManually}, but the next call for a queue waits for the acknowledgment. See
     * {@linkplain ConsumerBuilder the usual ways to consume} first.
     */
    public PushConsumer listenManuallyInOrder(int maxMessages, AcknowledgingListener listener) {
        return push(ConsumerSettings.Mode.ORDERED, maxMessages, true, listener);
    }

    /** Starts a consumer that the application polls. Without a subscription, use {@link PollConsumer#assign}. */
    public PollConsumer startPolling() {
        requireNoListenerSettings();
        PollConsumer consumer = new PollConsumer(join(ConsumerSettings.Mode.POLL), observer);
        context.children().addConsumer(consumer, consumer::close);
        return consumer;
    }

    /**
     * Starts a consumer that receives and acknowledges single messages. Its group's settings decide about retries. It never
     * renews an invisible time, so for slow jobs use {@link #usePop}, one of
     * {@linkplain ConsumerBuilder the usual ways to consume}.
     */
    public PopConsumer startPopping() {
        return pop(ConsumerSettings.Mode.POLL, null);
    }

    /**
     * As {@link #startPopping}, but a queue delivers nothing while the group holds a message of it. See
     * {@linkplain ConsumerBuilder the usual ways to consume} first.
     */
    public PopConsumer startPoppingInOrder() {
        return pop(ConsumerSettings.Mode.ORDERED, null);
    }

    /**
     * Starts a consumer of the lite topics of a parent topic. The group's attribute {@code lite.bind.topic} must name that
     * parent. The consumer receives nothing until it subscribes to names, unless the group has {@code lite.sub.wildcard}.
     * Other topics have {@linkplain ConsumerBuilder the usual ways to consume}.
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

    private void requireNoListenerSettings() {
        Arguments.require(listenerTimeout == null, "this consumer has no listener; remove listenerTimeout");
        Arguments.require(maxUnacknowledged == null, "this consumer has no listener; remove maxUnacknowledged");
        Arguments.require(
                backoff == null && errorHandler == null && fatal.isEmpty() && popInvisibleTime == null && !startsPaused,
                "this consumer has no listener; remove retryDelay, errorHandler, deadLetterOn, usePop and paused");
    }

    private PopConsumer pop(ConsumerSettings.Mode mode, @Nullable String liteClientId) {
        requireNoListenerSettings();
        Arguments.require(
                maxRetries == null && defaultMaxRetries == null,
                "pop retries are a setting of the group; set its retryMaxTimes");
        PopConsumer consumer = openPop(settings(mode), liteClientId, opened -> {});
        if (liteClientId == null) {
            context.children().addConsumer(consumer, consumer::close);
        }
        return consumer;
    }

    private PopConsumer openPop(ConsumerSettings settings, @Nullable String liteClientId, Consumer<PopConsumer> check) {
        context.children().checkOpen();
        Arguments.require(!subscriptions.isEmpty(), "the consumer has no topic; call subscribe first");
        Arguments.require(!broadcast, "a pop consumer cannot broadcast; give each consumer its own group");
        Arguments.require(
                start == null || start == StartPosition.EARLIEST || start == StartPosition.LATEST,
                "a pop consumer cannot start at a time; reset the group's offsets instead");
        PopConsumer consumer = new PopConsumer(context, settings, observer, liteClientId);
        try {
            consumer.start(allowMissingTopics);
            check.accept(consumer);
        } catch (RuntimeException failure) {
            consumer.close();
            throw failure;
        }
        return consumer;
    }

    private PushConsumer push(
            ConsumerSettings.Mode mode, int maxMessages, boolean isManual, AcknowledgingListener listener) {
        Arguments.inRange(
                "maxMessages", maxMessages, 1, popInvisibleTime == null ? MAX_BATCH_SIZE : PopMessage.MAX_MESSAGES);
        Arguments.require(!subscriptions.isEmpty(), "the consumer has no topic; call subscribe first");
        Arguments.require(autoCommit, "a listener commits by returning; use startPolling for manual commits");
        RetryRules retries = retryRules(mode);
        Duration timeout = listenerTimeout == null && isManual ? MANUAL_TIMEOUT : listenerTimeout;
        Arguments.require(
                isManual || maxUnacknowledged == null,
                "maxUnacknowledged needs a listener that acknowledges manually; limit this one by its threads");

        ListenerSpec spec = new ListenerSpec(
                listener, isManual, maxMessages, threads, maxUnacknowledged, timeout, errorHandler, List.copyOf(fatal));
        ListenerDispatcher dispatcher = popInvisibleTime != null
                ? popDispatcher(settings(mode), spec, retries, popInvisibleTime)
                : new PullDispatcher(join(mode), retries, spec, observer);
        PushConsumer consumer = new PushConsumer(dispatcher, context.children());
        context.children().addConsumer(consumer, consumer::close);
        if (startsPaused) {
            consumer.pause();
        }
        dispatcher.start();
        return consumer;
    }

    private RetryRules retryRules(ConsumerSettings.Mode mode) {
        int ofMode = mode == ConsumerSettings.Mode.ORDERED ? Integer.MAX_VALUE : RetryPolicy.DEFAULT_RETRIES;
        return new RetryRules(
                maxRetries,
                Objects.requireNonNullElse(defaultMaxRetries, ofMode),
                retryDelayLevel,
                localRetryDelay,
                backoff,
                recordsCause,
                new Outages(isOutage));
    }

    private ListenerDispatcher popDispatcher(
            ConsumerSettings settings, ListenerSpec spec, RetryRules retries, Duration invisibleTime) {
        Arguments.require(retryDelayLevel == 0, "pop has no delay levels; use retryDelay");
        Arguments.require(
                backoff == null || backoff.max().compareTo(MAX_POP_DELAY) <= 0,
                "brokers delay the retry of a popped message by at most 30 days; lower the retry delay");
        return new PopDispatcher(
                context,
                settings,
                openPop(settings, null, PopConsumer::checkFilters),
                new PopDelivery.Policy(retries, invisibleTime),
                new ListenerCalls(context, settings, spec, observer));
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
        if (mode != ConsumerSettings.Mode.POLL && !broadcast && popInvisibleTime == null) {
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
