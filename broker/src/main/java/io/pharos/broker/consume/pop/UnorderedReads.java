package io.pharos.broker.consume.pop;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.UnorderedRead;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices the groups whose messages have less order than their topic or their settings suggest. Thread-safe. */
public final class UnorderedReads {
    private static final Logger LOG = LoggerFactory.getLogger(UnorderedReads.class);

    /** An idle consumer pops more often than this. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private static final int MAX_READS = 1_000;

    private final Function<String, @Nullable TopicConfig> topics;
    private final Function<String, @Nullable GroupConfig> groups;
    private final LogLimiter logLimiter;
    private final Cache<GroupTopic, UnorderedRead> reads;

    /** The functions find the settings of a name. */
    public UnorderedReads(
            Function<String, @Nullable TopicConfig> topics,
            Function<String, @Nullable GroupConfig> groups,
            Clock clock,
            LogLimiter logLimiter) {
        this.topics = topics;
        this.groups = groups;
        this.logLimiter = logLimiter;
        reads = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(LIFETIME)
                .maximumSize(MAX_READS)
                .build();
    }

    /** {@code followsGroup} is whether the consumer takes its order from the group's settings. */
    void popped(PopMessage pop, boolean followsGroup) {
        if (!isOrdered(pop.topic())) {
            return;
        }
        GroupTopic key = new GroupTopic(pop.group(), pop.topic());
        UnorderedRead read = new UnorderedRead(pop.group(), pop.topic(), followsGroup, null);
        if (pop.ordered() || !isProblem(read)) {
            reads.invalidate(key);
        } else {
            report(read);
        }
    }

    /** Looks at one message of a response. Apache RocketMQ's remoting producers choose a queue by their key, and do not send the key. */
    void delivered(PopMessage pop, MessageRecord sample) {
        if (PopMode.of(groups.apply(pop.group())).keepsOrder()
                && MessageProperties.get(sample.properties(), PopMode.ORDERING_KEY) == null) {
            UnorderedRead read = new UnorderedRead(pop.group(), pop.topic(), true, true);
            if (isProblem(read)) {
                report(read);
            }
        }
    }

    private void report(UnorderedRead read) {
        if (reads.asMap().put(new GroupTopic(read.group(), read.topic()), read) == null && logLimiter.allows()) {
            LOG.warn(
                    read.lacksKeys() == null
                            ? "group reads an ordered topic without order group=[{}] topic=[{}] remedy=[{}]"
                            : "group with order per key gets messages without a key group=[{}] topic=[{}] remedy=[{}]",
                    Quoted.bounded(read.group()),
                    Quoted.bounded(read.topic()),
                    read.remedy());
        }
    }

    /** Those of the last minute that no change of the settings has resolved. */
    public List<UnorderedRead> list() {
        return reads.asMap().values().stream().filter(this::isProblem).toList();
    }

    /** Whether a topic's producers send in order. */
    public boolean isOrdered(String name) {
        TopicConfig topic = topics.apply(name);
        return topic != null
                && (topic.order() || "FIFO".equals(topic.attributes().get("message.type")));
    }

    private boolean isProblem(UnorderedRead read) {
        GroupConfig group = groups.apply(read.group());
        return group != null
                && !(read.followsGroup() && group.consumeMessageOrderly())
                && (read.lacksKeys() == null
                        ? isOrdered(read.topic()) && PopMode.of(group).maxInflight() != 1
                        : !isOrdered(read.topic()) && PopMode.of(group).keepsOrder())
                && !"false".equals(group.attributes().get(UnorderedRead.CHECK_ATTRIBUTE));
    }
}
