package io.pharos.broker.admin.catalog;

import io.pharos.base.Scheduler;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.retention.policy.PendingChanges;
import io.pharos.broker.state.registration.StoreIdentity;
import io.pharos.protocol.internal.catalog.FetchCatalog;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.catalog.RepeatRemovals;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.remoting.Handler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** Keeps a broker group in step with the cluster-wide changes of users, settings, quotas, consumer groups and topics. */
public final class CatalogFeature implements Feature, MasterService {
    /** Operators choose the names, so the series that carry them need a bound. */
    private static final int MAX_SERIES = 10;

    private final Scheduler timer;
    private final StoreIdentity store;
    private final CatalogService catalog;

    /** {@code worker} has one thread, which may block. */
    public CatalogFeature(CatalogSources sources, Executor worker) {
        timer = sources.context().timer();
        store = sources.nameServers().store();
        catalog = new CatalogService(sources, worker);
    }

    @Override
    public void contribute(Contributions broker) {
        Executor lookups = broker.pool(Pool.LOOKUPS);
        broker.state(catalog.component());
        broker.wayBack(catalog.component()
                .wayBack()
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "changes that the group has missed: ", catalog.problems(), "; see 'pharos doctor'")));
        broker.wayBack(WayBack.resumes(
                "The store's identity (`store-id`, `store-runs`, `last-cluster`, `served-names`, `apache-until`), and the name servers' roster and notes (`PHAROS_STAMPS`)",
                "They are ignored, so nothing refuses a copy of the store."));
        broker.requests(
                        RequestDescriptor.replica(FetchCatalog.SPEC, Action.GET).withoutRateLimit(),
                        RequestDescriptor.operator(RepeatRemovals.SPEC, Action.DELETE)
                                .on(request -> List.of(Resource.topic(Resource.ALL), Resource.group(Resource.ALL))),
                        RequestDescriptor.operator(ResolveConflict.SPEC, Action.DELETE)
                                .on(request -> List.of(
                                        request.isGroup()
                                                ? Resource.group(request.name())
                                                : Resource.topic(request.name()))),
                        RequestDescriptor.client(GetCatalogStatus.SPEC, Action.LIST)
                                .onAnyReplica()
                                .on(request ->
                                        request.withExclusions() ? List.of(Resource.topic(Resource.ALL)) : List.of()))
                .on(lookups, FetchCatalog.SPEC, Handler.answering((request, exchange) -> catalog.fetch(request)))
                .on(lookups, RepeatRemovals.SPEC, Handler.answering((request, exchange) -> catalog.repeatRemovals()))
                .on(lookups, ResolveConflict.SPEC, Handler.answering(catalog::resolve))
                .on(lookups, GetCatalogStatus.SPEC, (request, exchange) -> catalog.status(request, lookups));
        broker.stage(Stage.CATALOG, catalog::step);
        broker.extend(PendingChanges.class, catalog::topicsToKeep);
        broker.masterService(this);
        broker.job(catalog.job());
        broker.runtimeInfo(this::runtimeInfo);
        broker.metrics(metrics -> {
            metrics.gauge("pharos_catalog_entries", "Subjects with a recorded cluster-wide change.", catalog::entries);
            metrics.gauge(
                    "pharos_catalog_behind",
                    "Cluster-wide changes that this broker cannot apply or fetch.",
                    () -> catalog.problems().size());
            metrics.gauges(
                    "pharos_catalog_conflicts",
                    "1 for each missed change that waits for an operator's decision.",
                    List.of("change"),
                    all -> catalog.conflicts().stream()
                            .map(GetCatalogStatus.Conflict::change)
                            .distinct()
                            .limit(MAX_SERIES)
                            .forEach(change -> all.call(1, change)));
        });
        store.listen(catalog);
        broker.onConfigure(next -> catalog.configured());
        broker.onRecover(catalog::recover);
        broker.onStart(catalog::start);
        broker.onStart(() -> timer.every(CatalogService.PERIOD, catalog::tick));
        broker.onStop(StopStage.LEAVE, report -> catalog.stop());
        broker.onStop(StopStage.FINISH, report -> catalog.close());
    }

    private Map<String, String> runtimeInfo() {
        List<String> problems = catalog.problems();
        Map<String, String> info = new HashMap<>();
        if (!problems.isEmpty()) {
            info.put(
                    GetCatalogStatus.BEHIND_KEY,
                    problems.get(0) + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : ""));
        }
        int conflicts = catalog.conflicts().size();
        if (conflicts > 0) {
            info.put(GetCatalogStatus.CONFLICTS_KEY, Integer.toString(conflicts));
        }
        return info;
    }

    @Override
    public void start() {
        catalog.promoted();
    }

    @Override
    public void stop() {
        // The handlers and the log refuse the changes of a round that is under way.
    }
}
