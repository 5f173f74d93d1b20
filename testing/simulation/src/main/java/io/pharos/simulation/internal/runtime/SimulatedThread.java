package io.pharos.simulation.internal.runtime;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a simulated process. The program creates and sees an ordinary {@link Thread}, which never starts. A
 * virtual thread runs its code instead.
 */
final class SimulatedThread implements Executor {
    final SimulatedProcess process;
    final Thread visible;
    final Thread virtual;

    private final Simulator simulator;
    private volatile @Nullable Runnable continuation;

    SimulatedThread(Simulator simulator, SimulatedProcess process, Thread visible) {
        this.simulator = simulator;
        this.process = process;
        this.visible = visible;
        virtual = VirtualThreads.create(this, visible.getName(), this::runToEnd);
    }

    @SuppressWarnings("DoNotCall") // This thread stands in for the visible one.
    private void runToEnd() {
        try {
            ((Runnable) visible).run();
        } catch (RuntimeException | Error failure) {
            visible.getUncaughtExceptionHandler().uncaughtException(visible, failure);
        } finally {
            simulator.forget(this);
        }
    }

    /** Called by the JDK when the thread can run. */
    @Override
    public void execute(Runnable next) {
        continuation = next;
        simulator.wake(this);
    }

    /** Runs until the thread blocks or ends. */
    void resume() {
        Runnable next = continuation;
        if (next != null) {
            next.run();
        }
    }
}
