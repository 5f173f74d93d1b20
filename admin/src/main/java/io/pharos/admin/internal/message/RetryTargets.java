package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stores a group's retries where a broker's consumers get them. Pharos moves them from {@code %RETRY%GROUP} to whoever reads. At Apache
 * RocketMQ, only a pull reads that topic, a pop reads {@code %RETRY%GROUP_TOPIC}, and a pop in order reads none (source: its {@code
 * PopMessageProcessor}). It remembers what it has found out, so use one for a short operation. Thread-safe.
 */
public final class RetryTargets {
    private static final String TIMER_TOPIC = "rmq_sys_wheel_timer";
    private static final long SLOT_MILLIS = 1_000;

    private final BrokerClient source;
    private final Map<BrokerClient, Boolean> isApache = new ConcurrentHashMap<>();
    private final Map<Subscription, Boolean> popsAtApache = new ConcurrentHashMap<>();
    private final Map<Subscription, String> topics = new ConcurrentHashMap<>();

    private record Subscription(BrokerClient target, String group, String topic) {}

    /** {@code source} is the broker that has the originals. */
    public RetryTargets(BrokerClient source) {
        this.source = source;
    }

    /** Whether a group's retries of a topic need {@link #sendForPops} at a broker. */
    public boolean needPopForm(BrokerClient target, String group, String topic) {
        return isApache(target, group)
                && popsAtApache.computeIfAbsent(new Subscription(target, group, topic), RetryTargets.this::pops);
    }

    /** For Pharos, the answer needs only the rights on the group. */
    public boolean isApache(BrokerClient target, String group) {
        return isApache.computeIfAbsent(
                target, broker -> broker.lag(group, null).isEmpty() && ApacheFeatures.isApache(broker.config()));
    }

    /** Neither the proxy nor a pop consumer is a member at the broker, so the traces of their pops decide. */
    private boolean pops(Subscription key) {
        String plain = Names.RETRY + key.group;
        List<BrokerClient> brokers = Stream.of(key.target, source).distinct().toList();
        if (brokers.stream()
                .flatMap(broker -> broker.members(key.group).stream())
                .anyMatch(members -> members.subscriptions().containsKey(plain))) {
            return false;
        }
        return brokers.stream().anyMatch(broker -> hasPopped(broker, key.group, key.topic));
    }

    private static boolean hasPopped(BrokerClient broker, String group, String topic) {
        Set<GroupTopic> offsets = broker.offsets().entries().keySet();
        GroupConfig settings = broker.groups().get(group);
        boolean hasPulled = offsets.contains(new GroupTopic(group, Names.RETRY + group));
        return IntStream.of(1, 2)
                        .anyMatch(form ->
                                offsets.contains(new GroupTopic(group, PopReceipt.storedTopic(group, topic, form))))
                || (settings != null && settings.consumeMessageOrderly() && !hasPulled)
                || broker.hasPopConsumers(group)
                || broker.members(group)
                        .filter(members -> "CONSUME_POP".equals(members.consumeType()))
                        .isPresent()
                || hasWaitingPops(broker, group, topic)
                || GetGroupLag.poppedLast(
                        broker.call(new GetGroupLag(group, topic), ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                                .ext());
    }

    private static boolean hasWaitingPops(BrokerClient broker, String group, String topic) {
        String waiting = broker.call(
                        new PollingInfo(group, topic, -1),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        ResponseCode.NO_PERMISSION,
                        ResponseCode.TOPIC_NOT_EXIST,
                        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST)
                .ext()
                .get("pollingNum");
        return waiting != null && !waiting.equals("0");
    }

    /**
     * Stores a retry for the pops of an Apache RocketMQ broker. It would take the name of their retry topic for that of another group,
     * so the copy goes through its timer topic. Throws before any change if no pop would get it.
     *
     * @param retries the deliveries so far
     */
    public Resender.Copy sendForPops(
            BrokerClient target, String group, String origin, MessageRecord record, int retries, long dueMillis) {
        String topic = topics.computeIfAbsent(new Subscription(target, group, origin), RetryTargets::createTopic);
        return Resender.sendAs(
                target,
                TIMER_TOPIC,
                record,
                Map.of(
                        MessageProperties.TIMER_DUE,
                        Long.toString(dueMillis / SLOT_MILLIS * SLOT_MILLIS),
                        MessageProperties.REAL_TOPIC,
                        topic,
                        MessageProperties.REAL_QUEUE,
                        "0",
                        MessageProperties.RETRY_TOPIC,
                        origin),
                retries);
    }

    private static String createTopic(Subscription key) {
        BrokerClient target = key.target;
        GroupConfig group = target.groups().get(key.group);
        KeyValues config = target.config();
        String problem = null;
        if (!config.isTrue("timerWheelEnable") || config.isTrue("timerRocksDBEnable")) {
            problem = "it has no timer wheel; use version 5 with timerWheelEnable=true and without timerRocksDBEnable";
        } else if (group == null || target.topics(Set.of(key.topic)).isEmpty()) {
            problem = "it lacks that group or topic; run 'pharos broker copy-metadata'";
        } else if (group.consumeMessageOrderly()) {
            problem =
                    "its ordered groups read no retries; use a Pharos broker, or read dead letters with 'pharos dlq export'";
        }
        if (problem != null) {
            throw AdminException.rejected("Apache RocketMQ on " + target + " would not deliver the retries of group "
                    + key.group + " in topic " + key.topic + ", because " + problem);
        }
        String topic = PopReceipt.storedTopic(key.group, key.topic, config.isTrue("enableRetryTopicV2") ? 2 : 1);
        if (target.topics(Set.of(topic)).isEmpty()) {
            target.putTopic(
                    new TopicConfig(topic, 1, 1, Permission.READ | Permission.WRITE, 0, false, "SINGLE_TAG", Map.of()));
        }
        if (target.offsets().get(key.group, topic, 0) == OffsetTable.NONE) {
            target.commit(key.group, topic, 0, 0);
        }
        return topic;
    }
}
