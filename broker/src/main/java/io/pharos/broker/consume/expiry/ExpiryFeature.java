package io.pharos.broker.consume.expiry;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.group.GroupCheck;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.TopicAttribute;
import io.pharos.broker.state.topic.TopicCheck;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.StoreRefused;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The expiry of single messages, by the topic attribute {@code message.ttl}. */
public final class ExpiryFeature implements Feature {
    private static final Duration CLOCK_PERIOD = Duration.ofSeconds(1);

    private final FeatureContext context;
    private final StorageFeature storage;
    private final Topics topics;
    private final Groups groups;
    private final ExpiringTopics expiring;
    private final ExpiryClock clock;
    private final ExpiredMessages passed;
    private final ExpiringQueues queues;

    public ExpiryFeature(
            FeatureContext context, StorageFeature storage, Topics topics, Groups groups, QueueSource stored) {
        this.context = context;
        this.storage = storage;
        this.topics = topics;
        this.groups = groups;
        expiring = new ExpiringTopics(topics, storage.store());
        clock = new ExpiryClock(
                context.clock(),
                storage.store().expiry()::cutoff,
                () -> TimeUnit.SECONDS.toMillis(context.config().get().get(BrokerKeys.CLOCK_JUMP_HOLD_SECONDS)));
        passed = new ExpiredMessages(context.clock());
        queues = new ExpiringQueues(stored, expiring, clock, passed, groups, storage.role()::isMaster);
        topics.onChange(topic -> {
            if (topics.find(topic) == null) {
                passed.topicDeleted(topic);
            }
        });
    }

    public ExpiringQueues queues() {
        return queues;
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extensionPoint(queues.lettersPoint());
        broker.extend(
                TopicAttribute.class,
                new TopicAttribute(TimeToLive.ATTRIBUTE, value -> TimeToLive.parse(value) >= 0, TimeToLive.EXPECTED));
        broker.extend(TopicCheck.class, this::checkTopics);
        broker.extend(GroupCheck.class, this::checkGroup);
        broker.sendStage(new ExpiryStage(expiring, context.clock()));
        broker.masterService(passed);
        broker.wayBack(WayBack.resumes(
                        "Topics with a time to live",
                        "No message expires, and expired ones that a group has not passed are delivered.")
                .naming(expiring::names));
        broker.metrics(this::register);
        broker.onStart(() -> context.timer().every(CLOCK_PERIOD, clock::observe));
    }

    private void checkTopics(List<? extends TopicCheck.Change> changes) {
        for (TopicCheck.Change change : changes) {
            TopicConfig after = change.after();
            if (after == null || TimeToLive.millisOf(after) == 0 || TimeToLive.millisOf(change.before()) > 0) {
                continue;
            }
            String name = after.name();
            if (name.startsWith(Names.RETRY) || name.startsWith(Names.DEAD_LETTERS) || topics.isSystem(name)) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "topic[" + name + "]: a system, retry or dead letter topic has no " + TimeToLive.ATTRIBUTE
                                + "; set it on the topic that producers send to, which covers its retries");
            }
            requireLevel("topic[" + name + "]: " + TimeToLive.ATTRIBUTE);
        }
    }

    private void checkGroup(@Nullable GroupConfig before, GroupConfig after) {
        String name = TimeToLive.DEAD_LETTER_ATTRIBUTE;
        if (after.attributes().containsKey(name)
                && (before == null || !before.attributes().containsKey(name))) {
            requireLevel("group [" + after.name() + "]: " + name);
        }
    }

    private void requireLevel(String subject) {
        try {
            storage.state().requireLevel(TimeToLive.FEATURE_LEVEL);
        } catch (StoreRefused refused) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, subject + " not set: " + refused.getMessage());
        }
    }

    private void register(BrokerMetrics metrics) {
        CounterWithCallback unused = CounterWithCallback.builder()
                .name("pharos_expired_messages_total")
                .help("Messages that a group has not received, because their time to live had passed.")
                .labelNames(BrokerMetrics.labels("topic", "consumer_group", "outcome")
                        .toArray(String[]::new))
                .callback(all -> passed.counts(groups::contains)
                        .forEach((series, count) -> all.call(
                                count.doubleValue(),
                                metrics.values(
                                        series.topic(),
                                        series.group(),
                                        series.areLetters() ? "dead_letter" : "dropped"))))
                .register(metrics.server().registry());
    }
}
