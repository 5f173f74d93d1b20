package io.pharos.broker.handler.internal.feature;

import static io.pharos.broker.request.internal.RequestDescriptor.client;
import static io.pharos.broker.request.internal.RequestDescriptor.operator;
import static io.pharos.broker.request.internal.RequestDescriptor.query;
import static io.pharos.broker.request.internal.RequestDescriptor.server;

import io.pharos.base.Scheduler;
import io.pharos.broker.client.internal.feature.ClientsFeature;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.internal.ReplicationKeys;
import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.broker.feature.internal.FeatureContext;
import io.pharos.broker.feature.internal.Pool;
import io.pharos.broker.handler.GroupProgressHandlers;
import io.pharos.broker.handler.OffsetHandlers;
import io.pharos.broker.handler.QueueHandlers;
import io.pharos.broker.offset.Offsets;
import io.pharos.broker.offset.Queues;
import io.pharos.broker.offset.Reports;
import io.pharos.broker.offset.Resetter;
import io.pharos.broker.offset.internal.ConfirmedCommits;
import io.pharos.broker.offset.internal.feature.OffsetsFeature;
import io.pharos.broker.pull.Pulling;
import io.pharos.broker.request.internal.Action;
import io.pharos.broker.request.internal.Resource;
import io.pharos.broker.stats.Statistics;
import io.pharos.protocol.broker.CloneGroupOffset;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetBrokerConsumeStats;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GetEarliestMsgStoretime;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.QueryConsumeTimeSpan;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.QueryCorrectionOffset;
import io.pharos.protocol.broker.QueryTopicsByConsumer;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The requests about consumer offsets, the ends of queues and lag. */
public final class ProgressFeature implements Feature {
    /**
     * By then, Apache RocketMQ's 4.9 consumers have released a queue whose offset was reset. They would take it again only
     * at their next rebalance, up to 20 s later. Source: {@code DefaultMQPushConsumerImpl}.
     */
    private static final Duration RELEASED_AFTER = Duration.ofMillis(10_500);

    private final BrokerConfig config;
    private final Offsets offsets;
    private final Queues queues;
    private final ClientsFeature clients;
    private final Pulling pulling;
    private final Reports reports;
    private final Scheduler timer;
    private final Executor background;
    private final LogLimiter logLimiter;

    public ProgressFeature(
            FeatureContext context,
            OffsetsFeature offsets,
            ClientsFeature clients,
            Pulling pulling,
            Statistics statistics) {
        config = context.config().get();
        timer = context.timer();
        background = context.backgroundExecutor();
        logLimiter = context.logLimiter();
        this.offsets = offsets.table();
        queues = offsets.queues();
        this.clients = clients;
        this.pulling = pulling;
        reports = new Reports(this.offsets, queues, clients.names(), statistics, config.identity(), context.clock());
    }

    @Override
    public void contribute(Contributions broker) {
        Executor lookups = broker.pool(Pool.LOOKUPS);
        Executor admin = broker.pool(Pool.ADMIN);
        RequestTable.Builder table = broker.requests(
                client(QueryConsumerOffset.SPEC, Action.SUB)
                        .or(Action.GET)
                        .on(QueryConsumerOffset::consumerGroup, QueryConsumerOffset::topic)
                        .onAnyReplica()
                        .withoutRateLimit(),
                client(UpdateConsumerOffset.SPEC, Action.SUB)
                        .or(Action.UPDATE)
                        .on(UpdateConsumerOffset::consumerGroup, UpdateConsumerOffset::topic)
                        .onAnyReplica(),
                server(GetAllConsumerOffset.SPEC, Action.GET));
        new OffsetHandlers(offsets, queues, clients.names(), logLimiter, timer, clients.registry())
                .enter(table, lookups, admin);
        if (config.get(ReplicationKeys.CONTROLLER_MODE)) {
            table.intercept(
                    UpdateConsumerOffset.SPEC.code(), new ConfirmedCommits(offsets.replicated(), background, timer));
        }

        broker.requests(
                query(GetMaxOffset.SPEC).or(Action.SUB, Action.PUB).onTopic(GetMaxOffset::topic),
                query(GetMinOffset.SPEC).or(Action.SUB, Action.PUB).onTopic(GetMinOffset::topic),
                query(SearchOffsetByTimestamp.SPEC).or(Action.SUB, Action.PUB).onTopic(SearchOffsetByTimestamp::topic),
                query(GetEarliestMsgStoretime.SPEC).or(Action.SUB, Action.PUB).onTopic(GetEarliestMsgStoretime::topic),
                query(GetTopicStatsInfo.SPEC).onTopic(GetTopicStatsInfo::topic));
        new QueueHandlers(queues, clients.names(), reports).enter(table, lookups, admin);
        OffsetLookups.record(table, offsets.positions());

        broker.requests(
                query(GetConsumeStats.SPEC).on(ProgressFeature::resources),
                query(GetBrokerConsumeStats.SPEC),
                query(QueryConsumeTimeSpan.SPEC).on(QueryConsumeTimeSpan::group, QueryConsumeTimeSpan::topic),
                query(QueryCorrectionOffset.SPEC).on(QueryCorrectionOffset::compareGroup, QueryCorrectionOffset::topic),
                query(QueryTopicsByConsumer.SPEC).onGroup(QueryTopicsByConsumer::group),
                operator(InvokeBrokerToResetOffset.SPEC, Action.UPDATE)
                        .on(InvokeBrokerToResetOffset::group, InvokeBrokerToResetOffset::topic),
                operator(CloneGroupOffset.SPEC, Action.UPDATE)
                        .on(request -> List.of(
                                Resource.group(request.srcGroup()),
                                Resource.group(request.destGroup()),
                                Resource.topic(request.topic()))));
        Resetter resetter = new Resetter(offsets, queues, (group, topic, queueIds) -> {
            pulling.reset(group, topic, queueIds);
            Scheduler.Cancellation unused =
                    timer.schedule(RELEASED_AFTER, () -> clients.registry().rouse(group));
        });
        new GroupProgressHandlers(offsets, resetter, reports, clients.names(), config.identity()).enter(table, admin);
    }

    private static List<Resource> resources(GetConsumeStats request) {
        Stream<String> topics = Stream.concat(
                Stream.ofNullable(request.topic()),
                Stream.ofNullable(request.topicList()).flatMap(list -> Stream.of(list.split(";", -1))));
        return Stream.concat(
                        Stream.of(Resource.group(request.consumerGroup())),
                        topics.filter(topic -> !topic.isBlank()).map(Resource::topic))
                .toList();
    }
}
