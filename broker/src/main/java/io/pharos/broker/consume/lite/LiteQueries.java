package io.pharos.broker.consume.lite;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteQuery;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The responses to {@code mqadmin}'s queries about lite topics, in Apache RocketMQ's JSON. Thread-safe. */
final class LiteQueries {
    private static final int DEFAULT_TOP = 50;
    private static final int MAX_CLIENT_NAMES = 10_000;

    private final LiteService service;
    private final LiteContext context;
    private final Topics topics;
    private final Groups groups;
    private final AccessGuard guard;

    /** {@code earliestMillis} is the store time of the first unconsumed message; -1 if there is none. */
    private record Lag(String name, long count, long earliestMillis) {}

    LiteQueries(LiteService service, Topics topics, Groups groups, AccessGuard guard) {
        this.service = service;
        this.topics = topics;
        this.groups = groups;
        this.guard = guard;
        context = service.context();
    }

    void enter(RequestTable.Builder table) {
        table.onEventLoop(LiteQuery.BROKER, (query, exchange) -> respond(this::broker))
                .onEventLoop(LiteQuery.PARENT, (query, exchange) -> respond(json -> parent(query, json)))
                .onEventLoop(LiteQuery.NAME, (query, exchange) -> respond(json -> name(query, json)))
                .onEventLoop(LiteQuery.CLIENT, (query, exchange) -> respond(json -> client(query, json)))
                .onEventLoop(LiteQuery.GROUP, this::group)
                // Pending messages are never left out of the delivery, so there is nothing to look for.
                .onEventLoop(LiteQuery.DISPATCH, Handler.answering((query, exchange) -> {
                    LiteGroup unused = settingsOf(query.group());
                    return Reply.OK;
                }));
    }

    private CompletableFuture<Reply> respond(Json.Writing members) {
        return service.query(() -> CompletableFuture.completedFuture(object(members)));
    }

    private Reply object(Json.Writing members) {
        synchronized (context.state()) {
            return Reply.ok(Json.write(json -> {
                json.writeStartObject();
                members.to(json);
                json.writeEndObject();
            }));
        }
    }

    private LiteGroup settingsOf(String group) {
        LiteGroup settings = LiteGroup.of(groups.find(group));
        if (settings == null) {
            throw new RequestFailed(
                    groups.contains(group) ? ResponseCode.INVALID_PARAMETER : ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "group[" + Quoted.bounded(group) + "] is no lite group; it needs the attribute "
                            + LiteGroup.BIND_TOPIC);
        }
        return settings;
    }

    private static void writeTexts(JsonGenerator json, String field, Collection<String> texts) throws IOException {
        json.writeFieldName(field);
        json.writeArray(texts.toArray(String[]::new), 0, texts.size());
    }

    private void broker(JsonGenerator json) throws IOException {
        LiteState.Totals totals = context.state().totals();
        json.writeStringField("storeType", "default");
        json.writeNumberField("maxLmqNum", Integer.MAX_VALUE);
        json.writeNumberField("currentLmqNum", totals.names());
        json.writeNumberField("cqTableSize", totals.names());
        json.writeNumberField("liteSubscriptionCount", totals.subscriptions());
        json.writeNumberField(
                "orderInfoCount",
                context.state().parents().values().stream()
                        .flatMap(parent -> parent.groups.values().stream())
                        .mapToInt(group -> group.leases().size())
                        .sum());
        json.writeObjectFieldStart("topicMeta");
        for (TopicConfig topic : topics.all().values()) {
            if (LiteTopics.isParent(topic)) {
                json.writeNumberField(topic.name(), LiteTopics.expirationMinutes(topic));
            }
        }
        json.writeEndObject();
        Map<String, List<String>> byParent = new TreeMap<>();
        groups.all()
                .forEach((name, config) -> Optional.ofNullable(LiteGroup.of(config))
                        .ifPresent(group -> byParent.computeIfAbsent(group.topic(), first -> new ArrayList<>())
                                .add(name)));
        json.writeObjectFieldStart("groupMeta");
        for (Map.Entry<String, List<String>> parent : byParent.entrySet()) {
            writeTexts(json, parent.getKey(), parent.getValue());
        }
        json.writeEndObject();
    }

    private void parent(LiteQuery query, JsonGenerator json) throws IOException {
        json.writeNumberField("ttl", LiteTopics.expirationMinutes(LiteAdmin.requireParent(context, query.topic())));
        json.writeStringField("topic", query.topic());
        writeTexts(json, "groups", context.rules().groupsOf(query.topic()).keySet());
        // Apache RocketMQ counts the names of all parents in lmqNum, but the caller needs a right only on this one.
        int names = context.state().view(query.topic()).names.size();
        json.writeNumberField("lmqNum", names);
        json.writeNumberField("liteTopicCount", names);
    }

    private void name(LiteQuery query, JsonGenerator json) throws IOException {
        TopicConfig unused = LiteAdmin.requireParent(context, query.topic());
        Parent parent = context.state().view(query.topic());
        int id = parent.names.find(LiteTopics.checked(query.liteTopic()));
        json.writeStringField("parentTopic", query.topic());
        json.writeStringField("liteTopic", query.liteTopic());
        json.writeBooleanField("shardingToBroker", id != NameTable.NONE);
        json.writeArrayFieldStart("subscriber");
        for (Map.Entry<String, GroupCursors> group : parent.groups.entrySet()) {
            for (String client : group.getValue().subscribers.clientsOf(query.liteTopic())) {
                json.writeStartObject();
                json.writeStringField("clientId", client);
                json.writeStringField("group", group.getKey());
                json.writeEndObject();
            }
        }
        json.writeEndArray();
        json.writeObjectFieldStart("topicOffset");
        if (id != NameTable.NONE) {
            IndexEntry first = entryAt(parent, id, 0);
            json.writeNumberField("minOffset", first == null ? parent.names.end(id) : first.offset());
            json.writeNumberField("maxOffset", parent.names.end(id));
            json.writeNumberField("lastUpdateTimestamp", parent.names.lastMillis(id));
        }
        json.writeEndObject();
    }

    private static @Nullable IndexEntry entryAt(Parent parent, int id, long offset) {
        try {
            return offset >= parent.names.end(id) ? null : parent.index().ceiling(parent.names.tail(id), offset);
        } catch (IOException failure) {
            throw LiteContext.unreadable(failure);
        }
    }

    private void client(LiteQuery query, JsonGenerator json) throws IOException {
        TopicConfig unused = LiteAdmin.requireParent(context, query.topic());
        if (!settingsOf(query.group()).topic().equals(query.topic())) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, LiteGroup.notBound(query.group(), query.topic()));
        }
        Set<String> names = context.state()
                .view(query.topic())
                .view(query.group())
                .subscribers
                .namesOf(query.clientId());
        long silentMillis = service.subscriptions()
                .silentMillis(new LiteChange.Client(query.group(), query.topic(), query.clientId()));
        json.writeStringField("parentTopic", query.topic());
        json.writeStringField("group", query.group());
        json.writeStringField("clientId", query.clientId());
        json.writeNumberField(
                "lastAccessTime", silentMillis < 0 ? -1 : context.clock().wallMillis() - silentMillis);
        json.writeNumberField("liteTopicCount", names.size());
        writeTexts(
                json,
                "liteTopicSet",
                names.stream()
                        .sorted()
                        .limit(Math.max(0, Math.min(query.limit(), MAX_CLIENT_NAMES)))
                        .map(name -> LiteTopics.queueName(query.topic(), name))
                        .toList());
    }

    private CompletableFuture<Reply> group(LiteQuery query, Exchange exchange) {
        LiteGroup settings = settingsOf(query.group());
        guard.require(exchange, Action.GET, Resource.topic(settings.topic()));
        Json.Writing names = json -> {
            json.writeStringField("group", query.group());
            json.writeStringField("parentTopic", settings.topic());
        };
        if (query.liteTopic().isEmpty()) {
            return service.query(() -> groupInAll(query, settings, names));
        }
        return respond(json -> {
            names.to(json);
            groupInOne(query, context.state().view(settings.topic()), json);
        });
    }

    private static Lag lagOf(Parent parent, GroupCursors group, int id) {
        IndexEntry first = entryAt(parent, id, group.committed(id));
        String name = parent.names.name(id);
        return first == null
                ? new Lag(name, 0, -1)
                : new Lag(name, group.lag(id, first.offset(), parent.names.end(id)), first.storeMillis());
    }

    private static void groupInOne(LiteQuery query, Parent parent, JsonGenerator json) throws IOException {
        int id = parent.names.find(LiteTopics.checked(query.liteTopic()));
        GroupCursors group = parent.view(query.group());
        Lag lag = id == NameTable.NONE ? new Lag(query.liteTopic(), -1, -1) : lagOf(parent, group, id);
        json.writeStringField("liteTopic", lag.name);
        json.writeNumberField("totalLagCount", lag.count);
        json.writeNumberField("earliestUnconsumedTimestamp", lag.earliestMillis);
        if (id != NameTable.NONE) {
            json.writeObjectFieldStart("liteTopicOffsetWrapper");
            json.writeNumberField("brokerOffset", parent.names.end(id));
            json.writeNumberField("consumerOffset", group.committed(id));
            json.writeNumberField("pullOffset", group.cursor(id));
            json.writeNumberField("lastTimestamp", parent.names.lastMillis(id));
            json.writeEndObject();
        }
    }

    private CompletableFuture<Reply> groupInAll(LiteQuery query, LiteGroup settings, Json.Writing names) {
        Parent parent = context.state().view(settings.topic());
        int top = query.limit() > 0 ? Math.min(query.limit(), ListLiteTopics.MAX_LIMIT) : DEFAULT_TOP;
        Largest<Lag> longest = new Largest<>(top, Comparator.comparingLong(Lag::count));
        Largest<Lag> oldest =
                new Largest<>(top, Comparator.comparingLong(Lag::earliestMillis).reversed());
        LongAdder total = new LongAdder();
        return NameScan.run(context, parent, id -> {
                    GroupCursors group = parent.view(query.group());
                    if ((settings.wildcard() || parent.reads(group, id)) && group.lag(id, parent.names.end(id)) > 0) {
                        Lag lag = lagOf(parent, group, id);
                        total.add(lag.count);
                        longest.add(lag);
                        if (lag.earliestMillis >= 0) {
                            oldest.add(lag);
                        }
                    }
                })
                .thenApplyAsync(
                        done -> object(json -> {
                            names.to(json);
                            json.writeNumberField("totalLagCount", total.sum());
                            json.writeNumberField(
                                    "earliestUnconsumedTimestamp",
                                    oldest.toList().stream()
                                            .mapToLong(Lag::earliestMillis)
                                            .min()
                                            .orElse(-1));
                            writeLags(json, "lagCountTopK", longest.toList());
                            writeLags(json, "lagTimestampTopK", oldest.toList());
                        }),
                        context.loop());
    }

    private static void writeLags(JsonGenerator json, String field, List<Lag> lags) throws IOException {
        json.writeArrayFieldStart(field);
        for (Lag lag : lags) {
            json.writeStartObject();
            json.writeStringField("liteTopic", lag.name);
            json.writeNumberField("lagCount", lag.count);
            json.writeNumberField("earliestUnconsumedTimestamp", lag.earliestMillis);
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
