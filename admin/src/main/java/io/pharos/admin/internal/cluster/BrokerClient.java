package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.broker.TopicStats;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.group.GetStalls;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.internal.view.OwnView;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicConfigCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Typed requests to one broker's master. They work on Pharos and on Apache RocketMQ 4.9 and 5.x. */
public record BrokerClient(AdminClient client, BrokerRef ref) {
    public static final String PERMISSION_KEY = "brokerPermission";

    /** For more topics, the whole table is cheaper. */
    private static final int MAX_SINGLE_LOOKUPS = 500;

    /** A client for the process at an address, whatever its role. */
    public static BrokerClient at(AdminClient client, String name, String address) {
        return new BrokerClient(client, new BrokerRef("", name, address, List.of()));
    }

    public static BrokerClient at(AdminClient client, String address) {
        return at(client, address, address);
    }

    public String name() {
        return ref.name();
    }

    public Command call(Request request, int... acceptedCodes) {
        return client.call(ref.address(), request, acceptedCodes);
    }

    public <T> T read(Request request, Function<ByteBuffer, T> decoder) {
        return client.read(ref.address(), request, decoder);
    }

    /** As {@link #call}, for a request that only Pharos serves. {@code job} is what it does, such as "purge a topic". */
    public Command callExtension(Request request, String job) {
        Command response = call(request, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        if (response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            throw AdminException.rejected("broker " + name() + " cannot " + job
                    + ", because it runs Apache RocketMQ; leave it out with --broker");
        }
        return response;
    }

    /**
     * What a group is owed in each queue; empty for Apache RocketMQ, which does not report it.
     *
     * @param topic null for all that it consumes
     */
    public Optional<List<GetGroupLag.Queue>> lag(String group, @Nullable String topic) {
        return client.find(
                ref.address(),
                new GetGroupLag(group, topic),
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                GetGroupLag::decodeQueues);
    }

    /** The queues in which a group makes no progress. Apache RocketMQ reports none. */
    public List<GetStalls.Stall> stalls(String group) {
        return client.find(
                        ref.address(),
                        new GetStalls(group),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        GetStalls::decodeStalls)
                .orElse(List.of());
    }

    /** Whether pop consumers of Pharos's Java client, which send no heartbeats, are connected. False for Apache RocketMQ. */
    public boolean hasPopConsumers(String group) {
        return GetGroupLag.hasPopConsumers(call(new GetGroupLag(group, null), ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                .ext());
    }

    public SortedMap<String, TopicConfig> topics() {
        return read(new GetAllTopicConfig(TablePage.WHOLE), TopicTable::decode).topics();
    }

    /** Those of the named topics that exist. */
    public Map<String, TopicConfig> topics(Set<String> names) {
        if (names.size() <= MAX_SINGLE_LOOKUPS) {
            try {
                Map<String, TopicConfig> found = new TreeMap<>();
                client.map(names, this::topic).forEach((name, topic) -> topic.ifPresent(it -> found.put(name, it)));
                return found;
            } catch (AdminException failure) {
                if (failure.kind() == AdminException.Kind.UNREACHABLE) {
                    throw failure;
                }
                // Apache RocketMQ 4 lacks the request.
            }
        }
        Map<String, TopicConfig> table = new TreeMap<>(topics());
        table.keySet().retainAll(names);
        return table;
    }

    private Optional<TopicConfig> topic(String name) {
        return client.find(
                ref.address(),
                new GetTopicConfig(name, null),
                ResponseCode.TOPIC_NOT_EXIST,
                body -> Json.read(
                        name,
                        body,
                        json -> TopicConfigCodec.read(name, json, (member, value) -> value.skipChildren())));
    }

    /** The topics, for an operation on one of them. Denied if this user's list would hide it. */
    public SortedMap<String, TopicConfig> topicsFor(String topic) {
        return read(client.including(new GetAllTopicConfig(TablePage.WHOLE), topic, null), TopicTable::decode)
                .topics();
    }

    /** The same for a group. */
    public Map<String, GroupConfig> groupsFor(String group) {
        return read(client.including(new GetAllGroupConfig(TablePage.WHOLE), null, group), GroupTable::decode)
                .groups();
    }

    /** Whether this user's list lacks the groups of other users. */
    public boolean hidesGroups() {
        return client.hasOwnView()
                && call(new GetAllGroupConfig(TablePage.WHOLE), ResponseCode.NO_PERMISSION)
                                .ext()
                                .get(OwnView.FIELD)
                        != null;
    }

    /** The groups that have offsets in a topic or are bound to its lite topics, also those of other users. */
    public Set<String> readersOf(String topic) {
        Set<String> readers = new TreeSet<>();
        read(client.including(new GetAllGroupConfig(TablePage.WHOLE), topic, null), GroupTable::decode)
                .groups()
                .forEach((name, config) -> {
                    LiteGroup lite = LiteGroup.of(config);
                    if (lite != null && lite.topic().equals(topic)) {
                        readers.add(name);
                    }
                });
        read(client.including(new GetAllConsumerOffset(), topic, null), OffsetTable::decode).entries().keySet().stream()
                .filter(reader -> reader.topic().equals(topic))
                .forEach(reader -> readers.add(reader.group()));
        return readers;
    }

    public GroupTable groupTable() {
        return read(new GetAllGroupConfig(TablePage.WHOLE), GroupTable::decode);
    }

    public Map<String, GroupConfig> groups() {
        return groupTable().groups();
    }

    /** Empty for Apache RocketMQ, which needs requests for each group. */
    public Optional<List<ListGroupLags.Group>> groupLags() {
        return client.find(
                ref.address(),
                new ListGroupLags(),
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                ListGroupLags::decodeGroups);
    }

    public OffsetTable offsets() {
        return read(new GetAllConsumerOffset(), OffsetTable::decode);
    }

    public KeyValues config() {
        return read(new GetBrokerConfig(), body -> KeyValues.parse(name(), body));
    }

    public void updateConfig(Map<String, String> changes) {
        call(new UpdateBrokerConfig(KeyValues.encode(changes)));
    }

    public int permission() {
        return config().get(PERMISSION_KEY, Integer::parseInt);
    }

    public DelayLevels delayLevels() {
        return config().get("messageDelayLevel", DelayLevels::parse);
    }

    public BrokerRuntime runtime() {
        return new BrokerRuntime(new KeyValues(
                name(), read(new GetBrokerRuntimeInfo(), KvTable::decode).table()));
    }

    /** The longest timer that the broker accepts; zero if it has no timers. Apache RocketMQ 4 would deliver them at once. */
    public Duration maxTimerDelay() {
        KeyValues config = config();
        return config.isTrue("timerWheelEnable")
                ? Duration.ofSeconds(config.number("timerMaxDelaySec"))
                : Duration.ZERO;
    }

    /** The members of a group; empty if it is offline. */
    public Optional<ConsumerConnections> members(String group) {
        return client.find(
                        ref.address(),
                        new GetConsumerConnectionList(group),
                        ResponseCode.CONSUMER_NOT_ONLINE,
                        ConsumerConnections::decode)
                .filter(members -> !members.connections().isEmpty());
    }

    /** The members of those groups that are online. */
    public Map<String, ConsumerConnections> onlineGroups(Collection<String> groups) {
        Map<String, ConsumerConnections> online = new TreeMap<>();
        client.map(groups, this::members)
                .forEach((group, members) -> members.ifPresent(found -> online.put(group, found)));
        return online;
    }

    /** The range of each read or write queue, indexed by queue id. */
    public List<QueueRange> ranges(TopicConfig topic) {
        return ranges(topic.name(), Math.max(topic.readQueues(), topic.writeQueues()));
    }

    /** The ranges of a topic's first queues, whether or not they are in its configuration. */
    public List<QueueRange> ranges(String topic, int queues) {
        Map<Integer, QueueRange> ranges = new HashMap<>();
        try {
            client.find(ref.address(), new GetTopicStatsInfo(topic), ResponseCode.TOPIC_NOT_EXIST, TopicStats::decode)
                    .ifPresent(stats -> stats.queues()
                            .forEach((queue, ends) ->
                                    ranges.put(queue.queueId(), new QueueRange(ends.min(), ends.max()))));
        } catch (AdminException refused) {
            // The statistics need Get, whereas Sub suffices for the offsets of single queues.
            if (!refused.isMissingRight()) {
                throw refused;
            }
        }
        // Apache RocketMQ 4.9 reports only the write queues.
        return IntStream.range(0, queues)
                .mapToObj(queueId -> ranges.computeIfAbsent(queueId, missing -> range(topic, missing)))
                .toList();
    }

    public QueueRange range(String topic, int queueId) {
        return new QueueRange(offset(new GetMinOffset(topic, queueId)), offset(new GetMaxOffset(topic, queueId, true)));
    }

    /** The offset of the first message stored at or after a time. Apache RocketMQ 4.9 returns the nearest message. */
    public long offsetAt(String topic, int queueId, Instant time) {
        return offset(new SearchOffsetByTimestamp(topic, queueId, time.toEpochMilli(), true, null));
    }

    public void commit(String group, String topic, int queueId, long offset) {
        call(new UpdateConsumerOffset(group, topic, queueId, offset));
    }

    /** Creates a topic or replaces its settings. Attributes that are not named stay. */
    public void putTopic(TopicConfig topic) {
        call(new CreateTopic(topic.withAttributes(additions(topic.attributes())), ResourceNames.TEMPLATE_TOPIC, null));
    }

    /** Creates a group or replaces its settings. */
    public void putGroup(GroupConfig group) {
        call(new CreateGroup(asUpdate(group)));
    }

    /** The same with another retry limit, which applies to Apache RocketMQ's clients too. */
    public void putGroup(GroupConfig group, int maxRetries) {
        putGroup(RetryPolicy.withLimit(group, maxRetries, true));
    }

    /** Like {@link #putTopic}, in one request. Apache RocketMQ 4.9 does not support it. */
    public void putTopics(List<TopicConfig> topics) {
        call(new CreateTopics(topics.stream()
                .map(topic -> topic.withAttributes(additions(topic.attributes())))
                .toList()));
    }

    /** The same for groups. */
    public void putGroups(List<GroupConfig> groups) {
        call(new CreateGroups(groups.stream().map(BrokerClient::asUpdate).toList()));
    }

    private static GroupConfig asUpdate(GroupConfig group) {
        return group.withAttributes(additions(group.attributes()));
    }

    /** The attributes of a request that replaces all attributes of a topic or group. */
    public static Map<String, String> attributeEdits(Map<String, String> before, Map<String, String> after) {
        Map<String, String> edits = new TreeMap<>(additions(after));
        before.keySet().stream().filter(key -> !after.containsKey(key)).forEach(key -> edits.put("-" + key, ""));
        return edits;
    }

    private static Map<String, String> additions(Map<String, String> attributes) {
        return attributes.entrySet().stream()
                .collect(Collectors.toMap(
                        entry -> (entry.getKey().startsWith("-") ? "" : "+") + entry.getKey(), Map.Entry::getValue));
    }

    private long offset(Request request) {
        return Math.max(
                0,
                AdminClient.decode(name(), call(request).ext(), GetMaxOffset.Answer::from)
                        .offset());
    }

    @Override
    public String toString() {
        return name();
    }

    /** A base group and its lanes; empty if the group is neither, or the broker has no lanes. */
    public List<GetLanes.Row> lanes(String group) {
        return client.find(
                        ref.address(),
                        new GetLanes(group),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        GetLanes::decodeRows)
                .orElse(List.of());
    }
}
