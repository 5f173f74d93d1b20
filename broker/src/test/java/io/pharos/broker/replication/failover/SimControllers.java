package io.pharos.broker.replication.failover;

import io.pharos.controller.ControllerState;
import io.pharos.controller.Elector;
import io.pharos.controller.GroupStore;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.mirror.PromoteRegion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Three real {@link Elector}s over what Raft promises: one log, and leaders that may not know that they were replaced. */
final class SimControllers {
    static final List<String> ADDRESSES = List.of("c0:1", "c1:1", "c2:1");

    private final SimWorld world;
    private final List<BrokerGroupState> log = new ArrayList<>();
    private ControllerState committed = new ControllerState();
    private final List<Node> nodes = new ArrayList<>();
    private Node leader;
    private long term;

    SimControllers(SimWorld world) {
        this(world, ADDRESSES);
    }

    SimControllers(SimWorld world, List<String> addresses) {
        this.world = world;
        addresses.forEach(address -> nodes.add(new Node(address)));
        changeLeader(0);
    }

    BrokerGroupState group() {
        return committed.find("g");
    }

    /** After a time without a quorum, some controller leads. */
    void changeLeader(long millis) {
        Node previous = leader;
        long mine = ++term;
        leader = null;
        if (previous != null) {
            if (world.random.nextBoolean()) {
                previous.process.freeze(world.random.nextInt(3_000));
            }
            previous.process.schedule(Duration.ofMillis(world.random.nextInt(2_000)), () -> {
                if (leader != previous) {
                    previous.elector.lead(false);
                }
            });
        }
        world.after(millis, () -> {
            if (term == mine) {
                leader = nodes.get(world.random.nextInt(nodes.size()));
                leader.catchUp();
                leader.elector.lead(true);
            }
        });
    }

    int logLength() {
        return log.size();
    }

    /** All controllers return to the time at which the log had this length. */
    void restore(int length) {
        log.subList(length, log.size()).clear();
        committed = new ControllerState();
        log.forEach(committed::apply);
        for (Node node : nodes) {
            node.elector.lead(false);
            node.state = new ControllerState();
            node.applied = 0;
        }
        changeLeader(500);
    }

    void elect(long id, boolean force) {
        request(elector -> elector.elect(new ElectMaster("g", id, force)));
    }

    void promote(long id) {
        request(elector -> elector.promote(new PromoteRegion("g", id)));
    }

    private void request(Function<Elector, CompletableFuture<BrokerGroupState>> election) {
        Node asked = leader;
        if (asked != null) {
            asked.process.schedule(Duration.ZERO, () -> {
                try {
                    var unused = election.apply(asked.elector);
                } catch (RequestFailed refused) {
                    // The operator chose a replica that cannot be elected now.
                }
            });
        }
    }

    private final class Node implements GroupStore, SimWorld.Server {
        final SimWorld.Program process;
        final Elector elector;
        ControllerState state = new ControllerState();
        int applied;

        Node(String address) {
            process = world.new Program(address);
            process.server = this;
            elector = new Elector(
                    this,
                    group -> CompletableFuture.completedFuture(false),
                    task -> process.schedule(Duration.ZERO, task),
                    world,
                    target -> CompletableFuture.completedFuture(world.refuses(process, target)));
            process.every(Elector.TICK, elector::tick);
        }

        void catchUp() {
            while (applied < log.size()) {
                state.apply(log.get(applied++));
            }
        }

        @Override
        public BrokerGroupState find(String name) {
            return state.find(name);
        }

        @Override
        public Collection<BrokerGroupState> all() {
            return state.all();
        }

        @Override
        public CompletableFuture<Void> propose(BrokerGroupState next) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            long proposedIn = leader == this ? term : -1;
            boolean slow = world.unreliable && world.random.nextInt(10) == 0;
            process.schedule(Duration.ofSeconds(1), () -> result.completeExceptionally(new TimeoutException()));
            world.after(world.random.nextInt(slow ? 3_000 : 10), () -> {
                if (proposedIn == term) {
                    log.add(next);
                    committed.apply(next);
                    world.trace("committed", next);
                    process.schedule(Duration.ZERO, () -> {
                        catchUp();
                        result.complete(null);
                    });
                }
            });
            return result;
        }

        @Override
        public CompletableFuture<byte[]> handle(Command command, long connection) {
            return elector.heartbeat(ReplicaHeartbeat.SPEC.decode(command), connection)
                    .thenApply(ReplicaHeartbeat.Answer::encode);
        }

        @Override
        public void connectionClosed(long connection) {
            elector.connectionClosed(connection);
        }
    }
}
