package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.retention.policy.RetentionFeature;
import io.pharos.broker.retention.tier.TierFeature;
import io.pharos.broker.state.offset.OffsetsFeature;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.grpc.GrpcPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** A broker whose background work a test can bring to an end, so that it need not wait for it. */
@NullMarked
public final class SettlingBroker {
    private static final long TIMEOUT_SECONDS = 120;

    private final BrokerThreads threads;
    private final Broker broker;
    private final StorageFeature storage;

    public SettlingBroker(BrokerConfig config, Clock clock) throws IOException {
        threads = BrokerThreads.start(config, clock);
        broker = Broker.start(config, threads, List.of());
        storage = broker.features().feature(StorageFeature.class);
    }

    public Broker broker() {
        return broker;
    }

    public boolean isMaster() {
        return storage.role().isMaster();
    }

    public long logEnd() {
        return storage.store().logEnd();
    }

    /** On a master, runs the due work and logs the consumer offsets. Returns when the log is applied and readable. */
    public void settle() {
        if (!isMaster()) {
            return;
        }
        join(storage.state().applied());
        join(storage.scheduler().runDue());
        broker.features().feature(PopFeature.class).service().publishOffsets();
        broker.features().feature(OffsetsFeature.class).table().note();
        long end = logEnd();
        join(storage.state().applied());
        long deadline = Clock.system().monotonicNanos() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (storage.store().readableTo() < end) {
            if (Clock.system().monotonicNanos() - deadline > 0) {
                throw new IllegalStateException("the log is not readable up to " + end);
            }
            LockSupport.parkNanos(100_000);
        }
    }

    /** Expires the messages of topics with a retention of their own. */
    public void expire() {
        settle();
        join(broker.features().feature(RetentionFeature.class).runDue());
        settle();
    }

    /** Uploads the log to tiered storage, and writes the snapshot without which no segment could be deleted. */
    public void upload() {
        settle();
        join(broker.features().feature(TierFeature.class).runNow());
        settle();
        betweenSnapshots(() -> {
            try {
                storage.state().snapshots().write();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    /** Scans for queues that no consumer pulls. */
    public void scanForStuckQueues() {
        join(CompletableFuture.runAsync(
                broker.features().feature(ClientsFeature.class).stuck()::look, threads.timer()));
    }

    public void serveGrpc(int port) throws IOException {
        GrpcPort.open(broker.core(), port);
    }

    /** Runs a task while no snapshot of the state is being written. */
    public void betweenSnapshots(Runnable task) {
        join(CompletableFuture.runAsync(task, threads.snapshots()));
    }

    private static void join(CompletableFuture<Void> future) {
        future.copy().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
}
