package io.pharos.console.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.console.auth.ClusterUsers;
import io.pharos.console.history.RateHistory;
import io.pharos.console.history.Sampler;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Router;
import io.pharos.protocol.auth.Credential;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;

/** All API routes that use the cluster. Only drains and the samples for charts run in the background. */
public final class ClusterApi implements AutoCloseable {
    private static final int MAX_USERS = 200;
    private static final Duration USER_IDLE = Duration.ofMinutes(15);

    private final AdminConfig config;

    /** For views, which leave out a frozen server quickly. */
    private final AdminClient reader;

    /** For changes, which wait for the whole request timeout. */
    private final AdminClient writer;

    private final Drains drains;
    private final RateHistory history;
    private final Sampler sampler;
    private final EventLoop sampling = new EventLoop("console-history");

    /** The reads with the console's own credential. */
    private final ClusterReads shared;

    /** A search holds up to 24 Mi characters of bodies, and {@code standalone} shares its heap with the broker. */
    private final Semaphore searches = new Semaphore(1, true);

    /** Each user of the cluster has its own cached reads. */
    private final Cache<String, UserRoutes> byUser;

    private record UserRoutes(Credential credential, ApiRoutes routes) {}

    public ClusterApi(AdminConfig config, Duration probeTimeout, Clock clock) {
        this.config = config;
        reader = new AdminClient(config, clock, probeTimeout);
        writer = new AdminClient(config, clock);
        writer.refuseUnsupportedServers();
        drains = new Drains(writer);
        history = new RateHistory(clock);
        sampler = new Sampler(reader, history);
        shared = new ClusterReads(reader);
        byUser = Caffeine.newBuilder()
                .ticker(clock::monotonicNanos)
                .expireAfterAccess(USER_IDLE)
                .maximumSize(MAX_USERS)
                .build();
    }

    public ClusterUsers users() {
        return new ClusterUsers(reader);
    }

    public void register(Router router) {
        router.serve(routes(reader, writer, config, shared), this::routesOf);
        sampler.start(sampling);
    }

    /** Takes a sample for the charts now, in addition to the periodic ones. */
    public void sample() {
        sampler.sample();
    }

    private ApiRoutes routesOf(Credential user) {
        UserRoutes known = byUser.getIfPresent(user.accessKey());
        if (known != null && known.credential.matches(user)) {
            return known.routes;
        }
        AdminClient view = reader.viewOf(user);
        ApiRoutes routes = routes(view, writer.actingAs(user), config.signedBy(user), new ClusterReads(view));
        // A drain runs with the console's credential, and begins at the name servers, which may trust its address.
        routes.forbid(
                "/api/brokers/{broker}/drain",
                "a user of the cluster cannot drain in the console; log in as one of the console's operators, or run 'pharos drain'");
        byUser.put(user.accessKey(), new UserRoutes(user, routes));
        return routes;
    }

    private ApiRoutes routes(AdminClient reader, AdminClient writer, AdminConfig config, ClusterReads snapshots) {
        ApiRoutes routes = new ApiRoutes();
        routes.afterChange(() -> {
            snapshots.invalidate();
            shared.invalidate();
        });
        routes.reportMissing(snapshots.deadGroups::get);
        new OverviewApi(snapshots, new TeamFindings(shared, history), reader.clock()).register(routes);
        new HistoryApi(reader, snapshots, history).register(routes);
        new TopicApi(reader, writer, snapshots).register(routes);
        new RepairApi(writer).register(routes);
        new GroupApi(reader, writer, snapshots, () -> factsFor(snapshots)).register(routes);
        new MessageApi(reader, writer, config, new SearchQueue(searches)).register(routes);
        new BrokerApi(reader, writer, drains).register(routes);
        new UserApi(reader, writer).register(routes);
        new QuotaApi(reader, writer).register(routes);
        new StorageApi(reader).register(routes);
        new ClientsApi(reader).register(routes);
        new LiteApi(reader).register(routes);
        new TimerApi(reader, writer).register(routes);
        new ReplicationApi(reader, snapshots).register(routes);
        return routes;
    }

    /** Only a right on the cluster shows coming losses, so they are read with the console's credential. */
    private GroupFacts factsFor(ClusterReads user) {
        return new GroupFacts(user.inventory.get(), history.isDenied() ? Map.of() : shared.risks.get());
    }

    @Override
    public void close() {
        drains.close();
        reader.close();
        writer.close();
        // A running sample has ended with its client.
        sampling.close();
    }
}
