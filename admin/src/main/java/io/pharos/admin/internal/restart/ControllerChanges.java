package io.pharos.admin.internal.restart;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.ControllerAdmin.Voter;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ChangeController;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Adds and removes controllers while the others run. Every operation can be repeated. */
public final class ControllerChanges {
    private final AdminClient client;
    private final ControllerAdmin admin;
    private final Waiter waiter;
    private final Set<String> known = new LinkedHashSet<>();

    public ControllerChanges(AdminClient client, Waiter waiter) {
        this.client = client;
        this.waiter = waiter;
        admin = new ControllerAdmin(client);
        ClusterView cluster = ClusterView.read(client);
        cluster.controllers().forEach(voter -> known.add(voter.address()));
        cluster.views()
                .keySet()
                .forEach(address -> ClusterView.controllerOf(client, address).ifPresent(known::add));
        if (known.isEmpty()) {
            throw AdminException.rejected("no name server runs a controller; see enableControllerInNamesrv");
        }
    }

    /** The addresses by id, according to the leader. Waits while the controllers elect one. */
    public SortedMap<String, String> awaitMembers() throws InterruptedException {
        SortedMap<String, String> members = new TreeMap<>();
        waiter.until(() -> {
            members.putAll(members());
            return Optional.empty();
        });
        return members;
    }

    private SortedMap<String, String> members() {
        SortedMap<String, String> members = admin.members(admin.leader(List.copyOf(known)));
        known.addAll(members.values());
        return members;
    }

    /** Returns once the controller votes and the running brokers know it. */
    public void add(String id, String address) throws InterruptedException {
        Addresses.check(address);
        waiter.until(() -> change(new ChangeController(id, address)));
        waiter.until(() -> {
            Voter voter = admin.voters(List.of(address)).get(0);
            return voter.isHealthy() && admin.members(address).equals(members())
                    ? Optional.empty()
                    : Refusal.forNow("start controller " + id + " at " + address
                            + " with an empty directory, or remove it again: "
                            + requireNonNullElse(voter.problem(), "it knows no leader"));
        });
        awaitBrokers();
        waiter.report("added controller " + id + " at " + address);
    }

    /** Refuses if the others would have no quorum. */
    public void remove(String id) throws InterruptedException {
        waiter.until(() -> {
            SortedMap<String, String> others = members();
            if (others.remove(id) == null) {
                return Optional.empty();
            }
            List<Voter> voters = admin.voters(others.values());
            long healthy = voters.stream().filter(Voter::isHealthy).count();
            long running = voters.stream()
                    .filter(voter -> voter.role() != ControllerAdmin.Role.FAILED)
                    .count();
            return healthy > others.size() / 2
                    ? change(new ChangeController(id, null))
                    : Optional.of(new Refusal(
                            "without " + id + ", only " + healthy + " of " + others.size()
                                    + " controllers would be ready; start or add another one first",
                            running <= others.size() / 2));
        });
        awaitBrokers();
        waiter.report("removed controller " + id);
    }

    private Optional<Refusal> change(ChangeController request) {
        List<String> apache = admin.voters(members().values()).stream()
                .filter(voter -> voter.role() != ControllerAdmin.Role.FAILED && voter.build() == null)
                .map(Voter::address)
                .toList();
        if (!apache.isEmpty()) {
            return Refusal.always(
                    "the controllers " + apache + " run Apache RocketMQ, which cannot change its controllers");
        }
        try {
            client.call(admin.leader(List.copyOf(known)), request);
            return Optional.empty();
        } catch (AdminException failure) {
            if (failure.hasCode(ReplicaHeartbeat.NOT_LEADER)) {
                return Refusal.forNow("the controllers are changing their leader");
            }
            boolean permanent = failure.hasCode(ResponseCode.INVALID_PARAMETER)
                    || failure.hasCode(ResponseCode.NO_PERMISSION)
                    || failure.hasCode(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
            return Optional.of(new Refusal(failure.getMessage(), permanent));
        }
    }

    private void awaitBrokers() throws InterruptedException {
        waiter.until(() -> {
            List<String> members = members().values().stream().sorted().toList();
            for (BrokerGroup group : ClusterView.read(client).replicated()) {
                for (Replica replica : group.replicas()) {
                    if (replica.up()
                            && !group.controllers().isEmpty()
                            && !requireNonNull(replica.report()).controllers().equals(members)) {
                        return Refusal.forNow("broker " + replica.address() + " has not learned the new controllers");
                    }
                }
            }
            return Optional.empty();
        });
    }
}
