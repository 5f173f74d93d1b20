package io.pharos.nameserver.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.nameserver.access.BrokerNameOwners;
import io.pharos.nameserver.config.LiveSettings;
import io.pharos.nameserver.fence.Fencing;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.peer.PeerNameServers;
import io.pharos.nameserver.roster.RosterService;
import io.pharos.nameserver.route.ExplanationSources;
import io.pharos.nameserver.route.Routes;
import io.pharos.nameserver.route.UnitFilter;
import io.pharos.nameserver.watch.RouteWatch;
import io.pharos.protocol.extension.ExplainRoute;
import io.pharos.protocol.extension.GetDecisions;
import io.pharos.protocol.extension.GetDivergence;
import io.pharos.protocol.extension.LiftFence;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.extension.UnwatchRoutes;
import io.pharos.protocol.extension.WatchRoutes;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.order.PublishSlots;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.BrokerHeartbeat;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.protocol.namesrv.GetAllTopicList;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetBrokerMemberGroup;
import io.pharos.protocol.namesrv.GetHasUnitSubTopicList;
import io.pharos.protocol.namesrv.GetHasUnitSubUnunitTopicList;
import io.pharos.protocol.namesrv.GetKvConfig;
import io.pharos.protocol.namesrv.GetKvListByNamespace;
import io.pharos.protocol.namesrv.GetNamesrvConfig;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.GetSystemTopicList;
import io.pharos.protocol.namesrv.GetTopicsByCluster;
import io.pharos.protocol.namesrv.GetUnitTopicList;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.namesrv.QueryDataVersion;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.RegisterTopic;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.namesrv.UpdateNamesrvConfig;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.remoting.Gate;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.peer.OperatorCheck;
import io.pharos.server.peer.OperatorCheck.Target;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Maps each name server request to its handler and executor. */
public final class NameServerRequestTable {
    private NameServerRequestTable() {}

    /**
     * The components that the handlers use.
     *
     * @param watch notifies clients of route changes
     * @param fencing stops and allows writes to the routes
     * @param peers the peer name servers
     * @param explaining additional data for route explanations
     * @param owners the owners of broker names
     */
    public record Subjects(
            Routes routes,
            KvStore kv,
            ConfigStore<LiveSettings> config,
            RouteWatch watch,
            Fencing fencing,
            PeerNameServers peers,
            ExplanationSources explaining,
            BrokerNameOwners owners) {}

    /**
     * The bounded executors for blocking or slow handlers.
     *
     * @param decoding returns the executor that decodes a connection's registrations sequentially
     * @param admin one thread for disk I/O and slow requests
     * @param watching one thread; for watch lists
     */
    public record Pools(LongFunction<Executor> decoding, Executor admin, Executor watching) {}

    /**
     * Builds the table.
     *
     * @param registrations receives the outcome of each registration
     * @param gates returns the access check that runs before a request's handler, or null if there is none
     * @param logLimiter rate-limits the log lines for changes that cannot be stored
     */
    public static RequestTable of(
            Subjects subjects,
            Pools pools,
            RegistrationObserver registrations,
            Function<RequestSpec<?>, @Nullable Gate> gates,
            LogLimiter logLimiter,
            HandlerParts internals) {
        SelfReport health = internals.health();
        RosterService membership = internals.membership();
        Routes routes = subjects.routes();
        KvStore kv = subjects.kv();
        ConfigStore<LiveSettings> config = subjects.config();
        Executor admin = pools.admin();
        QueryHandlers query = new QueryHandlers(routes, config, internals.aliases());
        BrokerHandlers broker = new BrokerHandlers(routes, subjects.owners(), internals.slots());
        KvHandlers store = new KvHandlers(kv, logLimiter);
        ConfigHandlers settings = new ConfigHandlers(config);
        FenceHandlers fences = new FenceHandlers(subjects.fencing(), health);
        PeerHandlers peers = new PeerHandlers(subjects.peers());
        ExplainHandler explain = new ExplainHandler(routes, subjects.explaining());
        WatchHandlers watches = new WatchHandlers(subjects.watch(), health.lacksQuorum(), internals.aliases());
        return new Changes(internals.operators(), admin, new NoteTargets(kv, membership))
                .of(broker, fences, store, settings, membership)
                .onEventLoop(GetRouteInfo.SPEC, answering(query::route))
                .onEventLoop(
                        RegisterBroker.SPEC,
                        new RegisterBrokerHandler(subjects, pools.decoding(), registrations, internals))
                .onEventLoop(BrokerHeartbeat.SPEC, answering(broker::heartbeat))
                .onEventLoop(QueryDataVersion.SPEC, answering(broker::dataVersion))
                .onEventLoop(UnregisterBroker.SPEC, broker::unregister)
                .onEventLoop(GetBrokerMemberGroup.SPEC, answering((request, on) -> query.memberGroup(request)))
                .onEventLoop(GetKvConfig.SPEC, answering((request, on) -> store.get(request)))
                .on(admin, RegisterTopic.SPEC, broker::registerTopic)
                .on(admin, PublishSlots.SPEC, answering(broker::publishSlots))
                .on(admin, GetBrokerClusterInfo.SPEC, answering((request, on) -> query.clusterInfo(on)))
                .on(admin, GetAllTopicList.SPEC, answering((request, on) -> query.allTopics()))
                .on(admin, GetTopicsByCluster.SPEC, answering((request, on) -> query.topicsOf(request.cluster())))
                .on(admin, GetSystemTopicList.SPEC, answering((request, on) -> query.systemTopics(on)))
                .on(admin, GetUnitTopicList.SPEC, answering((request, on) -> query.unitTopics(UnitFilter.UNIT)))
                .on(
                        admin,
                        GetHasUnitSubTopicList.SPEC,
                        answering((request, on) -> query.unitTopics(UnitFilter.SUBSCRIBED)))
                .on(
                        admin,
                        GetHasUnitSubUnunitTopicList.SPEC,
                        answering((request, on) -> query.unitTopics(UnitFilter.SUBSCRIBED_NOT_UNIT)))
                .on(admin, GetBrokerRoster.SPEC, answering((request, on) -> membership.list()))
                .on(admin, ListFences.SPEC, answering((request, on) -> fences.list()))
                .on(admin, GetDecisions.SPEC, peers::decisions)
                .on(admin, GetDivergence.SPEC, answering((request, on) -> peers.divergence()))
                .on(admin, ExplainRoute.SPEC, answering((request, on) -> explain.explain(request)))
                .on(admin, GetKvListByNamespace.SPEC, answering((request, on) -> store.list(request)))
                .on(admin, GetNamesrvConfig.SPEC, answering((request, on) -> settings.show()))
                .on(pools.watching(), WatchRoutes.SPEC, answering(watches::watch))
                .on(pools.watching(), UnwatchRoutes.SPEC, answering(watches::unwatch))
                .mayWait(RegisterBroker.SPEC)
                .mayWait(UnregisterBroker.SPEC)
                .mayWait(DeleteTopic.SPEC)
                .behind(gates)
                .build();
    }

    /** Adds the requests of the operator plane, each with a check of the sender's permission. */
    private record Changes(OperatorCheck check, Executor admin, NoteTargets notes) {
        RequestTable.Builder of(
                BrokerHandlers broker,
                FenceHandlers fences,
                KvHandlers store,
                ConfigHandlers settings,
                RosterService membership) {
            RequestTable.Builder table = RequestTable.builder()
                    .onEventLoop(
                            DeleteTopic.SPEC,
                            check.before(
                                    admin,
                                    request -> new Target(request.clusterName(), null, request.topic()),
                                    (request, exchange) -> broker.deleteTopic(request, exchange, admin)));
            add(table, WipeWritePermission.SPEC, WipeWritePermission::brokerName, fences::stopWrites);
            add(table, AddWritePermission.SPEC, AddWritePermission::brokerName, fences::allowWrites);
            add(table, SetFence.SPEC, SetFence::brokerName, fences::set);
            add(table, LiftFence.SPEC, LiftFence::brokerName, fences::lift);
            add(table, ChangeBrokerRoster.SPEC, ChangeBrokerRoster::brokerName, answering(membership::change));
            table.on(admin, PutKvConfig.SPEC, notes.checked(check, admin, store));
            table.on(
                    admin,
                    DeleteKvConfig.SPEC,
                    check.before(
                            admin,
                            request -> notes.targetOfUnfinished(request.namespace(), request.key()),
                            answering(store::delete)));
            add(table, UpdateNamesrvConfig.SPEC, request -> null, answering(settings::update));
            return table;
        }

        private <Q extends Request> void add(
                RequestTable.Builder table,
                RequestSpec<Q> spec,
                Function<Q, @Nullable String> broker,
                Handler<Q> handler) {
            table.on(admin, spec, check.before(admin, request -> Target.ofBroker(broker.apply(request)), handler));
        }
    }
}
