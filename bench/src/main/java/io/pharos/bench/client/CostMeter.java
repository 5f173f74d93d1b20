package io.pharos.bench.client;

import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.subject.ProduceTarget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Time and CPU since its creation. */
public final class CostMeter {
    private final long clientPid = ProcessHandle.current().pid();
    private final ProcessCost client = ProcessCost.of(clientPid);
    private final Map<Long, ProcessCost> servers = new HashMap<>();
    private final long startNanos;

    public CostMeter(ProduceTarget system) {
        this(system.serverPids());
    }

    public CostMeter(List<Long> serverPids) {
        serverPids.forEach(pid -> servers.put(pid, ProcessCost.of(pid)));
        startNanos = System.nanoTime();
    }

    public Map<String, Double> stop(String workload, int messages) {
        double rate = messages * 1e9 / (System.nanoTime() - startNanos);
        double clientMicros = ProcessCost.of(clientPid).since(client).workNanos() / 1e3 / messages;
        double serverMicros = servers.entrySet().stream()
                        .mapToLong(server -> ProcessCost.of(server.getKey())
                                .since(server.getValue())
                                .workNanos())
                        .sum()
                / 1e3
                / messages;
        return Map.of(
                workload + ": messages/s",
                rate,
                workload + ": CPU of client, us",
                clientMicros,
                workload + ": CPU of server, us",
                serverMicros,
                workload + ": CPU of both, us",
                clientMicros + serverMicros);
    }
}
