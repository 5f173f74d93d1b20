package io.pharos.spring.internal.listener;

import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.AcknowledgingListener;
import io.pharos.client.consumer.BatchListener;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.TagExpressions;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.route.Names;
import io.pharos.spring.PharosListener;
import io.pharos.spring.internal.PharosProperties;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.Assert;

/** The attributes of one {@link PharosListener}, with placeholders and defaults resolved. Immutable. */
final class ListenerSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerSettings.class);
    private static final Duration MAX_POP_DELAY = Duration.ofHours(2);

    /** The defaults of two properties. A group's backoff replaces them. */
    private static final Duration DEFAULT_POP_DELAY = Duration.ofSeconds(10);

    private static final Duration DEFAULT_LOCAL_DELAY = Duration.ofSeconds(1);

    private static final int MAX_PULL_BATCH = 10_000;
    private static final int MAX_THREADS = 1000;
    private static final int MAX_UNACKNOWLEDGED = 100_000;

    final String connection;

    /** The key in the registry: the group, after the name of a connection. */
    final String id;

    /** Equal for listeners that brokers would take for members of one group. */
    final List<Object> membership;

    final List<String> topics;
    final boolean autoStartup;
    final boolean failFast;

    /** The name of a bean; empty for none. */
    final String errorHandler;

    private final PharosListener annotation;
    private final PharosProperties.Listener defaults;
    private final String group;
    private final int concurrency;

    /** Null for the group's limit. One that the application has set holds for every failure, also an outage of the database. */
    private final @Nullable Integer maxRetries;

    /** 0 for the client's default. */
    private final int maxUnacknowledged;

    /** 1 unless it is a batch listener. */
    private final int messagesPerCall;

    private final String tags;
    private final String filter;
    private final @Nullable StartPosition start;
    private final @Nullable Duration timeout;
    private final @Nullable Duration retryDelay;
    private final @Nullable Duration maxRetryDelay;

    /** Throws {@link IllegalArgumentException} for an invalid attribute. */
    ListenerSettings(PharosListener annotation, PharosProperties properties, UnaryOperator<String> resolver) {
        this.annotation = annotation;
        defaults = properties.listener();
        failFast = properties.failFast();
        connection = resolver.apply(annotation.connection());
        group = resolver.apply(annotation.group());
        id = connection.isEmpty() ? group : connection + "/" + group;
        membership =
                List.of(Set.copyOf(properties.nameServersOf(connection)), properties.namespaceOf(connection), group);
        topics = split(annotation.topics(), resolver);
        tags = resolver.apply(annotation.tags());
        filter = resolver.apply(annotation.filter());
        concurrency =
                number("concurrency", resolver.apply(annotation.concurrency()), defaults.concurrency(), 1, MAX_THREADS);
        String retries = resolver.apply(annotation.maxRetries());
        maxRetries = retries.isEmpty() && defaults.maxRetries() == null
                ? null
                : number(
                        "maxRetries",
                        retries,
                        Objects.requireNonNullElse(defaults.maxRetries(), 0),
                        0,
                        Integer.MAX_VALUE);
        String open = resolver.apply(annotation.maxUnacknowledged());
        maxUnacknowledged = open.isEmpty() ? 0 : number("maxUnacknowledged", open, 0, 1, MAX_UNACKNOWLEDGED);
        autoStartup = flag("autoStartup", resolver.apply(annotation.autoStartup()), defaults.autoStartup());
        String size = resolver.apply(annotation.maxBatchSize());
        int limit = annotation.pop() ? PopMessage.MAX_MESSAGES : MAX_PULL_BATCH;
        messagesPerCall = annotation.batch()
                ? number("maxBatchSize", size, Math.min(defaults.maxBatchSize(), limit), 1, limit)
                : 1;
        start = start(resolver.apply(annotation.startFrom()), annotation, defaults.startFrom());
        timeout = duration("timeout", resolver.apply(annotation.timeout()), defaults.timeout());
        retryDelay = duration("retryDelay", resolver.apply(annotation.retryDelay()), defaults.retryDelay());
        maxRetryDelay = duration("maxRetryDelay", resolver.apply(annotation.maxRetryDelay()), defaults.maxRetryDelay());
        String handler = resolver.apply(annotation.errorHandler());
        errorHandler = handler.isEmpty() ? Objects.requireNonNullElse(defaults.errorHandler(), "") : handler;
        Assert.isTrue(annotation.batch() || size.isEmpty(), "maxBatchSize needs a batch listener; set batch = true");
        checkCombination();
    }

    private void checkCombination() {
        Arguments.duration("pharos.listener.pop-retry-delay", defaults.popRetryDelay());
        Arguments.duration("pharos.listener.pop-invisible-time", defaults.popInvisibleTime());
        Assert.isTrue(!topics.isEmpty(), "it has no topic; set topics");
        String mistake = TagExpressions.mistakeIn(tags);
        Assert.isTrue(mistake == null, String.valueOf(mistake));
        Assert.isTrue(
                tags.isEmpty() || filter.isEmpty(),
                "tags and filter cannot be combined; add TAGS = '...' to the filter instead");
        Assert.isTrue(
                !annotation.pop() || !annotation.broadcast(),
                "a pop listener cannot broadcast; give each instance its own group");
        Assert.isTrue(
                !annotation.broadcast() || annotation.deadLetterOn().length == 0,
                "a broadcast listener has no dead letters; replace deadLetterOn by an errorHandler that returns SKIP");
        Assert.isTrue(retryDelay != null || maxRetryDelay == null, "maxRetryDelay needs a first delay; set retryDelay");
        for (Class<?> type : defaults.deadLetterOn()) {
            Assert.isTrue(
                    Throwable.class.isAssignableFrom(type),
                    "pharos.listener.dead-letter-on has " + type.getName() + "; list only exceptions");
        }
    }

    boolean isOrdered() {
        return annotation.ordered();
    }

    /** Whether it receives only some messages of its topics. */
    boolean filters() {
        return !filter.isEmpty() || !(tags.isEmpty() || tags.equals("*"));
    }

    /** Resolves entries, each of which may hold several values, separated by commas. */
    static List<String> split(String[] entries, UnaryOperator<String> resolver) {
        return Stream.of(entries)
                .flatMap(entry -> Stream.of(resolver.apply(entry).split(",", -1)))
                .map(String::strip)
                .toList();
    }

    private static @Nullable StartPosition start(
            String text, PharosListener annotation, PharosProperties.@Nullable Start fallback) {
        if (text.isEmpty() && fallback == null) {
            return null;
        }
        if (text.isEmpty() && fallback == PharosProperties.Start.EARLIEST && annotation.broadcast()) {
            LOG.warn(
                    "broadcast listener replays its topics at every start, set its startFrom group=[{}]",
                    annotation.group());
        }
        String value = text.isEmpty() ? String.valueOf(fallback) : text;
        if (value.equalsIgnoreCase("earliest") || value.equalsIgnoreCase("latest")) {
            return value.equalsIgnoreCase("latest") ? StartPosition.LATEST : StartPosition.EARLIEST;
        }
        try {
            Instant time = Instant.parse(value);
            Assert.isTrue(!annotation.pop(), "a pop listener cannot start at a time; use earliest or latest");
            return StartPosition.at(time);
        } catch (DateTimeParseException | ArithmeticException invalid) {
            throw new IllegalArgumentException(
                    "startFrom is [" + text + "]; use earliest, latest, or a time such as 2030-01-31T00:00:00Z",
                    invalid);
        }
    }

    private static @Nullable Duration duration(String name, String text, @Nullable Duration fallback) {
        if (text.isEmpty()) {
            return fallback;
        }
        String remedy = name + " is [" + text + "]; write a duration with a unit, such as 500ms or 30s";
        Assert.isTrue(!text.matches("[+-]?\\d+"), remedy);
        try {
            return Arguments.duration(name, DurationStyle.detectAndParse(text));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(remedy, invalid);
        }
    }

    private static int number(String name, String text, int fallback, int min, int max) {
        String value = text.isEmpty() ? Integer.toString(fallback) : text;
        Assert.isTrue(
                value.matches("\\d{1,10}") && Long.parseLong(value) >= min && Long.parseLong(value) <= max,
                name + " is [" + value + "]; use a number from " + min + " to " + max);
        return Integer.parseInt(value);
    }

    private static boolean flag(String name, String text, boolean fallback) {
        try {
            return Objects.requireNonNullElse(
                    DefaultConversionService.getSharedInstance().convert(text, Boolean.class), fallback);
        } catch (ConversionException invalid) {
            throw new IllegalArgumentException(name + " is [" + text + "]; use true or false", invalid);
        }
    }

    /** The mode for a group without attributes. */
    ListenerMode annotatedMode() {
        return ListenerMode.of(annotation, null);
    }

    /** Asks the brokers for the group's settings. */
    ListenerMode mode(PharosClient client) {
        GroupConfig settings = null;
        try {
            settings = client.groupSettings(group, topics).orElse(null);
        } catch (PharosException failure) {
            if (failure instanceof UnavailableException && !failFast) {
                throw failure;
            }
            LOG.warn(
                    "group settings not read, the listener follows its annotation group=[{}] reason=[{}]",
                    id,
                    failure.getMessage());
        }
        ListenerMode mode = ListenerMode.of(annotation, settings);
        if (mode.pops() && !annotation.pop()) {
            LOG.info("listener pops, because its group has keys or a broadcast group=[{}]", id);
        }
        return mode;
    }

    /** Returns a builder with these settings. The client checks the names here. */
    ConsumerBuilder builder(PharosClient client, ListenerMode mode) {
        ConsumerBuilder builder = client.consumer(group).closeTimeout(defaults.closeTimeout());
        for (String topic : topics) {
            if (filter.isEmpty()) {
                builder.subscribe(topic, tags.isEmpty() ? "*" : tags);
            } else {
                builder.subscribeWhere(topic, filter);
            }
        }
        if (start != null) {
            builder.startFrom(start);
        }
        // A dead-letter topic does not exist before its first dead letter.
        if (!defaults.missingTopicsFatal() || topics.stream().allMatch(topic -> topic.startsWith(Names.DEAD_LETTERS))) {
            builder.allowMissingTopics();
        }
        if (annotation.broadcast()) {
            builder.broadcast();
        }
        if (mode.pops()) {
            builder.usePop(defaults.popInvisibleTime());
        }
        builder.prefetchBytes(PharosProperties.bytes(defaults.prefetchSize()));
        if (timeout != null) {
            builder.listenerTimeout(timeout);
        }
        Stream.concat(defaults.deadLetterOn().stream(), Stream.of(annotation.deadLetterOn()))
                .forEach(type -> builder.deadLetterOn(type.asSubclass(Throwable.class)));
        applyRetryDelay(builder, mode);
        if (maxRetries != null) {
            builder.maxRetries(maxRetries);
        } else {
            builder.defaultMaxRetries(RetryPolicy.DEFAULT_RETRIES);
            SuspectedOutage suspected = new SuspectedOutage(Clock.system());
            builder.retryWithoutLimitIf(failure -> DatabaseOutage.isCauseOf(failure) || suspected.test(failure));
        }
        return builder.threads(concurrency).recordFailureCause();
    }

    private void applyRetryDelay(ConsumerBuilder builder, ListenerMode mode) {
        if (retryDelay != null) {
            builder.retryDelay(retryDelay, Objects.requireNonNullElse(maxRetryDelay, retryDelay));
        } else if (mode.pops()) {
            if (!defaults.popRetryDelay().equals(DEFAULT_POP_DELAY)) {
                builder.retryDelay(Collections.min(List.of(defaults.popRetryDelay(), MAX_POP_DELAY)), MAX_POP_DELAY);
            }
        } else {
            if (!defaults.localRetryDelay().equals(DEFAULT_LOCAL_DELAY)) {
                builder.localRetryDelay(defaults.localRetryDelay());
            }
            if (defaults.retryDelayLevel() != null) {
                builder.retryDelayLevel(defaults.retryDelayLevel());
            }
        }
    }

    /** Starts the kind of consumer that the mode and the method ask for. It is paused, so that it can be checked first. */
    PushConsumer listen(ConsumerBuilder builder, ListenerMode mode, ListenerMethod method) {
        builder.paused();
        if (maxUnacknowledged > 0) {
            builder.maxUnacknowledged(maxUnacknowledged);
        }
        int size = mode.pops() ? Math.min(messagesPerCall, PopMessage.MAX_MESSAGES) : messagesPerCall;
        if (mode.keyProperty() != null && method.hasResults()) {
            // Each message of a batch has another key, and a result does not say which one it needs.
            size = 1;
        }
        if (method.isManual()) {
            AcknowledgingListener manual = (messages, acknowledgment) -> method.call(messages, mode, acknowledgment);
            return annotation.ordered()
                    ? builder.listenManuallyInOrder(size, manual)
                    : builder.listenManually(size, manual);
        }
        BatchListener listener = messages -> method.call(messages, mode, null);
        return annotation.ordered()
                ? builder.listenToBatchesInOrder(size, listener)
                : builder.listenToBatches(size, listener);
    }
}
