package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds and retires the replicas of a group in controller mode. Every operation can be repeated. */
public record ReplicaChanges(AdminClient client, Waiter waiter, String group) {
    /** Waits until the broker at an address is in the sync state set. It joins the group by itself. */
    public void add(String address) throws InterruptedException {
        Addresses.check(address);
        var unused = new ControllerAdmin(client).controllersOf(group);
        waiter.until(() -> {
            ClusterView cluster = ClusterView.read(client);
            return find(cluster, address)
                    .map(replica -> new Readiness(client, cluster).check(server(replica)))
                    .orElseGet(() -> Refusal.forNow(
                            "start a broker at " + address + " with brokerName=" + group + " and an empty directory"));
        });
        waiter.report(address + " is in sync in " + group);
    }

    /**
     * Takes the master role from a replica, has it stopped, and makes the controller forget it.
     *
     * @param action stops the server; null if the operator does that
     */
    public void retire(long id, @Nullable ServerAction action) throws InterruptedException {
        ClusterView cluster = ClusterView.read(client);
        Optional<Replica> replica = byId(cluster, id);
        if (replica.isPresent()) {
            Stopping stopping = stop(cluster, replica.get(), action);
            remove(id);
            stopping.release();
        } else {
            remove(id);
        }
        waiter.report("removed replica " + id + " of " + group);
        new MasterMover(client, waiter).spread();
        removalOf(cluster, id).end();
    }

    private Stopping stop(ClusterView cluster, Replica replica, @Nullable ServerAction action)
            throws InterruptedException {
        Server server = server(replica);
        Stopping stopping = new Stopping(client, cluster.nameServers(), waiter, server);
        if (replica.up()) {
            Server current = stopping.acquire(false);
            new MasterMover(client, waiter).moveAway(server);
            if (action != null) {
                stopping.perform(action, current);
            }
            stopping.until(
                    () -> Runs.of(client, server.role(), server.address()).equals(Runs.DOWN)
                            ? Optional.empty()
                            : Refusal.forNow("stop " + server.address() + " now"));
        }
        return stopping;
    }

    private void remove(long id) throws InterruptedException {
        ControllerAdmin admin = new ControllerAdmin(client);
        waiter.until(() -> {
            admin.remove(ClusterView.read(client).roster(), admin.controllersOf(group), group, id);
            return Optional.empty();
        });
    }

    private ResumableChange removalOf(ClusterView cluster, long id) {
        return new ControllerAdmin(client).removalOf(cluster.roster(), group, id);
    }

    /** Adds the new replica first, so that the group never has fewer copies. */
    public void replace(long id, String address, @Nullable ServerAction action) throws InterruptedException {
        Addresses.check(address);
        if (byId(ClusterView.read(client), id)
                .filter(old -> old.up() && Addresses.same(old.address(), address))
                .isPresent()) {
            throw AdminException.invalid(
                    "replica " + id + " runs at " + address + " itself; give the new broker's address");
        }
        add(address);
        retire(id, action);
    }

    private Server server(Replica replica) {
        return new Server(Server.Role.SLAVE, group, replica.address());
    }

    /** Empty if an unfinished command has removed the replica. Throws for any other that is unknown. */
    private Optional<Replica> byId(ClusterView cluster, long id) {
        Optional<Replica> found = cluster
                .group(group)
                .filter(known -> !known.controllers().isEmpty())
                .stream()
                .flatMap(known -> known.replicas().stream())
                .filter(replica -> replica.id() == id)
                .findFirst();
        if (found.isEmpty() && !removalOf(cluster, id).isUnfinished()) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND,
                    group + " has no replica " + id + " in controller mode; see 'pharos cluster'");
        }
        return found;
    }

    private Optional<Replica> find(ClusterView cluster, String address) {
        BrokerGroup known = cluster.group(group).orElse(null);
        return known == null
                ? Optional.empty()
                : Addresses.find(known.replicas().stream().map(Replica::address).toList(), address)
                        .flatMap(found -> known.replica(found));
    }
}
