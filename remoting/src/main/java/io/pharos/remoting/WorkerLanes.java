package io.pharos.remoting;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * A set of single-threaded {@link WorkerPool}s. Tasks with the same key run in submission order, and tasks in different
 * lanes run concurrently. Thread-safe.
 */
public final class WorkerLanes implements AutoCloseable {
    private final List<WorkerPool> lanes = new ArrayList<>();

    /**
     * Creates lanes; threads start when there is work.
     *
     * @param name prefix of the threads' names
     * @param count of lanes; 1 or more
     * @param queueCapacity tasks that may wait in each lane; 1 or more
     */
    public WorkerLanes(String name, int count, int queueCapacity) {
        for (int i = 0; i < count; i++) {
            lanes.add(new WorkerPool(name + "-" + i, 1, queueCapacity));
        }
    }

    /** The lane of a key; always the same one. */
    public Executor of(long key) {
        return lanes.get((int) Math.floorMod(key, (long) lanes.size()));
    }

    /** The number of queued tasks. */
    public int backlog() {
        return lanes.stream().mapToInt(WorkerPool::backlog).sum();
    }

    /** Finishes the accepted tasks, as each pool does, and rejects new ones. */
    @Override
    public void close() {
        lanes.forEach(WorkerPool::close);
    }
}
