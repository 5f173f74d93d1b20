package io.pharos.simulation.cluster;

import io.pharos.base.Clock;
import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.testcluster.Host;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** A machine that runs one server, in a new process for each start. */
public final class SimulatedHost implements Host {
    private final Machine machine;
    private final Path directory;
    private SimulatedProcess process;

    SimulatedHost(Machine machine, Path directory) {
        this.machine = machine;
        this.directory = directory;
        process = new SimulatedProcess(machine, machine.name());
        process.kill();
    }

    public Machine machine() {
        return machine;
    }

    /** The latest process, which may be dead. */
    public SimulatedProcess process() {
        return process;
    }

    @Override
    public String ip() {
        return machine.address().getHostAddress();
    }

    @Override
    public int port(int defaultPort) {
        return defaultPort;
    }

    @Override
    public Path directory() {
        return directory;
    }

    /** The system clock is the machine's own here. */
    @Override
    public Clock clock() {
        return Clock.system();
    }

    @Override
    public <T extends AutoCloseable> T start(Callable<T> server) throws Exception {
        SimulatedProcess started = new SimulatedProcess(machine, machine.name());
        process = started;
        try {
            return started.submit("main", server).get();
        } catch (Exception failure) {
            started.kill();
            throw failure;
        }
    }

    @Override
    public void stop(AutoCloseable server) throws Exception {
        SimulatedProcess stopping = process;
        try {
            stopping.submit("stop", () -> {
                        server.close();
                        return true;
                    })
                    .get();
        } finally {
            stopping.kill();
        }
    }
}
