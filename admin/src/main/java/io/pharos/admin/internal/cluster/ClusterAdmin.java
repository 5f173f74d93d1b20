package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.route.ClusterInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Describes the servers of a cluster. */
public final class ClusterAdmin {
    private final AdminClient client;

    public ClusterAdmin(AdminClient client) {
        this.client = client;
    }

    /** All servers, including those that did not respond. */
    public record Overview(List<NameServerStatus> nameServers, List<BrokerStatus> brokers, ReplicaGroups replication) {}

    /** A name server and the number of its brokers, which is null if it did not respond. Only Pharos has a build. */
    public record NameServerStatus(
            String address,
            @Nullable Integer brokers,
            @Nullable Build build) {
        public NameServerStatus(String address, @Nullable Integer brokers) {
            this(address, brokers, null);
        }
    }

    /** A broker. Its {@code stats} are null if it did not respond. */
    public record BrokerStatus(
            String cluster,
            String name,
            @Nullable String address,
            List<String> slaves,
            boolean fenced,
            @Nullable BrokerStats stats) {}

    /** What a broker reports about itself. A null value is unknown. {@code featureLevel} is the one that its group uses. */
    public record BrokerStats(
            String version,
            String permission,
            long uptimeSeconds,
            @Nullable Long inPerSecond,
            @Nullable Long outPerSecond,
            @Nullable Integer diskPercent,
            @Nullable Build build,
            @Nullable Integer featureLevel) {}

    public Partial<Overview> overview() {
        Discovery discovery = new Discovery(client);
        Partial<Map<String, ClusterInfo>> views = discovery.views();
        List<BrokerClient> brokers = discovery.brokersOf(views).value();
        Partial<Map<BrokerClient, BrokerStats>> stats = client.gather(brokers, ClusterAdmin::stats);
        Partial<List<FenceAdmin.Fence>> fences =
                new FenceAdmin(client).list(views.value().keySet());
        Map<String, Optional<Build>> builds =
                client.gather(views.value().keySet(), this::buildOf).value();
        List<NameServerStatus> nameServers = new ArrayList<>();
        for (String address : client.nameServers()) {
            ClusterInfo view = views.value().get(address);
            nameServers.add(new NameServerStatus(
                    address,
                    view == null ? null : view.brokers().size(),
                    builds.getOrDefault(address, Optional.empty()).orElse(null)));
        }
        List<BrokerStatus> statuses = new ArrayList<>();
        Set<String> unresponsive = new HashSet<>();
        for (BrokerClient broker : brokers) {
            BrokerRef ref = broker.ref();
            boolean denied = stats.failures().stream()
                    .anyMatch(failure ->
                            failure.target().equals(ref.name()) && AdminException.isDenial(failure.detail()));
            if (ref.master() != null && !stats.value().containsKey(broker) && !denied) {
                unresponsive.add(ref.master());
            }
            boolean fenced = fences.value().stream().anyMatch(fence -> fence.isOn(ref.name(), null));
            statuses.add(new BrokerStatus(
                    ref.cluster(),
                    ref.name(),
                    ref.master(),
                    ref.slaves(),
                    fenced,
                    stats.value().get(broker)));
        }
        Roster roster = Roster.read(client, views.value());
        ReplicaGroups replication = ReplicaGroups.read(roster, views.value().values(), unresponsive);
        return new Partial<>(new Overview(nameServers, statuses, replication), views.failures())
                .plus(roster.failures(Scope.ALL))
                .plus(stats.failures())
                .plus(fences.failures());
    }

    private Optional<Build> buildOf(String nameServer) {
        Command response = client.call(nameServer, new ListFences(), ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        return response.code() == ResponseCode.SUCCESS
                ? Optional.of(Build.from(response.ext()::get))
                : Optional.empty();
    }

    private static BrokerStats stats(BrokerClient broker) {
        BrokerRuntime runtime = broker.runtime();
        String version = runtime.supportsDrain() ? "Pharos" : runtime.stats().get("brokerVersionDesc", text -> text);
        return new BrokerStats(
                version,
                Permissions.format(broker.permission()),
                runtime.uptime().toSeconds(),
                runtime.rate("putTps"),
                runtime.rate("getTransferredTps", "getTransferedTps"),
                runtime.diskPercent(),
                runtime.build(),
                runtime.featureLevel());
    }
}
