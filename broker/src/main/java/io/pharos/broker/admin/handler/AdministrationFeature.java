package io.pharos.broker.admin.handler;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.consume.pull.Pulling;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.send.delay.DelayedMessages;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.CollectConsumerStatus;
import io.pharos.protocol.broker.ConsumeMessageDirectly;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GetSystemTopics;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.QueryConsumeQueue;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.QueryTopicConsumeByWho;
import io.pharos.protocol.broker.ViewBrokerStatsData;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.internal.declaration.RecordDeclaration;
import io.pharos.protocol.internal.group.DeleteGroups;
import io.pharos.protocol.internal.group.DeleteTopics;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.access.AccessRules;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The requests by which operators manage topics and groups, and inspect the broker and its clients. */
public record AdministrationFeature(
        FeatureContext context,
        StorageFeature storage,
        Topics topics,
        Groups groups,
        Offsets offsets,
        DelayedMessages delayed,
        Clients clients,
        Pulling pulling,
        Statistics statistics,
        NameServers nameServers,
        AccessRules access)
        implements Feature {
    @Override
    public void contribute(Contributions broker) {
        Deletions deletions = new Deletions(
                topics,
                groups,
                offsets,
                statistics,
                storage.store(),
                pulling::deleted,
                AccessKeys.authenticates(context.config().get()));
        ClientCreation creation = new ClientCreation(access);
        WorkerPool admin = broker.pool(Pool.ADMIN);
        new TopicHandlers(topics, deletions, nameServers::announced, creation.policy(CreateTopic.SPEC, "topics"))
                .enter(topicRequests(broker), admin);
        new GroupHandlers(groups, topics, deletions, offsets, clients, creation.policy(CreateGroup.SPEC, "groups"))
                .enter(groupRequests(broker), admin);

        RequestTable.Builder table = broker.requests(
                query(QueryConsumeQueue.SPEC).onTopic(QueryConsumeQueue::topic),
                query(GetBrokerHaStatus.SPEC),
                operator(CleanUp.TOPICS, Action.UPDATE).onAnyReplica(),
                operator(CleanUp.QUEUES, Action.UPDATE).onAnyReplica(),
                operator(CleanUp.LOG, Action.UPDATE).onAnyReplica(),
                operator(ConsumeMessageDirectly.SPEC, Action.SUB)
                        .onGroupAndNamedTopic(ConsumeMessageDirectly::consumerGroup, ConsumeMessageDirectly::topic)
                        .onRecord(request -> Resource.offsetIn(request.msgId()))
                        .onAnyReplica(),
                query(GetConsumerRunningInfo.SPEC).onGroup(GetConsumerRunningInfo::consumerGroup),
                query(CollectConsumerStatus.SPEC)
                        .onGroupAndNamedTopic(CollectConsumerStatus::group, CollectConsumerStatus::topic),
                query(GetBrokerRuntimeInfo.SPEC));
        new StoreHandlers(storage.store(), topics, clients, deletions, storage.store()::deleteExpired)
                .enter(table, admin);
        new RelayHandlers(
                        clients,
                        storage.store(),
                        topics,
                        groups,
                        context.config().get().identity())
                .enter(table, admin);
        RuntimeInfo runtime = new RuntimeInfo(statistics, storage.store(), admin, delayed::offsets, context.clock());
        new RuntimeHandlers(runtime, broker.collectedRuntimeInfo()).enter(table, storage.afterCatchUp(admin));
        new StatsHandlers(statistics).enter(broker.requests(query(ViewBrokerStatsData.SPEC)), admin);
        new MessageHandlers(storage.store(), () -> context.config().get().whole(BrokerKeys.MAX_MSGS_NUM_BATCH))
                .enter(messageRequests(broker), admin);
    }

    private static RequestTable.Builder messageRequests(Contributions broker) {
        return broker.requests(
                client(QueryMessage.SPEC, Action.SUB)
                        .or(Action.GET)
                        .onTopic(QueryMessage::topic)
                        .onAnyReplica(),
                query(ViewMessageById.SPEC)
                        .or(Action.SUB)
                        .on(request -> List.of())
                        .onRecord(ViewMessageById::offset));
    }

    private RequestTable.Builder topicRequests(Contributions broker) {
        BooleanSupplier automatic = () -> context.config().live().autoCreateTopicEnable();
        return broker.requests(
                operator(CreateTopic.SPEC, Action.CREATE)
                        .onTopic(request -> request.topic().name())
                        .openToClientsWhile(automatic),
                operator(CreateTopics.SPEC, Action.CREATE)
                        .on(request -> request.topics().stream()
                                .map(topic -> Resource.topic(topic.name()))
                                .toList())
                        .openToClientsWhile(automatic),
                operator(RecordDeclaration.SPEC, Action.CREATE)
                        .onTopic(RecordDeclaration::topic)
                        .openToClientsWhile(automatic),
                operator(DeleteTopicInBroker.SPEC, Action.DELETE).onTopic(DeleteTopicInBroker::topic),
                operator(DeleteTopics.SPEC, Action.DELETE)
                        .on(request ->
                                request.topics().stream().map(Resource::topic).toList()),
                client(GetAllTopicConfig.SPEC, Action.LIST)
                        .onAll(Resource.Kind.TOPIC)
                        .onAnyReplica(),
                client(GetSystemTopics.SPEC, Action.LIST)
                        .onAll(Resource.Kind.TOPIC)
                        .onAnyReplica(),
                query(GetTopicConfig.SPEC).onTopic(GetTopicConfig::topic));
    }

    private RequestTable.Builder groupRequests(Contributions broker) {
        BooleanSupplier automatic = () -> context.config().live().autoCreateSubscriptionGroup();
        return broker.requests(
                operator(CreateGroup.SPEC, Action.CREATE)
                        .onGroup(request -> request.group().name())
                        .openToClientsWhile(automatic),
                operator(CreateGroups.SPEC, Action.CREATE)
                        .on(request -> request.groups().stream()
                                .map(group -> Resource.group(group.name()))
                                .toList())
                        .openToClientsWhile(automatic),
                operator(DeleteGroup.SPEC, Action.DELETE).onGroup(DeleteGroup::groupName),
                operator(DeleteGroups.SPEC, Action.DELETE)
                        .on(request ->
                                request.groups().stream().map(Resource::group).toList()),
                // Without a new value it is a query.
                operator(GroupForbidden.SPEC, Action.UPDATE)
                        .on(GroupForbidden::group, GroupForbidden::topic)
                        .onAnyReplica(),
                client(GetAllGroupConfig.SPEC, Action.LIST)
                        .onAll(Resource.Kind.GROUP)
                        .onAnyReplica(),
                // A consumer asks in which way its group must consume.
                query(GetGroupConfig.SPEC).or(Action.SUB).onGroup(GetGroupConfig::group),
                query(QueryTopicConsumeByWho.SPEC).onTopic(QueryTopicConsumeByWho::topic));
    }
}
