package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetSystemTopics;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.declaration.RecordDeclaration;
import io.pharos.protocol.internal.declaration.TopicRecord;
import io.pharos.protocol.internal.group.DeleteTopics;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicConfigCodec;
import io.pharos.protocol.route.TopicList;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles admin requests that query or change topics. */
public final class TopicHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(TopicHandlers.class);

    private final ChangePolicy policy;
    private final Topics topics;
    private final Deletions deletions;
    private final Supplier<CompletionStage<@Nullable Void>> registered;

    /**
     * Creates the handlers.
     *
     * @param registered completes when the name servers have all changes so far; the response to a change waits for it
     */
    public TopicHandlers(
            Topics topics,
            Deletions deletions,
            Supplier<CompletionStage<@Nullable Void>> registered,
            ChangePolicy policy) {
        this.policy = policy;
        this.topics = topics;
        this.deletions = deletions;
        this.registered = registered;
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs all of them, because they take long or block on disk I/O
     */
    public void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, CreateTopic.SPEC, (request, exchange) -> put(List.of(request.topic()), exchange))
                .on(admin, CreateTopics.SPEC, (request, exchange) -> put(request.topics(), exchange))
                .on(admin, RecordDeclaration.SPEC, answering((request, on) -> record(request)))
                .on(admin, DeleteTopicInBroker.SPEC, (request, exchange) -> delete(List.of(request.topic()), exchange))
                .on(admin, DeleteTopics.SPEC, (request, exchange) -> delete(request.topics(), exchange))
                .on(admin, GetAllTopicConfig.SPEC, answering((request, on) -> all(request)))
                .on(admin, GetTopicConfig.SPEC, answering((request, on) -> one(request)))
                .on(admin, GetSystemTopics.SPEC, answering((request, on) -> systemTopics()));
    }

    private CompletionStage<Reply> put(List<TopicConfig> wanted, Exchange exchange) {
        List<Topics.Change> stored = topics.putAll(
                wanted,
                changes ->
                        policy.check(exchange, changes.size(), changes.stream().anyMatch(one -> one.before() != null)));
        for (Topics.Change change : stored) {
            warnIfShrunk(change.before(), change.after());
            TopicConfig after = change.after();
            Audit.changed(
                    change.before() == null ? "topic created" : "topic changed",
                    after == null ? "" : after.name(),
                    Who.of(exchange),
                    AuditedChanges.of(change.before(), after),
                    AuditedChanges.of(after, change.before()));
        }
        return registered.get().thenApply(done -> Reply.OK);
    }

    private Reply record(RecordDeclaration request) {
        topics.recordDeclaration(request.topic(), request.added());
        return Reply.OK;
    }

    private static void warnIfShrunk(@Nullable TopicConfig before, @Nullable TopicConfig after) {
        if (before != null && after != null && after.readQueues() < before.readQueues()) {
            LOG.warn(
                    "topic shrunk topic=[{}] readQueueNums=[{}] before=[{}]: messages in the removed queues can be pulled"
                            + " by queue id, but consumers are no longer assigned to them; raise readQueueNums until they"
                            + " are consumed",
                    after.name(),
                    after.readQueues(),
                    before.readQueues());
        }
    }

    private CompletionStage<Reply> delete(List<String> names, Exchange exchange) {
        for (String topic : names) {
            if (topics.isProtected(topic)) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "The topic[" + Quoted.bounded(topic) + "] is conflict with system topic.");
            }
        }
        for (String topic : names) {
            TopicConfig before = deletions.topic(topic);
            if (before != null) {
                Audit.changed("topic deleted", topic, Who.of(exchange), AuditedChanges.of(before, null), "nothing");
            }
        }
        return registered.get().thenApply(done -> Reply.OK);
    }

    private Reply all(GetAllTopicConfig request) {
        TopicTable table = topics.table();
        GetAllTopicConfig.Answer response = new GetAllTopicConfig.Answer(
                table.topics().size(),
                new TopicTable(
                        table.dataVersion(), request.page().of(table.topics(), table.dataVersion()), new TreeMap<>()));
        return Reply.ok(response.toExt(), response.encode());
    }

    private Reply one(GetTopicConfig request) {
        TopicConfig topic = topics.find(request.topic());
        if (topic == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "No topic in this broker. topic: " + Quoted.bounded(request.topic()));
        }
        TopicRecord declared = TopicRecord.of(topics.table().others().getOrDefault(topic.name(), new TreeMap<>()));
        return Reply.ok(Json.write(json -> TopicConfigCodec.write(json, topic, declared.toMembers())));
    }

    private Reply systemTopics() {
        return Reply.ok(new TopicList(List.copyOf(topics.systemTopics()), null).encode());
    }
}
