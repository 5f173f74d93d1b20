package io.pharos.broker.consume.pull;

import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.session.PullGroups;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.store.MessageStore;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a pull is allowed and which subscription filters it. Runs for every pull. The codes and the order of
 * the checks are those of Apache RocketMQ's {@code PullMessageProcessor}. Thread-safe; never blocks.
 */
public final class PullRules {
    private final String broker;
    private final BooleanSupplier readable;
    private final Function<String, @Nullable TopicConfig> topics;
    private final PullGroups groups;
    private volatile PullSettings settings;

    /**
     * Creates the rules, which cache nothing.
     *
     * @param broker the broker name, for error remarks
     * @param readable whether the broker is readable; called for each pull
     * @param topics returns a topic, or null if it does not exist
     */
    public PullRules(
            String broker,
            BooleanSupplier readable,
            Function<String, @Nullable TopicConfig> topics,
            PullGroups groups,
            PullSettings settings) {
        this.broker = broker;
        this.readable = readable;
        this.topics = topics;
        this.groups = groups;
        this.settings = settings;
    }

    void configure(PullSettings next) {
        settings = next;
    }

    /**
     * Checks the permissions of a pull, but not its subscription.
     *
     * @throws RequestFailed if the broker, the group or the topic forbids it, or the queue does not exist
     */
    void check(PullMessage request, MessageStore store) {
        if (request.lite() && !settings.litePull()) {
            throw forbidden("the broker[" + broker + "] for lite pull consumer is forbidden");
        }
        checkReadable(request.consumerGroup(), request.topic(), request.queueId(), store);
    }

    /**
     * Returns a topic that a group may read, by pull or by pop.
     *
     * @param queueId null for any queue
     * @throws RequestFailed when the broker, the group or the topic forbids it, or there is no such queue
     */
    public TopicConfig checkReadable(String group, String name, @Nullable Integer queueId, MessageStore store) {
        if (!readable.getAsBoolean()) {
            throw forbidden("the broker[" + broker + "] pulling message is forbidden");
        }
        PullGroups.Rights rights = groups.rightsOf(group, name);
        if (!rights.consume()) {
            throw forbidden("subscription group no permission, " + group);
        }
        TopicConfig topic = topics.apply(name);
        if (topic == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "topic[" + Quoted.bounded(name) + "] not exist, apply first please!");
        }
        if ((topic.permission() & Permission.READ) == 0) {
            throw forbidden("the topic[" + name + "] pulling message is forbidden");
        }
        // Stored messages stay readable when their topic shrinks.
        if (queueId != null && (queueId < 0 || (queueId >= topic.readQueues() && !store.hasQueue(name, queueId)))) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "queueId[" + queueId + "] is illegal, topic:[" + name + "] topicConfig.readQueueNums:["
                            + topic.readQueues() + "]");
        }
        if (!rights.readable()) {
            throw forbidden("the consumer group[" + group + "] is forbidden for topic[" + name + "]");
        }
        return topic;
    }

    /** Returns the subscription of the member that pulls over a connection; null if its group has sent no heartbeat. */
    PullGroups.@Nullable Subscribed subscribed(PullMessage request, Connection connection) {
        return groups.subscribed(request.consumerGroup(), request.topic(), connection.id());
    }

    /** Whether a pull refers to a subscription that its client has not reported yet. */
    boolean isEarly(PullMessage request, PullGroups.@Nullable Subscribed subscribed) {
        return !request.has(PullMessage.SUBSCRIPTION)
                && (subscribed == null || !subscribed.known() || subscribed.version() < request.subVersion());
    }

    /**
     * Returns a pull's filter: from the subscription in the request, or otherwise from its member's.
     *
     * @throws RequestFailed if there is no subscription or it is not allowed
     */
    TagSelection selectionOf(
            PullMessage request,
            Connection connection,
            PullGroups.@Nullable Subscribed subscribed,
            SqlFilters filters) {
        String type = Objects.requireNonNullElse(request.expressionType(), "");
        boolean byTags = type.isEmpty() || type.equals(Subscription.TAG);
        if (!byTags) {
            filters.checkSupported(type);
        }
        TagSelection selection;
        if (request.has(PullMessage.SUBSCRIPTION)) {
            String expression = Objects.requireNonNullElse(request.subscription(), "");
            selection = byTags ? TagSelection.parse(expression) : TagSelection.ofSql(expression);
        } else {
            selection = registeredSelection(request, subscribed);
        }
        if (selection.isSql()) {
            filters.checkSupported(Subscription.SQL92);
        } else if (filters.filtersRetries()
                && selection.isAll()
                && request.topic().startsWith(Names.RETRY)) {
            return TagSelection.ofSqlByTopic(topic -> {
                PullGroups.Subscribed origin = groups.subscribed(request.consumerGroup(), topic, connection.id());
                return origin == null ? null : origin.tags().sqlFor(topic);
            });
        }
        return selection;
    }

    private TagSelection registeredSelection(PullMessage request, PullGroups.@Nullable Subscribed subscribed) {
        if (subscribed == null) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "the consumer's group info not exist: no member of " + request.consumerGroup()
                            + " has sent a heartbeat to this broker");
        }
        if (subscribed.broadcasting()
                && !groups.rightsOf(request.consumerGroup(), request.topic()).broadcast()) {
            throw forbidden("the consumer group[" + request.consumerGroup() + "] can not consume by broadcast way");
        }
        if (!subscribed.known()) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "the consumer's subscription not exist: " + request.consumerGroup() + " has not subscribed to "
                            + request.topic());
        }
        if (subscribed.version() < request.subVersion()) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_NOT_LATEST,
                    "the consumer's subscription not latest: its heartbeat is under way");
        }
        return subscribed.tags();
    }

    private static RequestFailed forbidden(String remark) {
        return new RequestFailed(ResponseCode.NO_PERMISSION, remark);
    }
}
