package io.pharos.simulation.cluster;

import static io.pharos.simulation.cluster.Site.groupOf;
import static io.pharos.simulation.cluster.Site.host;

import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.internal.disk.Disk;
import io.pharos.simulation.internal.network.Network;
import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Step;
import io.pharos.simulation.scenario.Step.Verb;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.NameServerNode;
import io.pharos.testcluster.ServerNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Makes servers fail, and repairs each after its time. A server has one fault at a time, so a second one is skipped. */
public final class Faults {
    private static final Duration MAX_DELAY = Duration.ofSeconds(2);

    private final Site site;
    private final History history;
    private final Network network = Network.get();
    private final Map<ServerNode<?>, Fault> active = new LinkedHashMap<>();
    private final Map<ServerNode<?>, Snapshot> snapshots = new HashMap<>();
    private int copies;

    private record Fault(Outage outage, Runnable repair) {}

    private record Snapshot(Path directory, double time) {}

    public Faults(Site site) {
        this.site = site;
        history = site.history;
    }

    /** Whether a server has a fault now. */
    public boolean affects(ServerNode<?> node) {
        return active.containsKey(node);
    }

    public void begin(Step step) {
        for (ServerNode<?> node : site.find(step.word(0))) {
            if (!affects(node) && (step.verb() != Verb.RESTORE || snapshots.containsKey(node))) {
                String peer = step.verb() == Verb.CUT && !step.word(2).startsWith("nameserver") ? step.word(2) : null;
                Outage outage = history.beginOutage(step.verb(), node.name(), groupOf(node), Site.isMaster(node), peer);
                begin(outage, node, step.number(1), inject(step, node));
                if (step.verb() == Verb.RESTORE) {
                    history.rewinds.add(new History.Rewind(
                            node.name(), groupOf(node), snapshots.get(node).time(), history.now()));
                }
            }
        }
    }

    private Outage outageOf(Verb kind, ServerNode<?> node) {
        return history.beginOutage(kind, node.name(), groupOf(node), Site.isMaster(node), null);
    }

    private void begin(Outage outage, ServerNode<?> node, double seconds, Runnable repair) {
        Fault fault = new Fault(outage, repair);
        active.put(node, fault);
        Time.spawn(() -> {
            Time.sleep(seconds);
            end(node, fault);
        });
    }

    private void end(ServerNode<?> node, Fault fault) {
        if (active.remove(node, fault)) {
            history.note("repair " + node);
            fault.outage().endAt(history.now());
            fault.repair().run();
        }
    }

    /** Returns the repair. */
    private Runnable inject(Step step, ServerNode<?> node) {
        Machine machine = host(node).machine();
        SimulatedProcess process = host(node).process();
        switch (step.verb()) {
            case KILL, UNPLUG, WIPE, RESTORE -> {
                site.kill(node);
                loseData(step.verb(), node);
                return () -> site.boot(node);
            }
            case FREEZE -> {
                process.freeze();
                return process::thaw;
            }
            case FILL -> {
                machine.disk().fill(step.arguments().contains("all") ? 0 : Disk.TOTAL_BYTES / 50);
                return machine.disk()::repair;
            }
            case BREAK -> {
                machine.disk().fail();
                return () -> {
                    site.kill(node);
                    machine.disk().repair();
                    site.boot(node);
                };
            }
            case COPY -> {
                return startCopy((BrokerNode) node);
            }
            case ISOLATE -> site.machines().forEach(other -> network.cut(machine, other));
            case CUT ->
                site.find(step.word(2))
                        .forEach(other -> network.cut(machine, host(other).machine()));
            case SLOW -> network.slowDown(machine, MAX_DELAY);
            case RESET -> network.reset(machine);
            default -> throw new IllegalArgumentException("'" + step + "' is no fault");
        }
        return () -> heal(machine);
    }

    /** Its links to a machine that is still isolated stay cut. */
    private void heal(Machine machine) {
        network.heal(machine);
        active.forEach((node, fault) -> {
            if (fault.outage().kind == Verb.ISOLATE) {
                network.cut(machine, host(node).machine());
            }
        });
    }

    private void loseData(Verb kind, ServerNode<?> node) {
        Disk disk = host(node).machine().disk();
        if (kind == Verb.UNPLUG) {
            Disks.losePower(disk);
        } else if (kind != Verb.KILL) {
            disk.forgetFiles();
            Disks.delete(node.directory());
        }
        if (kind == Verb.RESTORE) {
            Disks.copy(snapshots.get(node).directory(), node.directory());
        }
    }

    private Runnable startCopy(BrokerNode original) {
        BrokerNode copy = copyOf(original);
        site.boot(copy);
        return () -> site.kill(copy);
    }

    /** The original may have a fault of its own meanwhile. */
    public void stage(Step step, Operator operator) {
        for (ServerNode<?> original : site.find(step.word(0)).stream().limit(1).toList()) {
            BrokerNode copy = copyOf((BrokerNode) original);
            copy.set("enableControllerMode=false", "brokerRole=ASYNC_MASTER", "brokerId=0");
            NameServerNode staging = site.cluster.addNameServer("");
            staging.set("peers=", "enableControllerInNamesrv=false");
            copy.set("namesrvAddr=" + staging.address());
            site.boot(staging);
            site.boot(copy);
            Time.sleep(10);
            List.of(
                            "topic delete " + Names.ARCHIVE + " --yes",
                            "user rotate " + Names.APPLICATION_USER + " --overlap 0s")
                    .forEach(line -> operator.runElsewhere(staging.address(), line));
            site.kill(copy);
            site.kill(staging);
            copy.set("namesrvAddr=" + site.cluster.namesrvAddr());
            site.boot(copy);
            begin(outageOf(Verb.COPY, copy), copy, step.number(1), () -> site.kill(copy));
        }
    }

    private BrokerNode copyOf(BrokerNode original) {
        BrokerNode copy = site.cluster.addBroker("copy" + ++copies);
        original.settings().forEach((key, value) -> {
            if (!List.of("bindAddress", "brokerIP1", "storePathRootDir").contains(key)) {
                copy.set(key + "=" + value);
            }
        });
        Disks.copy(original.directory(), copy.directory());
        return copy;
    }

    public void jumpClocks(String group, int seconds) {
        site.find(group).forEach(node -> host(node).machine().stepClock(Duration.ofSeconds(seconds)));
        history.clockJumps.add(new History.ClockJump(group, seconds, history.now()));
    }

    /** No thread runs meanwhile, so the copy is that of an instant. */
    public void snapshot(String target) {
        for (ServerNode<?> node : site.find(target)) {
            Path directory = site.directory.resolve("snapshot" + ++copies);
            Disks.copy(node.directory(), directory);
            snapshots.put(node, new Snapshot(directory, history.now()));
        }
    }

    public void cutPower(int nameServerDelaySeconds) {
        for (ServerNode<?> node : site.servers()) {
            takeDown(Verb.UNPLUG, node, 5 + (groupOf(node) == null ? nameServerDelaySeconds : 0));
        }
    }

    /** Returns when all servers have been started at their new addresses. */
    public void relocate(int masterDelaySeconds) {
        for (ServerNode<?> node : site.servers()) {
            boolean isSlave = "SLAVE".equals(node.settings().get("brokerRole"));
            if (groupOf(node) == null) {
                takeDown(Verb.WIPE, node, 2);
            } else {
                takeDown(Verb.KILL, node, 5 + (isSlave ? 0 : masterDelaySeconds));
            }
        }
        site.readdress();
        Time.sleep(10 + masterDelaySeconds);
    }

    /** Replaces the fault that a server has. */
    private void takeDown(Verb kind, ServerNode<?> node, double seconds) {
        Fault earlier = active.remove(node);
        Outage outage = outageOf(kind, node);
        site.kill(node);
        host(node).machine().disk().repair();
        network.heal(host(node).machine());
        if (earlier != null) {
            earlier.outage().endAt(history.now());
            if (earlier.outage().kind == Verb.COPY) {
                earlier.repair().run();
            }
        }
        loseData(kind, node);
        begin(outage, node, seconds, () -> site.boot(node));
    }

    public void repairAll() {
        new LinkedHashMap<>(active).forEach(this::end);
    }
}
