package io.pharos.console.internal.api;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.console.internal.http.Routes;
import java.time.Duration;

/** All API routes that use the cluster. Nothing runs in the background except drains, so an idle console costs nothing. */
public final class ClusterApi implements AutoCloseable {
    private final AdminConfig config;

    /** For views, which leave out a frozen server quickly. */
    private final AdminClient reader;

    /** For changes, which wait for the whole request timeout. */
    private final AdminClient writer;

    private final Drains drains;

    public ClusterApi(AdminConfig config, Duration probeTimeout, Clock clock) {
        this.config = config;
        reader = new AdminClient(config, clock, probeTimeout);
        writer = new AdminClient(config, clock);
        drains = new Drains(writer);
    }

    public void register(Routes routes) {
        Snapshots snapshots = new Snapshots(reader);
        routes.afterChange(snapshots::invalidate);
        routes.reportMissing(snapshots.deadGroups::get);
        new OverviewApi(snapshots, reader.clock()).register(routes);
        new TopicApi(reader, writer, snapshots).register(routes);
        new RepairApi(writer).register(routes);
        new GroupApi(reader, writer, snapshots).register(routes);
        new MessageApi(reader, writer, config).register(routes);
        new BrokerApi(reader, writer, drains).register(routes);
        new UserApi(reader, writer).register(routes);
        new QuotaApi(reader, writer).register(routes);
        new StorageApi(reader).register(routes);
        new LiteApi(reader).register(routes);
        new ReplicationApi(reader, snapshots).register(routes);
    }

    @Override
    public void close() {
        drains.close();
        reader.close();
        writer.close();
    }
}
