package io.pharos.broker.client.session;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.QuerySubscriptionByConsumer;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.remoting.Connection;
import io.pharos.remoting.RequestTable;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The requests by which clients join and leave groups, and lock queues.
 *
 * @param subscribed called after each heartbeat, as {@link ClientHandlers} describes
 */
public record MembershipFeature(
        FeatureContext context,
        ClientsFeature clients,
        Topics topics,
        Groups groups,
        NameServers nameServers,
        Predicate<Connection> subscribed,
        SqlFilters filters)
        implements Feature {
    @Override
    public void contribute(Contributions broker) {
        RequestTable.Builder table = broker.requests(
                client(HeartBeat.SPEC, Action.SUB)
                        .on(MembershipFeature::subscriptions)
                        .onAnyReplica(),
                client(UnregisterClient.SPEC, Action.SUB)
                        .on(request -> Stream.ofNullable(request.consumerGroup())
                                .map(Resource::group)
                                .toList())
                        .onAnyReplica(),
                client(CheckClientConfig.SPEC, Action.SUB)
                        .onGroupAndNamedTopic(
                                CheckClientConfig::group,
                                request -> request.subscription() == null
                                        ? null
                                        : request.subscription().topic())
                        .onAnyReplica(),
                client(GetConsumerListByGroup.SPEC, Action.SUB)
                        .or(Action.GET)
                        .onGroup(GetConsumerListByGroup::consumerGroup)
                        .onAnyReplica(),
                client(LockQueues.LOCK, Action.SUB)
                        .on(MembershipFeature::queues)
                        .relayed(),
                client(LockQueues.UNLOCK, Action.SUB)
                        .on(MembershipFeature::queues)
                        .relayed(),
                query(GetConsumerConnectionList.SPEC).onGroup(GetConsumerConnectionList::consumerGroup),
                query(GetProducerConnectionList.SPEC),
                query(GetAllProducerInfo.SPEC),
                query(QuerySubscriptionByConsumer.SPEC)
                        .onGroupAndNamedTopic(QuerySubscriptionByConsumer::group, QuerySubscriptionByConsumer::topic));
        GroupAdmission admission = new GroupAdmission(
                groups, topics, broker.pool(Pool.CREATING), nameServers::announced, clients::isLogWritable);
        new ClientHandlers(clients.registry(), clients.locks(), admission, clients.stuck(), subscribed)
                .enter(table, broker.pool(Pool.ADMIN), filters, context.clock());
        table.intercept(LockQueues.LOCK.code(), clients.lockOwners())
                .intercept(LockQueues.UNLOCK.code(), clients.lockOwners());
    }

    private static List<Resource> subscriptions(HeartBeat request) {
        return HeartBeatBody.decode(request.body().duplicate(), skipped -> {}).consumerGroups().values().stream()
                .flatMap(member -> Stream.concat(
                        Stream.of(Resource.group(member.group())),
                        member.subscriptions().keySet().stream().map(Resource::topic)))
                .distinct()
                .toList();
    }

    private static List<Resource> queues(LockQueues request) {
        return Stream.concat(
                        Stream.of(Resource.group(request.group())),
                        request.queues().stream().map(queue -> Resource.topic(queue.topic())))
                .distinct()
                .toList();
    }
}
