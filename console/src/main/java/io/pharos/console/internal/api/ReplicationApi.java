package io.pharos.console.internal.api;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Discovery;
import io.pharos.admin.internal.cluster.ReplicaGroups;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.MirrorSummary;
import io.pharos.admin.internal.restart.RestartStatus;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.console.internal.http.Routes;
import io.pharos.protocol.route.ClusterInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Replicated groups, their controllers, and the latest rolling restart. */
final class ReplicationApi {
    private final AdminClient client;
    private final Snapshot<View> view;

    /** {@code restart} is null if there was none, or if too few name servers respond. */
    record View(
            List<ReplicaGroups.Group> groups,
            List<ControllerAdmin.Voter> controllers,
            @Nullable RestartStatus restart,
            List<MirrorSummary> mirrors) {}

    ReplicationApi(AdminClient client) {
        this.client = client;
        view = new Snapshot<>(client.clock(), Snapshots.MAX_AGE, this::read);
    }

    void register(Routes routes) {
        routes.read("/api/replication", input -> view.get());
    }

    private View read() {
        Map<String, ClusterInfo> views = new Discovery(client).views().value();
        ReplicaGroups replication = ReplicaGroups.read(Roster.read(client, views), views.values(), Set.of());
        RestartStatus restart = views.size() > client.nameServers().size() / 2
                ? RestartStatus.read(client).orElse(null)
                : null;
        return new View(
                replication.groups(),
                replication.controllers(),
                restart,
                MirrorSearch.among(client, replication).stream()
                        .map(MirrorSummary::of)
                        .toList());
    }
}
