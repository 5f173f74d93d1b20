package io.pharos.broker.admin.handler;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;
import static io.pharos.broker.core.request.RequestDescriptor.server;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.consume.pull.Pulling;
import io.pharos.broker.consume.retry.ResentLetters;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.ConfirmedCommits;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.LagFacts;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.OffsetsFeature;
import io.pharos.broker.state.offset.QueueLookup;
import io.pharos.broker.state.offset.Reports;
import io.pharos.broker.state.offset.Resetter;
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
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The requests about consumer offsets, the ends of queues and lag. */
public final class ProgressFeature implements Feature {
    private final BrokerConfig config;
    private final Offsets offsets;
    private final Groups groups;
    private final QueueLookup queues;
    private final ClientsFeature clients;
    private final ResetNotices notices;
    private final OffsetsFeature offsetsFeature;
    private final Clock clock;
    private final ExtensionPoint<LagFacts.Pops> pops = new ExtensionPoint<>(LagFacts.Pops.class);
    private final ExtensionPoint<LagFacts.Shares> shares = new ExtensionPoint<>(LagFacts.Shares.class);
    private final ExtensionPoint<GroupList.Stalls> stalls = new ExtensionPoint<>(GroupList.Stalls.class);
    private final Reports reports;
    private final Scheduler timer;
    private final Executor background;
    private final LogLimiter logLimiter;

    public ProgressFeature(
            FeatureContext context,
            OffsetsFeature offsets,
            ClientsFeature clients,
            Pulling pulling,
            Statistics statistics,
            Groups groups,
            ResentLetters letters) {
        clock = context.clock();
        offsetsFeature = offsets;
        this.groups = groups;
        config = context.config().get();
        timer = context.timer();
        background = context.backgroundExecutor();
        logLimiter = context.logLimiter();
        this.offsets = offsets.table();
        queues = offsets.queues();
        this.clients = clients;
        notices = new ResetNotices(
                pulling,
                clients.registry(),
                this.offsets,
                timer,
                config.identity().name());
        reports = new Reports(
                this.offsets,
                queues,
                clients.names(),
                statistics,
                config.identity(),
                clock,
                new BrokerLagFacts(clients.registry(), groups, letters, pops, shares));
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
        Resetter resetter = new Resetter(offsets, queues, notices);
        new GroupProgressHandlers(offsets, resetter, reports, clients.names(), config.identity()).enter(table, admin);
        showLag(broker);
    }

    private void showLag(Contributions broker) {
        broker.extensionPoint(pops);
        broker.extensionPoint(shares);
        broker.extensionPoint(stalls);
        broker.metrics(metrics -> offsetsFeature.showLag(metrics, lag(), clock));
        broker.requests(
                        query(GetGroupLag.SPEC).onGroupAndNamedTopic(GetGroupLag::group, GetGroupLag::topic),
                        query(ListGroupLags.SPEC))
                .on(broker.pool(Pool.ADMIN), ListGroupLags.SPEC, Handler.answering((request, exchange) -> allLags()))
                .on(
                        broker.pool(Pool.ADMIN),
                        GetGroupLag.SPEC,
                        Handler.answering((request, exchange) -> lagOf(request)));
    }

    private Reply lagOf(GetGroupLag request) {
        String topic = request.topic();
        Set<String> topics = topic == null ? lag().topicsOf(request.group()) : Set.of(topic);
        boolean hasPopConsumers = pops.orElse(LagFacts.Pops.NONE).hasConsumers(request.group());
        List<GetGroupLag.Queue> all = topics.stream()
                .flatMap(name -> lag().of(request.group(), name).stream())
                .toList();
        return Reply.ok(
                GetGroupLag.header(
                        hasPopConsumers,
                        pops.orElse(LagFacts.Pops.NONE).lastHttpPopMillis(request.group()),
                        offsetsFeature.ages(clock).oldestMillis(all),
                        topic != null && pops.orElse(LagFacts.Pops.NONE).poppedLast(request.group(), topic)),
                GetGroupLag.encode(all));
    }

    private Reply allLags() {
        GroupList list =
                new GroupList(groups, clients, lag(), offsetsFeature.ages(clock), stalls.orElse(group -> false));
        return Reply.ok(ListGroupLags.encode(list.all()));
    }

    public GroupLag lag() {
        return reports.lag();
    }

    /** Makes running consumers follow a reset. */
    public Resetter.Listener resets() {
        return notices;
    }

    ResetNotices notices() {
        return notices;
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
