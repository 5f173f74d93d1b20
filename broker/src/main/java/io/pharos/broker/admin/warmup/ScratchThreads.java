package io.pharos.broker.admin.warmup;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Tells the threads of a scratch broker from those of the real one, so that its changes stay out of the log. A thread inherits its group. */
public final class ScratchThreads {
    private static final String GROUP = "scratch-broker";

    private ScratchThreads() {}

    /** Whether the current thread belongs to a task of {@link #run}. */
    public static boolean isCurrent() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        return group != null && group.getName().equals(GROUP);
    }

    /** Runs a task on such a thread, and waits for it. */
    public static void run(Callable<?> task) throws IOException {
        FutureTask<?> result = new FutureTask<>(task);
        new Thread(new ThreadGroup(GROUP), result, GROUP).start();
        try {
            result.get();
        } catch (ExecutionException failure) {
            throw new IOException(failure.getMessage(), failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }
}
