package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.QueryConsumeQueue;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Handles admin requests that inspect or clean up the store. */
final class StoreHandlers {
    private final MessageStore store;
    private final Topics topics;
    private final Clients clients;
    private final Deletions deletions;
    private final Runnable retention;

    /**
     * Creates the handlers.
     *
     * @param retention deletes expired messages at once; may block on disk I/O
     */
    StoreHandlers(MessageStore store, Topics topics, Clients clients, Deletions deletions, Runnable retention) {
        this.store = store;
        this.topics = topics;
        this.clients = clients;
        this.deletions = deletions;
        this.retention = retention;
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs all of them, because they read from or write to disk
     */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, QueryConsumeQueue.SPEC, answering((request, on) -> entries(request)))
                .on(
                        admin,
                        GetBrokerHaStatus.SPEC,
                        answering((request, on) -> Reply.ok(new GetBrokerHaStatus.Answer(store.logEnd()).encode())))
                .on(admin, CleanUp.TOPICS, answering((request, exchange) -> cleanTopics(exchange)))
                .on(admin, CleanUp.QUEUES, answering((request, on) -> cleanExpired()))
                .on(admin, CleanUp.LOG, answering((request, on) -> cleanExpired()));
    }

    /** One action serves both requests, because consume queues drop the entries of deleted log segments. */
    private Reply cleanExpired() {
        retention.run();
        return Reply.OK;
    }

    private Reply cleanTopics(Exchange exchange) {
        Set<String> deleted = deletions.leftovers();
        if (!deleted.isEmpty()) {
            Audit.changed(
                    "unused queues deleted",
                    deleted.size() + " topics",
                    Who.of(exchange),
                    deleted.toString(),
                    "nothing");
        }
        return Reply.OK;
    }

    private Reply entries(QueryConsumeQueue request) {
        TopicConfig topic = topics.find(request.topic());
        boolean exists = store.hasQueue(request.topic(), request.queueId())
                || (topic != null && request.queueId() < Math.max(topic.readQueues(), topic.writeQueues()));
        if (!exists) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    request.queueId() + "@" + Quoted.bounded(request.topic()) + " is not exist!");
        }
        String group = request.consumerGroup();
        Subscription subscription = group == null || group.isBlank() ? null : subscription(group, request.topic());
        String missing = group == null || group.isBlank() || subscription != null
                ? null
                : group + "@" + request.topic() + " is not online!";
        try {
            List<QueryConsumeQueue.Entry> entries =
                    store.entries(request.topic(), request.queueId(), request.index(), request.count()).stream()
                            .map(entry -> entry(entry, subscription))
                            .toList();
            return Reply.ok(new QueryConsumeQueue.Answer(
                            subscription,
                            missing,
                            entries,
                            store.maxOffset(request.topic(), request.queueId()),
                            store.minOffset(request.topic(), request.queueId()))
                    .encode());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private @Nullable Subscription subscription(String group, String topic) {
        ConsumerGroup members = clients.group(group);
        return members == null ? null : members.subscriptions().get(topic);
    }

    private static QueryConsumeQueue.Entry entry(QueueEntry entry, @Nullable Subscription subscription) {
        boolean selected = subscription != null
                && subscription.isByTags()
                && (subscription.tags().isEmpty() || subscription.tagCodes().contains((int) entry.tagsCode()));
        return new QueryConsumeQueue.Entry(entry.physicalOffset(), entry.size(), entry.tagsCode(), selected, null);
    }
}
