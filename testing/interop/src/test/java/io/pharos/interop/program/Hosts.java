package io.pharos.interop.program;

import io.pharos.interop.peer.ApplicationHost;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The processes of a batch's clients: two for each library. Thread-safe. */
final class Hosts {
    /** The member that runs in the second process, which faults kill and freeze. */
    static final int EXPOSED_MEMBER = 1;

    /** Longer than a Pharos broker needs to remove an unresponsive consumer. */
    private static final Duration FREEZE = Duration.ofSeconds(14);

    private final Lab lab;
    private final Cluster cluster;
    private final PopPeers peers;
    private final Consumer<List<String>> deliveries;
    private final ApplicationHost operator;
    private final Map<Key, ApplicationHost> hosts = new ConcurrentHashMap<>();
    private CompletableFuture<Void> thawed = CompletableFuture.completedFuture(null);

    private record Key(Library library, boolean isExposed) {}

    Hosts(Lab lab, Cluster cluster, Consumer<List<String>> deliveries) throws IOException {
        this.lab = lab;
        this.cluster = cluster;
        this.deliveries = deliveries;
        peers = new PopPeers(lab);
        // Their hundreds of threads would otherwise leave the servers too little CPU.
        lab.runClientsAfter(List.of("nice", "-n", "4"));
        operator = ApplicationHost.operator(lab, cluster.nameServer());
    }

    /** Starts the processes that programs need, one at a time, so that they do not start while the programs run. */
    void prepare(List<Program> programs) {
        for (Program program : programs) {
            of(program.library(), 0);
            if (program.steps().contains(new Step.Start(EXPOSED_MEMBER))
                    || program.steps().contains(Step.Lane.START_CANARY)) {
                of(program.library(), EXPOSED_MEMBER);
            }
        }
    }

    ApplicationHost operator() {
        return operator;
    }

    ApplicationHost of(Library library, int member) {
        return hosts.computeIfAbsent(
                new Key(library, member == EXPOSED_MEMBER || member == Canary.MEMBER), key -> start(library));
    }

    /** A directory for the files of one step. */
    Path newDirectory() {
        return lab.home("scripts").toAbsolutePath();
    }

    /** Starts a process that is not shared. */
    ApplicationHost start(Library library) {
        try {
            return switch (library) {
                case JAVA_4_9_7 -> ApplicationHost.remoting(lab, Release.V4_9_7, cluster.nameServer(), deliveries);
                case JAVA_5_5_0 -> ApplicationHost.remoting(lab, Release.V5_5_0, cluster.nameServer(), deliveries);
                case JAVA_5_5_1 -> ApplicationHost.remoting(lab, Release.V5_5_1, cluster.nameServer(), deliveries);
                case GRPC_JAVA -> ApplicationHost.grpc(lab, cluster.grpcEndpoint(), deliveries);
                case GRPC_JAVA_5_0_7 -> ApplicationHost.olderGrpc(lab, cluster.grpcEndpoint(), deliveries);
                case GRPC_NODE -> ApplicationHost.node(peers, cluster.grpcEndpoint(), deliveries);
            };
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private List<ChildJvm> exposed() {
        thawed.join();
        return hosts.entrySet().stream()
                .filter(host -> host.getKey().isExposed())
                .map(host -> host.getValue().process())
                .toList();
    }

    void kill() {
        exposed().forEach(ChildJvm::kill);
        hosts.keySet().removeIf(Key::isExposed);
    }

    /** Returns at once; the processes resume later. */
    void freeze() {
        List<ChildJvm> frozen = exposed();
        frozen.forEach(ChildJvm::freeze);
        thawed = CompletableFuture.runAsync(
                () -> frozen.forEach(ChildJvm::thaw),
                CompletableFuture.delayedExecutor(FREEZE.toMillis(), TimeUnit.MILLISECONDS));
    }
}
