package io.pharos.admin.internal.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What an application has declared for a consumer group. It is a member of the group's JSON form, so one request stores it together
 * with the settings. Pharos keeps members that it does not know, and Apache RocketMQ drops them. Immutable.
 *
 * @param declared the values of the last declaration, by the names of the catalog's fields
 * @param earlier the last values of the fields that only earlier declarations had
 */
public record GroupRecord(Map<String, String> declared, Map<String, String> earlier) {
    public static final String MEMBER = "pharosDeclared";

    public GroupRecord {
        declared = Collections.unmodifiableMap(new TreeMap<>(declared));
        earlier = Collections.unmodifiableMap(new TreeMap<>(earlier));
    }

    /** Null if the group has none, or if an edit of the broker's file has made it unreadable. */
    public static @Nullable GroupRecord of(GroupConfig group) {
        String json = group.others().get(MEMBER);
        try {
            return json == null ? null : JsonMapper.LENIENT.decode(MEMBER, UTF_8.encode(json), GroupRecord.class);
        } catch (RequestFailed malformed) {
            return null;
        }
    }

    /** The record after a further declaration. */
    public GroupRecord followedBy(Map<String, String> next) {
        Map<String, String> dropped = new TreeMap<>(earlier);
        dropped.putAll(declared);
        dropped.keySet().removeAll(next.keySet());
        return new GroupRecord(next, dropped);
    }

    /** A copy of a group with this record. */
    public GroupConfig addTo(GroupConfig group) {
        SortedMap<String, String> others = new TreeMap<>(group.others());
        others.put(MEMBER, new String(JsonMapper.LENIENT.encode(this), UTF_8));
        return withOthers(group, others);
    }

    /** A copy of a group with its settings only. */
    public static GroupConfig removeFrom(GroupConfig group) {
        SortedMap<String, String> others = new TreeMap<>(group.others());
        others.remove(MEMBER);
        return withOthers(group, others);
    }

    private static GroupConfig withOthers(GroupConfig group, SortedMap<String, String> others) {
        return new GroupConfig(
                group.name(),
                group.consumeEnable(),
                group.consumeFromMinEnable(),
                group.consumeBroadcastEnable(),
                group.consumeMessageOrderly(),
                group.retryQueueNums(),
                group.retryMaxTimes(),
                group.brokerId(),
                group.whichBrokerWhenConsumeSlowly(),
                group.notifyConsumerIdsChangedEnable(),
                group.groupSysFlag(),
                group.consumeTimeoutMinute(),
                group.attributes(),
                others);
    }
}
