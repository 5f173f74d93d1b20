package io.pharos.admin.internal.topic;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.lite.ResetLiteOffset;
import io.pharos.protocol.route.TopicConfig;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists the lite topics of a parent, and resets a group's offset in one. */
public final class LiteTopicAdmin {
    private final AdminClient client;

    /** A lite topic on one broker. {@code unconsumed} is the lag of the slowest group that reads it, or else all its messages. */
    public record Name(
            String name, String broker, long messages, long unconsumed, long subscribers, Instant lastStoreTime) {}

    /** A group that is bound, or has left unconsumed messages. Each broker has all subscriptions, so clients and subscriptions are not added up. */
    public record Group(String group, long lag, long unacknowledged, long clients, long subscriptions) {}

    /** {@code unread} counts the messages of the names that no group has read or subscribed to. */
    public record Overview(long total, long unread, List<Group> groups, List<Name> names) {}

    public LiteTopicAdmin(AdminClient client) {
        this.client = client;
    }

    /** The totals, and the names with a prefix that have the most unconsumed messages. */
    public Partial<Overview> list(Scope scope, String topic, String prefix, int limit) {
        if (limit < 1 || limit > ListLiteTopics.MAX_LIMIT) {
            throw AdminException.invalid("--limit must be from 1 to " + ListLiteTopics.MAX_LIMIT);
        }
        Survey<TopicConfig> brokers = locate(scope, topic);
        return client.gather(
                        brokers.value().keySet(),
                        broker -> broker.read(new ListLiteTopics(topic, prefix, limit), ListLiteTopics.Listing::decode))
                .map(listings -> merge(listings, limit))
                .plus(brokers.failures());
    }

    private Survey<TopicConfig> locate(Scope scope, String topic) {
        ResourceNames.checkTopic(topic);
        Survey<TopicConfig> brokers = Survey.locate(client, scope, "topic", topic, broker -> broker.topicsFor(topic));
        if (!brokers.value().isEmpty()
                && brokers.value().values().stream().noneMatch(LiteTopics::isParent)
                && brokers.value().keySet().stream()
                        .allMatch(broker -> LiteTotals.read(broker, topic).isEmpty())) {
            throw AdminException.rejected(LiteTopics.notAParent(topic));
        }
        return brokers;
    }

    private static Overview merge(Map<BrokerClient, ListLiteTopics.Listing> listings, int limit) {
        Map<String, Group> groups = new TreeMap<>();
        List<Name> names = new ArrayList<>();
        listings.forEach((broker, listing) -> {
            listing.allGroups()
                    .forEach(group -> groups.merge(
                            group.group(),
                            new Group(
                                    group.group(),
                                    group.lag(),
                                    group.unacknowledged(),
                                    group.clients(),
                                    group.subscriptions()),
                            (a, b) -> new Group(
                                    a.group,
                                    a.lag + b.lag,
                                    a.unacknowledged + b.unacknowledged,
                                    Math.max(a.clients, b.clients),
                                    Math.max(a.subscriptions, b.subscriptions))));
            listing.names()
                    .forEach(name -> names.add(new Name(
                            name.name(),
                            broker.name(),
                            name.maxOffset(),
                            name.unconsumed(),
                            name.subscribers(),
                            Instant.ofEpochMilli(name.lastStoreMillis()))));
        });
        return new Overview(
                listings.values().stream()
                        .mapToLong(ListLiteTopics.Listing::total)
                        .sum(),
                listings.values().stream()
                        .mapToLong(ListLiteTopics.Listing::unread)
                        .sum(),
                List.copyOf(groups.values()),
                names.stream()
                        .sorted(Comparator.comparingLong(Name::unconsumed)
                                .reversed()
                                .thenComparing(Name::name))
                        .limit(limit)
                        .toList());
    }

    /** Resets on every broker that has the name. */
    public List<Outcome> reset(Scope scope, ResetLiteOffset request) {
        List<Outcome> outcomes = ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.ADDITIVE,
                locate(scope, request.topic()),
                (broker, topic) -> Step.of(() -> {
                    Command response = broker.call(request, ResponseCode.QUERY_NOT_FOUND);
                    return response.code() == ResponseCode.SUCCESS
                            ? "continues at offset " + response.ext().get(ResetLiteOffset.OFFSET)
                            : "";
                })));
        if (outcomes.isEmpty()) {
            throw AdminException.notFound(
                    "lite topic", request.liteTopic(), List.of(), "see 'pharos lite list " + request.topic() + "'");
        }
        return outcomes;
    }
}
