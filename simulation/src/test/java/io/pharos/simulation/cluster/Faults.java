package io.pharos.simulation.cluster;

import static io.pharos.simulation.cluster.Site.groupOf;
import static io.pharos.simulation.cluster.Site.host;

import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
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
        List<ServerNode<?>> targets = site.find(step.word(0));
        for (ServerNode<?> node : targets) {
            if (!affects(node) && (step.verb() != Verb.RESTORE || snapshots.containsKey(node))) {
                begin(step.verb(), node, step.number(1), inject(step, node));
                if (step.verb() == Verb.RESTORE && targets.equals(site.find(groupOf(node)))) {
                    history.rewinds.add(new History.Rewind(
                            groupOf(node), snapshots.get(node).time(), history.now()));
                }
            }
        }
    }

    private void begin(Verb kind, ServerNode<?> node, double seconds, Runnable repair) {
        Fault fault = new Fault(history.beginOutage(kind, node.name(), groupOf(node)), repair);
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
            case KILL, WIPE, RESTORE -> {
                site.kill(node);
                replaceDirectory(step.verb(), node);
                return () -> site.boot(node);
            }
            case FREEZE -> {
                process.freeze();
                return process::thaw;
            }
            case FILL -> {
                machine.setDiskFull(true);
                return () -> machine.setDiskFull(false);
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
        return () -> network.heal(machine);
    }

    private void replaceDirectory(Verb kind, ServerNode<?> node) {
        if (kind != Verb.KILL) {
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
            begin(Verb.COPY, copy, step.number(1), () -> site.kill(copy));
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
            Fault earlier = active.remove(node);
            site.kill(node);
            if (earlier != null) {
                earlier.outage().endAt(history.now());
                if (!earlier.outage().isTotal() || earlier.outage().kind == Verb.ISOLATE) {
                    earlier.repair().run();
                }
            }
            begin(Verb.POWERCUT, node, 5 + (groupOf(node) == null ? nameServerDelaySeconds : 0), () -> site.boot(node));
        }
    }

    public void repairAll() {
        new LinkedHashMap<>(active).forEach(this::end);
    }
}
