package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.protocol.route.Permission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stops and resumes writes to a broker. Every step is idempotent.
 *
 * <p>Apache's name server forgets a stop-write when it restarts or the broker's topics change. The drain then repeats
 * it, and begins the quiet period again.
 */
public final class StopWrite {

    private final BrokerClient broker;
    private final AdminClient client;
    private final FenceAdmin fences;

    public StopWrite(BrokerClient broker) {
        this.broker = broker;
        this.client = broker.client();
        this.fences = new FenceAdmin(client);
    }

    /** The brokers that are read-only, at the broker or on any name server. */
    public static Partial<List<BrokerClient>> stoppedBrokers(AdminClient client) {
        return Survey.of(client, Scope.ALL, new TopicRoutes(client)::isWriteStopped)
                .map(all -> all.entrySet().stream()
                        .filter(Map.Entry::getValue)
                        .map(Map.Entry::getKey)
                        .toList());
    }

    void stopAtBroker() {
        setPermission(Permission.withoutWrite(broker.permission()));
    }

    /**
     * The slaves that would accept sends after an election. Apache RocketMQ does not replicate the permission, and
     * stopping its master elects one of them.
     */
    List<String> writableCandidates(Roster members, BrokerSnapshot snapshot) {
        if (snapshot.runtime().isPharos() || !ApacheFeatures.electsMaster(snapshot.config())) {
            return List.of();
        }
        return members.broker(broker.name()).ref().slaves().stream()
                .filter(address -> Permissions.canWrite(slave(address).permission()))
                .toList();
    }

    void stopAtSlave(String address) {
        new StopWrite(slave(address)).stopAtBroker();
    }

    private BrokerClient slave(String address) {
        return new BrokerClient(client, new BrokerRef(broker.ref().cluster(), broker.name(), address, List.of()));
    }

    /** Sets a durable fence. Apache RocketMQ's name server has none, and its stop-write must be repeated when it wears off. */
    void stopAtNameServer(String address, boolean routesAreWritable) {
        Optional<List<FenceAdmin.Fence>> current = fences.fencesOf(address);
        if (current.isEmpty()) {
            if (routesAreWritable) {
                client.call(address, new WipeWritePermission(broker.name()));
            }
        } else if (current.get().stream()
                .noneMatch(fence -> fence.isOn(broker.name(), null) && fence.expires() == null)) {
            client.call(address, new SetFence(null, broker.name(), null, FenceAdmin.DRAIN, null));
        }
    }

    /** Leaves the fences that operators have set. */
    void liftDrainFences() {
        for (String address : client.nameServers()) {
            if (fences.fencesOf(address).orElse(List.of()).stream().anyMatch(fence -> fence.isOfDrain(broker.name()))) {
                client.call(address, new AddWritePermission(broker.name()));
            }
        }
    }

    /** Undoes a drain. Read-only topics and fences on single topics stay as they are. */
    public List<Outcome> resume(Roster roster) {
        if (roster.find(broker.name())
                .filter(group -> group.state() == RosterEntry.State.RETIRED)
                .isPresent()) {
            roster.set(broker.name(), RosterEntry.State.MEMBER);
        }
        // The broker goes first, so that no producer is routed to a broker that rejects it.
        List<String> slaves = broker.ref().slaves();
        return ChangeExecutor.run(ChangePlan.onServers(
                        client,
                        List.of(broker.name()),
                        name -> Step.of(this::resumeMaster).verifiedBy(() -> Permissions.canWrite(broker.permission())))
                .then(
                        Stream.concat(slaves.stream(), client.nameServers().stream())
                                .toList(),
                        address -> slaves.contains(address)
                                ? Step.of(() -> resumeSlave(address))
                                : Step.of(() -> resumeRoutes(address))
                                        .verifiedBy(() -> !fences.has(address, broker.name(), null))));
    }

    private String resumeMaster() {
        int permission = broker.permission();
        // A needless update would raise the group's feature level, or be refused while a replica is too old.
        if (!Permissions.canWrite(permission)) {
            setPermission(permission | Permission.WRITE);
        } else if (new TopicRoutes(client)
                .nameServersStopping(broker).stream()
                        .anyMatch(address -> fences.fencesOf(address).isEmpty())) {
            // On Apache RocketMQ's name server, only a changed registration restores each topic's own permission.
            stopAtBroker();
            setPermission(permission);
        }
        return "accepts writes";
    }

    private String resumeRoutes(String address) {
        if (fences.fencesOf(address).isEmpty()) {
            return "routes follow the broker's registration";
        }
        client.call(address, new AddWritePermission(broker.name()));
        return "fence lifted";
    }

    /** Apache RocketMQ does not replicate the permission, so its slave would reject sends after an election. */
    private String resumeSlave(String address) {
        BrokerClient slave = slave(address);
        int permission = slave.permission();
        if (!Permissions.canWrite(permission)) {
            new StopWrite(slave).setPermission(permission | Permission.WRITE);
        }
        return "accepts writes if it becomes the master";
    }

    private void setPermission(int permission) {
        broker.updateConfig(Map.of(BrokerClient.PERMISSION_KEY, Integer.toString(permission)));
    }
}
