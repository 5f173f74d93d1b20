package io.pharos.broker.replication.stream;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.server.peer.Peers;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What the replication logic runs on. A simulation replaces all of it.
 *
 * @param loop the one thread that owns the logic's state
 * @param blocking runs slow changes of the log and the role, one after the other
 */
public record ReplicaContext(
        ReplicaLog log, Scheduler loop, Executor blocking, Peers peers, Clock clock, RandomGenerator random) {

    /** Work that may block. */
    @FunctionalInterface
    public interface Task<T> {
        T run() throws IOException;
    }

    /** Runs a task on the loop, unless the broker has stopped. */
    public void execute(Runnable task) {
        later(Duration.ZERO, task);
    }

    public void later(Duration delay, Runnable task) {
        try {
            Scheduler.Cancellation unused = loop.schedule(delay, task);
        } catch (RejectedExecutionException stopped) {
            // Nothing is left to do for a broker that has stopped.
        }
    }

    /** Runs a blocking task, and then one of the two continuations on the loop. */
    public <T> void offload(Task<T> task, Consumer<T> then, Consumer<Exception> otherwise) {
        blocking.execute(() -> {
            try {
                T result = task.run();
                execute(() -> then.accept(result));
            } catch (IOException | RuntimeException failure) {
                execute(() -> otherwise.accept(failure));
            }
        });
    }

    public long nowNanos() {
        return clock.monotonicNanos();
    }
}
