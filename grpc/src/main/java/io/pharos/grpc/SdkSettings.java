package io.pharos.grpc;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Metric;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.SubscriptionEntry;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lite.LiteTopics;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Completes the settings that a client sends, and translates them into a heartbeat. */
final class SdkSettings {
    private static final int SEND_ATTEMPTS = 3;
    private static final long LONG_POLL_MILLIS = 20_000;

    private SdkSettings() {}

    /** The settings that the client is to use. Throws {@link ApiException} if its own are not valid. */
    static Settings complete(Settings sent, Sdk sdk, BrokerCore core) {
        Settings.Builder settings =
                sent.toBuilder().setMetric(Metric.newBuilder().setOn(false));
        switch (sent.getClientType()) {
            case PRODUCER -> {
                sent.getPublishing().getTopicsList().forEach(Resources::topic);
                settings.getPublishingBuilder()
                        .setMaxBodySize(core.config().whole(BrokerKeys.MAX_MESSAGE_SIZE))
                        .setValidateMessageType(true);
                int attempts = sent.getBackoffPolicy().getMaxAttempts();
                settings.setBackoffPolicy(RetryPolicies.exponential(10, 1_000, 2)
                        .setMaxAttempts(attempts > 0 ? attempts : SEND_ATTEMPTS));
            }
            case PUSH_CONSUMER, SIMPLE_CONSUMER, LITE_PUSH_CONSUMER, LITE_SIMPLE_CONSUMER -> {
                String name = Resources.group(sent.getSubscription().getGroup());
                sent.getSubscription().getSubscriptionsList().forEach(entry -> Resources.topic(entry.getTopic()));
                GroupConfig group = Objects.requireNonNullElseGet(core.group(name), () -> GroupConfig.of(name));
                settings.getSubscriptionBuilder()
                        .setFifo(PopMode.ordersQueues(group))
                        .setReceiveBatchSize(
                                sdk.pausesWhenCacheIsFull() ? PushWindow.BATCH_SIZE : PopMessage.MAX_MESSAGES)
                        .setLongPollingTimeout(Resources.duration(LONG_POLL_MILLIS));
                completeLite(settings, group);
                settings.setBackoffPolicy(RetryPolicies.of(group, sdk));
            }
            default ->
                throw new ApiException(
                        Code.UNRECOGNIZED_CLIENT_TYPE,
                        "client type " + sent.getClientType()
                                + " is not supported; use a producer, a push consumer or a simple consumer");
        }
        return settings.build();
    }

    static boolean isLite(ClientType type) {
        return type == ClientType.LITE_PUSH_CONSUMER || type == ClientType.LITE_SIMPLE_CONSUMER;
    }

    /** A lite group and a lite client require each other. */
    private static void completeLite(Settings.Builder settings, GroupConfig group) {
        LiteGroup lite = LiteGroup.of(group);
        if (isLite(settings.getClientType()) != (lite != null)) {
            throw new ApiException(
                    Code.ILLEGAL_CONSUMER_GROUP,
                    "group[" + group.name() + "] has "
                            + (lite == null
                                    ? "no attribute " + LiteGroup.BIND_TOPIC
                                            + ", which a lite consumer needs; set it to the parent topic"
                                    : "the attribute " + LiteGroup.BIND_TOPIC
                                            + "; use a lite consumer, or another group"));
        }
        if (lite != null) {
            settings.getSubscriptionBuilder()
                    .setLiteSubscriptionQuota(lite.quota())
                    .setMaxLiteTopicSize(LiteTopics.MAX_NAME_CHARS);
        }
    }

    /** Only the values that the broker decides. The client's own fields may be large. */
    static Settings serverPart(Settings completed) {
        Settings.Builder part = Settings.newBuilder()
                .setClientType(completed.getClientType())
                .setBackoffPolicy(completed.getBackoffPolicy())
                .setMetric(completed.getMetric());
        if (completed.hasPublishing()) {
            part.getPublishingBuilder()
                    .setMaxBodySize(completed.getPublishing().getMaxBodySize())
                    .setValidateMessageType(completed.getPublishing().getValidateMessageType());
        } else {
            part.getSubscriptionBuilder()
                    .setFifo(completed.getSubscription().getFifo())
                    .setReceiveBatchSize(completed.getSubscription().getReceiveBatchSize())
                    .setLongPollingTimeout(completed.getSubscription().getLongPollingTimeout());
            if (completed.getSubscription().hasLiteSubscriptionQuota()) {
                part.getSubscriptionBuilder()
                        .setLiteSubscriptionQuota(completed.getSubscription().getLiteSubscriptionQuota())
                        .setMaxLiteTopicSize(LiteTopics.MAX_NAME_CHARS);
            }
        }
        return part.build();
    }

    /** The consumer group of a client, by name; empty for a producer. */
    static SortedMap<String, Membership> memberships(Settings settings, long version) {
        if (settings.getClientType() == ClientType.PRODUCER) {
            return new TreeMap<>();
        }
        SortedMap<String, Subscription> subscriptions = new TreeMap<>();
        for (SubscriptionEntry entry : settings.getSubscription().getSubscriptionsList()) {
            String topic = entry.getTopic().getName();
            String expression = entry.getExpression().getExpression();
            subscriptions.put(
                    topic,
                    entry.getExpression().getType() == FilterType.SQL
                            ? Subscription.toSql(topic, expression, version)
                            : Subscription.toTags(topic, expression, version));
        }
        return memberships(settings.getSubscription().getGroup().getName(), subscriptions);
    }

    static SortedMap<String, Membership> memberships(String group, SortedMap<String, Subscription> subscriptions) {
        return new TreeMap<>(Map.of(
                group,
                new Membership(group, "CONSUME_POP", "CLUSTERING", "CONSUME_FROM_LAST_OFFSET", false, subscriptions)));
    }
}
