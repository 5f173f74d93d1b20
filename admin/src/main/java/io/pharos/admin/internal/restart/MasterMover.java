package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.rpc.AdminClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Moves master roles, always to the machine that has the fewest. */
record MasterMover(AdminClient client, Waiter waiter) {
    /** An election. */
    record Move(BrokerGroup group, Replica to) {}

    /** Makes sure that another replica is the master of a group under a controller. */
    void moveAway(Server server) throws InterruptedException {
        // A request that fails can still take effect, because the master may have resigned already.
        AtomicBoolean requested = new AtomicBoolean();
        waiter.until(() -> {
            ClusterView cluster = ClusterView.read(client);
            BrokerGroup group = cluster.group(server.group()).orElse(null);
            if (group == null || group.controllers().isEmpty()) {
                return Optional.empty();
            }
            Replica master = group.master().orElse(null);
            if (master != null && !master.address().equals(server.address())) {
                if (requested.get()) {
                    report(new Move(group, master));
                }
                return Optional.empty();
            }
            Optional<Replica> to = successor(group, mastersByHost(cluster.replicated()));
            if (master != null && to.isPresent()) {
                requested.set(true);
                elect(new Move(group, to.get()));
                return Optional.empty();
            }
            long running = group.replicas().stream().filter(Replica::up).count();
            return requested.get() && running > 1
                    ? Refusal.forNow("the election in " + group.name() + " has not ended")
                    : Optional.empty();
        });
    }

    /** Moves masters until no move makes their numbers per machine more even. */
    void spread() throws InterruptedException {
        waiter.until(() -> {
            Optional<Move> move = nextMove(ClusterView.read(client).replicated());
            move.ifPresent(this::elect);
            return move.flatMap(done -> Refusal.forNow("the masters are being spread over the machines"));
        });
    }

    static Optional<Move> nextMove(List<BrokerGroup> groups) {
        Map<String, Long> masters = mastersByHost(groups);
        return groups.stream()
                .filter(group -> !group.controllers().isEmpty() && group.hasMaster())
                .flatMap(group -> successor(group, masters).map(to -> new Move(group, to)).stream())
                .filter(move -> count(masters, move.group().master().orElseThrow()) > count(masters, move.to()) + 1)
                .findFirst();
    }

    private static Optional<Replica> successor(BrokerGroup group, Map<String, Long> masters) {
        return group.replicas().stream()
                .filter(Replica::canTakeOver)
                .min(Comparator.comparingLong(replica -> count(masters, replica)));
    }

    private static long count(Map<String, Long> masters, Replica replica) {
        return masters.getOrDefault(Addresses.host(replica.address()), 0L);
    }

    private static Map<String, Long> mastersByHost(List<BrokerGroup> groups) {
        return groups.stream()
                .flatMap(group -> group.master().stream())
                .collect(Collectors.groupingBy(master -> Addresses.host(master.address()), Collectors.counting()));
    }

    private void elect(Move move) {
        new ControllerAdmin(client)
                .elect(
                        move.group().controllers(),
                        move.group().name(),
                        move.to().id(),
                        false);
        report(move);
    }

    private void report(Move move) {
        waiter.report("moved the master of " + move.group().name() + " to "
                + move.to().address());
    }
}
