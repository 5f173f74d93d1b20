package io.pharos.interop.replica;

import io.pharos.interop.peer.Subnet;
import io.pharos.interop.replica.Cluster.Machine;
import java.util.List;
import java.util.Optional;

/** The master is unavailable for a while, and keeps its data. */
enum Outage implements Fault {
    KILL_MACHINE,
    /** The name server and its controller keep running. */
    KILL_BROKER,
    FREEZE,
    /** Clients still reach the master, but its packets to the other machines are lost. */
    CUT_FROM_PEERS,
    ISOLATE;

    @Override
    public boolean isPossible(Cluster cluster) {
        return cluster.subnet.isPresent() || (this != CUT_FROM_PEERS && this != ISOLATE);
    }

    @Override
    public void run(Scene scene) {
        Runnable end = begin(scene.cluster().subnet, scene.master());
        scene.traffic().awaitService();
        end.run();
    }

    /** Returns what ends the outage. */
    private Runnable begin(Optional<Subnet> subnet, Machine master) {
        List<Server> servers =
                this == KILL_BROKER ? List.of(master.broker()) : List.of(master.broker(), master.nameServer());
        return switch (this) {
            case KILL_MACHINE, KILL_BROKER -> {
                servers.forEach(server -> server.process().kill());
                yield () -> servers.forEach(Server::restart);
            }
            case FREEZE -> {
                servers.forEach(server -> server.process().freeze());
                yield () -> servers.forEach(server -> server.process().thaw());
            }
            case CUT_FROM_PEERS -> {
                subnet.orElseThrow().cutFromPeers(master.host());
                yield () -> subnet.orElseThrow().heal(master.host());
            }
            case ISOLATE -> {
                subnet.orElseThrow().isolate(master.host());
                yield () -> subnet.orElseThrow().heal(master.host());
            }
        };
    }
}
