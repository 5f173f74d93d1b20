package io.pharos.console.api;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.MirrorSummary;
import io.pharos.admin.internal.restart.RestartStatus;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.console.http.ApiRoutes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replicated groups, their controllers, and the latest rolling restart. */
final class ReplicationApi {
    private final AdminClient client;
    private final Snapshot<View> view;

    /** {@code restart} is null if there was none, or if too few name servers respond. */
    record View(
            List<BrokerGroup> groups,
            List<ControllerAdmin.Voter> controllers,
            @Nullable RestartStatus restart,
            List<MirrorSummary> mirrors) {}

    ReplicationApi(AdminClient client, ClusterReads snapshots) {
        this.client = client;
        view = new Snapshot<>(client.clock(), ClusterReads.MAX_AGE, () -> read(snapshots.cluster.get()));
    }

    void register(ApiRoutes routes) {
        routes.read("/api/replication", input -> view.get());
    }

    private View read(ClusterSnapshot cluster) {
        RestartStatus restart =
                cluster.roster().views().size() > client.nameServers().size() / 2
                        ? RestartStatus.read(client).orElse(null)
                        : null;
        return new View(
                cluster.replicated(),
                cluster.controllers(),
                restart,
                MirrorSearch.among(cluster).stream().map(MirrorSummary::of).toList());
    }
}
