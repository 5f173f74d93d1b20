package io.pharos.spring.internal.listener;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.TagExpressions;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.spring.PharosListener;
import io.pharos.spring.internal.PharosProperties;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.Assert;

/** The attributes of one {@link PharosListener}, with placeholders and defaults resolved. Immutable. */
final class ListenerSettings {
    private static final int MAX_PULL_BATCH = 10_000;
    private static final int MAX_THREADS = 1000;

    final PharosListener annotation;
    final PharosProperties.Listener defaults;
    final String group;
    final List<String> topics;
    final int concurrency;
    final int maxRetries;
    final boolean autoStartup;

    /** 1 unless it is a batch listener. */
    final int messagesPerCall;

    private final String tags;
    private final String filter;

    /** Throws {@link IllegalArgumentException} for an invalid attribute. */
    ListenerSettings(PharosListener annotation, PharosProperties.Listener defaults, UnaryOperator<String> resolver) {
        this.annotation = annotation;
        this.defaults = defaults;
        group = resolver.apply(annotation.group());
        topics = Stream.of(annotation.topics())
                .flatMap(entry -> Stream.of(resolver.apply(entry).split(",", -1)))
                .map(String::strip)
                .toList();
        tags = resolver.apply(annotation.tags());
        filter = resolver.apply(annotation.filter());
        concurrency =
                number("concurrency", resolver.apply(annotation.concurrency()), defaults.concurrency(), 1, MAX_THREADS);
        maxRetries = number(
                "maxRetries", resolver.apply(annotation.maxRetries()), defaults.maxRetries(), 0, Integer.MAX_VALUE);
        autoStartup = flag("autoStartup", resolver.apply(annotation.autoStartup()), defaults.autoStartup());
        String size = resolver.apply(annotation.maxBatchSize());
        int limit = annotation.pop() ? PopMessage.MAX_MESSAGES : MAX_PULL_BATCH;
        messagesPerCall = annotation.batch()
                ? number("maxBatchSize", size, Math.min(defaults.maxBatchSize(), limit), 1, limit)
                : 1;

        Arguments.duration("pharos.listener.pop-retry-delay", defaults.popRetryDelay());
        Arguments.duration("pharos.listener.pop-invisible-time", defaults.popInvisibleTime());
        Assert.isTrue(annotation.batch() || size.isEmpty(), "maxBatchSize needs a batch listener; set batch = true");
        Assert.isTrue(!topics.isEmpty(), "it has no topic; set topics");
        String mistake = TagExpressions.mistakeIn(tags);
        Assert.isTrue(mistake == null, String.valueOf(mistake));
        Assert.isTrue(
                tags.isEmpty() || filter.isEmpty(),
                "tags and filter cannot be combined; add TAGS = '...' to the filter instead");
        Assert.isTrue(
                !annotation.pop() || !annotation.broadcast(),
                "a pop listener cannot broadcast; give each instance its own group");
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

    /** Returns a builder with these settings. The client checks the names here. */
    ConsumerBuilder builder(PharosClient client) {
        ConsumerBuilder builder = client.consumer(group).closeTimeout(defaults.closeTimeout());
        for (String topic : topics) {
            if (filter.isEmpty()) {
                builder.subscribe(topic, tags.isEmpty() ? "*" : tags);
            } else {
                builder.subscribeWhere(topic, filter);
            }
        }
        if (defaults.startFrom() != null) {
            builder.startFrom(
                    defaults.startFrom() == PharosProperties.Start.LATEST
                            ? StartPosition.LATEST
                            : StartPosition.EARLIEST);
        }
        if (!defaults.missingTopicsFatal()) {
            builder.allowMissingTopics();
        }
        if (annotation.pop()) {
            return builder;
        }
        if (annotation.broadcast()) {
            builder.broadcast();
        }
        if (defaults.retryDelayLevel() != null) {
            builder.retryDelayLevel(defaults.retryDelayLevel());
        }
        return builder.threads(concurrency)
                .maxRetries(maxRetries)
                .recordFailureCause()
                .localRetryDelay(defaults.localRetryDelay())
                .prefetchBytes(PharosProperties.bytes(defaults.prefetchSize()));
    }
}
