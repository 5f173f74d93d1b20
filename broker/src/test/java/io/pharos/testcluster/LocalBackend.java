package io.pharos.testcluster;

import io.pharos.base.Clock;
import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs servers on loopback in real time, with small files and with timeouts that outlast a busy machine. */
public final class LocalBackend implements Backend {
    /** The size of a commit log segment. */
    public static final int SEGMENT_BYTES = 1 << 20;

    private final Path root;

    /** Each server gets the subdirectory with its name. */
    public LocalBackend(Path root) {
        this.root = root;
    }

    @Override
    public Host host(String name) {
        return new LocalHost(root.resolve(name));
    }

    @Override
    public List<String> nameServerSettings() {
        // TestPorts reserves a port's neighbor, but not the default Raft port.
        return List.of("metricsPort=-1", "controllerRaftPortOffset=1");
    }

    @Override
    public List<String> brokerSettings() {
        return List.of(
                "metricsPort=-1",
                BusyMachine.SETTING,
                "mappedFileSizeCommitLog=" + SEGMENT_BYTES,
                "mappedFileSizeConsumeQueue=20000",
                "maxHashSlotNum=1000",
                "maxIndexNum=40000",
                "diskMaxUsedSpaceRatio=95",
                "controllerHeartBeatTimeoutMills=30000",
                "haMaxTimeSlaveNotCatchup=30000",
                "slaveTimeout=30000",
                "leaveRelaySeconds=0");
    }

    /** Runs them in parallel, because a controller spends most of its start and stop waiting. */
    @Override
    public void runAll(List<Runnable> tasks) {
        try {
            CompletableFuture.allOf(tasks.stream()
                            .map(task -> CompletableFuture.runAsync(task, each -> new Thread(each).start()))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    private record LocalHost(Path directory) implements Host {
        @Override
        public String ip() {
            return "127.0.0.1";
        }

        @Override
        public int port(int defaultPort) {
            return TestPorts.reserve();
        }

        @Override
        public Clock clock() {
            return Clock.system();
        }

        @Override
        public <T extends AutoCloseable> T start(Callable<T> server) throws Exception {
            return server.call();
        }

        @Override
        public void stop(AutoCloseable server) throws Exception {
            server.close();
        }
    }
}
