package io.pharos.broker.state.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.core.request.Resource;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.internal.storage.GetInventory;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.internal.view.OwnView;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.Names;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reduces the responses that list all topics or groups to those that one user may see. See {@link OwnView}. */
record OwnViews(String user, boolean isForChange, Predicate<Resource> isVisible) {
    /** The settings and statistics that a change of a topic or group depends on. */
    private static final Set<String> BROKER_FACTS = Set.of(
            "brokerVersionDesc",
            "brokerPermission",
            "authenticationEnabled",
            "authorizationEnabled",
            "useServerSideResetOffset",
            "grpcServerPort",
            "messageDelayLevel",
            "timerWheelEnable",
            "timerMaxDelaySec",
            Build.LEVEL_KEY,
            Build.GROUP_LEVEL_KEY,
            RuntimeKeys.ENFORCED_PERMISSION,
            RuntimeKeys.OPEN_TRANSACTIONS);

    Reply reduce(Request request, Reply whole) {
        return whole.code() == ResponseCode.SUCCESS
                ? Reply.ok(ExtFields.of(OwnView.FIELD, user), reduce(request, whole.body()))
                : whole;
    }

    private byte[] reduce(Request request, ByteBuffer body) {
        if (request instanceof GetBrokerConfig) {
            return UTF_8.decode(body)
                    .toString()
                    .lines()
                    .filter(line -> BROKER_FACTS.contains(line.split("=", 2)[0]))
                    .collect(Collectors.joining("\n"))
                    .getBytes(UTF_8);
        }
        if (request instanceof GetBrokerRuntimeInfo) {
            return new KvTable(select(KvTable.decode(body).table(), BROKER_FACTS::contains)).encode();
        }
        if (request instanceof GetStorageStatus) {
            StorageStatus all = StorageStatus.decode(body);
            List<StorageStatus.Topic> own = all.topics().stream()
                    .filter(topic -> hasTopic(topic.name()))
                    .toList();
            return new StorageStatus(
                            all.nowMillis(),
                            all.retentionHours(),
                            0,
                            -1,
                            own.size(),
                            all.clockJumpMillis(),
                            null,
                            own,
                            all.holds().stream()
                                    .filter(hold -> hasTopic(hold.topic()))
                                    .toList())
                    .encode();
        }
        return request instanceof GetInventory ? reduce(GetInventory.Answer.decode(body)) : reduceList(request, body);
    }

    private byte[] reduce(GetInventory.Answer all) {
        List<GetInventory.Size> sizes = all.topics();
        return new GetInventory.Answer(
                        all.nowMillis(),
                        sizes == null
                                ? null
                                : sizes.stream()
                                        .filter(size -> hasTopic(size.topic()))
                                        .toList(),
                        all.groups().stream()
                                .filter(letters -> hasGroup(letters.group()))
                                .toList())
                .encode();
    }

    private byte[] reduceList(Request request, ByteBuffer body) {
        if (request instanceof ListGroupLags) {
            return ListGroupLags.encode(ListGroupLags.decodeGroups(body).stream()
                    .filter(group -> hasGroup(group.name()))
                    .toList());
        }
        if (request instanceof GetAllTopicConfig) {
            TopicTable all = TopicTable.decode(body);
            return new TopicTable(all.dataVersion(), select(all.topics(), this::hasTopic), new TreeMap<>()).encode();
        }
        if (request instanceof GetAllGroupConfig) {
            GroupTable all = GroupTable.decode(body);
            return new GroupTable(
                            all.dataVersion(),
                            select(
                                    all.groups(),
                                    group -> hasGroup(group)
                                            || readsOwnLiteTopics(all.groups().get(group))),
                            visibleBans(all))
                    .encode();
        }
        if (request instanceof GetAllConsumerOffset) {
            ConsumerOffsets all = ConsumerOffsets.decode(body);
            Predicate<String> isOwn =
                    key -> hasReader(key.substring(key.indexOf('@') + 1), key.substring(0, key.indexOf('@')));
            return new ConsumerOffsets(all.dataVersion(), select(all.offsets(), isOwn), select(all.resets(), isOwn))
                    .encode();
        }
        if (request instanceof GetAllRequestModes) {
            return GetAllRequestModes.encodeTable(GetAllRequestModes.decodeTable(body).stream()
                    .filter(mode -> hasReader(mode.group(), mode.topic()))
                    .toList());
        }
        if (request instanceof GetSlots) {
            return GetSlots.encode(GetSlots.decodeStatus(body).stream()
                    .filter(status -> hasTopic(status.topic()))
                    .toList());
        }
        GetPopConsumers.Answer all = GetPopConsumers.Answer.decode(body);
        return new GetPopConsumers.Answer(
                        all.consumers().stream()
                                .filter(consumer -> hasGroup(consumer.group()))
                                .toList(),
                        all.held().stream()
                                .filter(held -> hasGroup(held.group()))
                                .toList(),
                        all.unordered().stream()
                                .filter(read -> hasGroup(read.group()))
                                .toList(),
                        all.activeGroups().stream().filter(this::hasGroup).toList())
                .encode();
    }

    private Map<String, Map<String, Integer>> visibleBans(GroupTable all) {
        Map<String, Map<String, Integer>> bans = new TreeMap<>(all.forbidden());
        bans.replaceAll((group, byTopic) -> select(byTopic, topic -> hasReader(group, topic)));
        bans.values().removeIf(Map::isEmpty);
        return bans;
    }

    /** A change of a topic also concerns the groups of other users that read it. */
    private boolean hasReader(String group, String topic) {
        return hasGroup(group) || (isForChange && hasTopic(topic));
    }

    /** A group's deletion must see its dead letters, or it would leave them behind. */
    boolean hasTopic(String topic) {
        return isVisible.test(Resource.topic(topic))
                || (isForChange
                        && topic.startsWith(Names.DEAD_LETTERS)
                        && hasGroup(topic.substring(Names.DEAD_LETTERS.length())));
    }

    /** Such a group has no offsets in the parent topic. */
    private boolean readsOwnLiteTopics(@Nullable GroupConfig group) {
        LiteGroup lite = isForChange ? LiteGroup.of(group) : null;
        return lite != null && hasTopic(lite.topic());
    }

    boolean hasGroup(String group) {
        return isVisible.test(Resource.group(group));
    }

    private static <V> SortedMap<String, V> select(Map<String, V> all, Predicate<String> keys) {
        SortedMap<String, V> selected = new TreeMap<>(all);
        selected.keySet().removeIf(keys.negate());
        return selected;
    }
}
