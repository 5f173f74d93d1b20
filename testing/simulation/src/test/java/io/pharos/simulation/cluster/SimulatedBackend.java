package io.pharos.simulation.cluster;

import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.testcluster.Backend;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Gives each server a simulated machine. It changes no timeout: its settings only make files small, and open the network. */
public final class SimulatedBackend implements Backend {
    private static final String OPERATORS = "operatorAllow=10.0.0.0/16";

    private final Path root;
    private final List<Machine> machines = new ArrayList<>();
    private int addresses;

    public SimulatedBackend(Path root) {
        this.root = root;
    }

    /** Adds a machine to the network 10.0.0.0/24. */
    public Machine newMachine(String name) {
        Machine machine = new Machine(name, newAddress(), Duration.ZERO);
        machines.add(machine);
        return machine;
    }

    InetAddress newAddress() {
        try {
            return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) ++addresses});
        } catch (UnknownHostException impossible) {
            throw new AssertionError(impossible);
        }
    }

    public List<Machine> machines() {
        return List.copyOf(machines);
    }

    @Override
    public SimulatedHost host(String name) {
        return new SimulatedHost(newMachine(name), root.resolve(name));
    }

    @Override
    public List<String> nameServerSettings() {
        return List.of("metricsPort=-1", OPERATORS, "brokerAllow=10.0.0.0/16");
    }

    @Override
    public List<String> brokerSettings() {
        return List.of(
                "metricsPort=-1",
                OPERATORS,
                "mappedFileSizeCommitLog=1048576",
                "mappedFileSizeConsumeQueue=20000",
                "maxHashSlotNum=1000",
                "maxIndexNum=40000",
                // Warming up only serves the JIT compiler.
                "slaveWarmUpEnable=false");
    }
}
