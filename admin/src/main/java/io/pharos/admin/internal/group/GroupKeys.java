package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group's attributes, and what they lead to on all its brokers.
 *
 * @param keys those whose unacknowledged messages are oldest
 * @param instances the most clients that receive its broadcast in one topic of one broker; null unless it broadcasts by pop
 * @param notes about its settings that some kinds of consumers ignore
 */
public record GroupKeys(
        Map<String, String> attributes,
        List<Key> keys,
        @Nullable Integer instances,
        List<String> findings,
        List<String> notes) {
    /**
     * As {@link GetBlockedKeys.Key}.
     *
     * @param holder the client id of the member that has received the message last; null if it is unknown
     */
    public record Key(
            String key,
            String topic,
            String broker,
            int queueId,
            long offset,
            String messageId,
            long ageMillis,
            int attempts,
            @Nullable String holder,
            long waiting) {}

    private record OnBroker(GroupConfig config, List<TopicKeys> topics, List<String> notes) {}

    public static Partial<GroupKeys> read(AdminClient client, Scope scope, GroupAdmin.Group group) {
        return Survey.of(client, scope, broker -> {
                    Map<String, GroupConfig> groups = broker.groups();
                    GroupConfig config = groups.getOrDefault(group.name(), GroupConfig.of(group.name()));
                    GroupConfig inherited = LaneInheritance.apply(config, groups::get);
                    return new OnBroker(config, TopicKeys.read(broker, inherited), SettingNotes.of(inherited));
                })
                .map(all -> merge(all.values(), group, client.clock().wallMillis()));
    }

    private static GroupKeys merge(Collection<OnBroker> brokers, GroupAdmin.Group group, long nowMillis) {
        Map<String, String> attributes = new TreeMap<>();
        brokers.forEach(broker -> attributes.putAll(broker.config.attributes()));
        List<TopicKeys> topics =
                brokers.stream().flatMap(broker -> broker.topics.stream()).toList();
        Map<Integer, String> holders = new HashMap<>();
        for (GroupMembers.Member member : group.members()) {
            Stream.of(member.address(), member.clientId())
                    .forEach(name -> holders.put(
                            GetPopConsumers.holderOf(String.valueOf(name)), String.valueOf(member.clientId())));
        }
        List<Key> keys = topics.stream()
                .flatMap(topic -> topic.answer().keys().stream()
                        .map(key -> new Key(
                                key.key(),
                                key.topic(),
                                topic.broker().name(),
                                key.queueId(),
                                key.offset(),
                                key.messageId(),
                                Math.max(0, nowMillis - key.storeMillis()),
                                key.attempts(),
                                holders.get(key.holder()),
                                key.waiting())))
                .sorted(Comparator.comparingLong(Key::ageMillis).reversed())
                .limit(GetBlockedKeys.MAX_KEYS)
                .toList();
        Integer instances = topics.stream()
                .mapToInt(topic -> topic.answer().instances())
                .max()
                .orElse(0);
        return new GroupKeys(
                attributes,
                keys,
                PopMode.of(attributes).broadcast() ? instances : null,
                topics.stream()
                        .flatMap(topic -> topic.findings().stream())
                        .map(GroupFinding::text)
                        .distinct()
                        .toList(),
                brokers.stream()
                        .flatMap(broker -> broker.notes.stream())
                        .distinct()
                        .toList());
    }

    /** Plans to skip the oldest unacknowledged message of a key, on whichever broker it is. */
    public static MessageSkip planSkip(AdminClient client, Scope scope, GroupTopic target, String key) {
        ResourceNames.checkGroup(target.group());
        ResourceNames.checkTopic(target.topic());
        GetBlockedKeys request = new GetBlockedKeys(target.group(), target.topic(), key);
        Survey<TopicConfig> holders = new TopicAdmin(client).requireOnAllBrokers(scope, target.topic());
        TopicKeys oldest = holders.then((broker, topic) -> TopicKeys.read(broker, request)).value().values().stream()
                .flatMap(Optional::stream)
                .filter(topic -> topic.answer().keys().stream()
                        .limit(1)
                        .anyMatch(found -> found.key().equals(key)))
                .min(Comparator.comparingLong(
                        topic -> topic.answer().keys().get(0).storeMillis()))
                .orElseThrow(() -> AdminException.rejected("nothing skipped: group " + target.group()
                        + " has no unacknowledged message with the key '" + Quoted.bounded(key)
                        + "'; 'pharos group describe' shows the keys of a group with " + PopMode.MAX_INFLIGHT));
        GetBlockedKeys.Key message = oldest.answer().keys().get(0);
        return new MessageSkip(
                client,
                new Scope(scope.cluster(), List.of(oldest.broker().name())),
                new GroupTopic(target.group(), message.topic()),
                message.queueId(),
                message.offset());
    }
}
