package io.pharos.admin.internal.topic;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.QueryTopicConsumeByWho;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/**
 * Extends topics to another broker group. A topic stays closed there until its consumer groups have their settings, request modes, read bans and
 * offsets. Without an offset, a group that starts at the end would skip what arrives before it does. Every step can be repeated.
 */
public final class TopicExtension {
    /** The permission of a topic whose extension is unfinished. */
    public static final int CLOSED = 0;

    private TopicExtension() {}

    /** Whether a broker lacks a topic, or has it as an interrupted extension leaves it. */
    public static boolean isMissing(Map<String, TopicConfig> topics, String topic) {
        TopicConfig existing = topics.get(topic);
        return existing == null || existing.permission() == CLOSED;
    }

    /** Whether a broker has an open user topic. A group without one is still waiting to be added. */
    public static boolean isServing(BrokerClient broker, Map<String, TopicConfig> topics) {
        return topics.keySet().stream()
                .anyMatch(name -> ResourceNames.isUserTopic(name, broker.ref()) && !isMissing(topics, name));
    }

    /**
     * Creates one topic on a broker group.
     *
     * @param sources the groups that have the topic; without any, it is new and opens at once
     * @param put creates the topic with a permission, or changes that
     */
    public static void extend(
            Collection<BrokerClient> sources, BrokerClient target, TopicConfig topic, IntConsumer put) {
        Set<GroupTopic> subscriptions = new HashSet<>();
        sources.forEach(source ->
                source
                        .read(new QueryTopicConsumeByWho(topic.name()), QueryTopicConsumeByWho.Answer::decode)
                        .groups()
                        .stream()
                        .filter(group -> !ResourceNames.isSystemGroup(group))
                        .forEach(group -> subscriptions.add(new GroupTopic(group, topic.name()))));
        List<GroupTable> tables = sources.stream().map(BrokerClient::groupTable).toList();
        List<SetRequestMode> modes = requestModes(sources).stream()
                .filter(mode -> mode.topic().equals(topic.name()))
                .toList();
        Set<String> concerned = new TreeSet<>();
        subscriptions.forEach(reader -> concerned.add(reader.group()));
        modes.forEach(mode -> concerned.add(mode.group()));
        tables.forEach(table -> table.forbidden().keySet().stream()
                .filter(group -> bans(table, group, topic.name()))
                .forEach(concerned::add));
        if (!concerned.isEmpty()) {
            Map<String, GroupConfig> groups = new TreeMap<>();
            tables.forEach(table -> table.groups().forEach(groups::putIfAbsent));
            groups.keySet().retainAll(concerned);
            concerned.stream()
                    .filter(group -> !groups.containsKey(group))
                    .forEach(group -> requireVisible(target, group, topic.name()));
            groups.keySet().removeAll(target.groups().keySet());
            groups.values().forEach(target::putGroup);
            put.accept(CLOSED);
            prepare(target, target.topics(Set.of(topic.name())), tables, subscriptions);
            addModes(target, modes);
        }
        put.accept(topic.permission());
        TopicRecords.copy(sources, target, topic.name());
    }

    /** A group that the caller cannot see would get no offsets, request mode or read ban. */
    private static void requireVisible(BrokerClient broker, String group, String topic) {
        try {
            broker.groupsFor(group);
        } catch (AdminException refused) {
            throw refused.isMissingRight()
                    ? AdminException.rejected("topic " + topic + " has offsets or settings of group " + group
                            + ", which this user may not change; ask an operator to extend the topic")
                    : refused;
        }
    }

    /**
     * Gives a broker group without topics the consumer groups that have an order or attributes elsewhere. Their consumers would
     * otherwise create them there without either. Apache RocketMQ would refuse the attributes.
     */
    static void addConfiguredGroups(Collection<BrokerClient> sources, BrokerClient target) {
        Map<String, GroupConfig> groups = new TreeMap<>();
        sources.forEach(source -> source.client()
                .find(
                        source.ref().address(),
                        new GetAllGroupConfig(TablePage.WHOLE),
                        ResponseCode.NO_PERMISSION,
                        GroupTable::decode)
                .ifPresent(table -> table.groups().forEach(groups::putIfAbsent)));
        // An attribute may name another group, as a lane names its base.
        Set<String> named = new HashSet<>();
        groups.values().forEach(group -> named.addAll(group.attributes().values()));
        groups.values()
                .removeIf(group -> !group.consumeMessageOrderly()
                        && group.attributes().isEmpty()
                        && !named.contains(group.name()));
        if (!groups.isEmpty() && target.runtime().isPharos()) {
            groups.keySet().removeAll(target.groups().keySet());
            groups.values().stream()
                    .sorted(Comparator.comparing(group -> !named.contains(group.name())))
                    .forEach(target::putGroup);
        }
    }

    /** Whether groups pull or pop, as these brokers have it. None from a broker that cannot list that, or not to this caller. */
    public static List<SetRequestMode> requestModes(Collection<BrokerClient> brokers) {
        return brokers.stream()
                .map(broker -> broker.call(
                        new GetAllRequestModes(), ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.NO_PERMISSION))
                .filter(response -> response.code() == ResponseCode.SUCCESS
                        && response.body().hasRemaining())
                .flatMap(response ->
                        AdminClient.decode("request modes", response.body(), GetAllRequestModes::decodeTable).stream())
                .toList();
    }

    /** Sets the modes that the target lacks. A consumer asks any one broker for its mode, so it would otherwise alternate. */
    public static void addModes(BrokerClient target, List<SetRequestMode> modes) {
        if (modes.isEmpty()) {
            return;
        }
        Set<GroupTopic> known = new HashSet<>();
        requestModes(List.of(target)).forEach(mode -> known.add(new GroupTopic(mode.group(), mode.topic())));
        for (SetRequestMode mode : modes) {
            if (known.add(new GroupTopic(mode.group(), mode.topic()))) {
                target.call(
                        mode,
                        ResponseCode.TOPIC_NOT_EXIST,
                        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
            }
        }
    }

    private static boolean bans(GroupTable table, String group, String topic) {
        Map<String, Integer> byTopic = table.forbidden().get(group);
        return byTopic != null && (byTopic.getOrDefault(topic, 0) & Permission.READ) != 0;
    }

    /** Gives the target's groups the sources' read bans in these topics, and where they have no offset, that of the first message. */
    public static void prepare(
            BrokerClient target,
            Map<String, TopicConfig> topics,
            List<GroupTable> sources,
            Collection<GroupTopic> subscriptions) {
        Set<String> groups = target.groups().keySet();
        for (GroupTable table : sources) {
            table.forbidden()
                    .forEach((group, byTopic) -> byTopic.keySet().forEach(topic -> {
                        if (bans(table, group, topic) && groups.contains(group) && topics.containsKey(topic)) {
                            target.call(new GroupForbidden(group, topic, false));
                        }
                    }));
        }
        OffsetTable offsets = target.offsets();
        for (GroupTopic key : subscriptions) {
            TopicConfig topic = topics.get(key.topic());
            if (topic != null && groups.contains(key.group())) {
                List<QueueRange> queues = target.ranges(topic);
                for (int queueId = 0; queueId < topic.readQueues(); queueId++) {
                    if (offsets.get(key.group(), key.topic(), queueId) == OffsetTable.NONE) {
                        target.commit(
                                key.group(),
                                key.topic(),
                                queueId,
                                queues.get(queueId).min());
                    }
                }
            }
        }
    }
}
