package io.pharos.simulation.internal.runtime;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The threads, sockets and open files of one program. A thread belongs to the process of the thread that starts it. */
public final class SimulatedProcess {
    private static final int MIN_PURGE_SIZE = 256;

    final Set<SimulatedThread> threads = new LinkedHashSet<>();

    /** Threads that could run if the process were not frozen. */
    final List<SimulatedThread> held = new ArrayList<>();

    private final Simulator simulator = Simulator.get();
    private final SplittableRandom random = simulator.random().split();
    private final Machine machine;
    private final String name;
    private final List<Resource> resources = new ArrayList<>();
    private final Map<Object, Object> singletons = new HashMap<>();
    private int purgeSize = MIN_PURGE_SIZE;
    private boolean frozen;
    private boolean killed;
    private Runnable writeListener = () -> {};

    private record Resource(Closeable closer, BooleanSupplier isOpen) {}

    /** A process without threads. */
    public SimulatedProcess(Machine machine, String name) {
        this.machine = machine;
        this.name = name;
    }

    /** Where it runs. */
    public Machine machine() {
        return machine;
    }

    /** The source of its program's random numbers. */
    public SplittableRandom random() {
        return random;
    }

    /** Runs a task on a new thread of this process. A kill cancels the result. */
    public <T> CompletableFuture<T> submit(String threadName, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        own(
                () -> result.completeExceptionally(new CancellationException(name + " was killed")),
                () -> !result.isDone());
        spawn(threadName, () -> {
            try {
                result.complete(task.call());
            } catch (Exception | Error failure) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Runs a task on a new thread of this process. */
    public void spawn(String threadName, Runnable task) {
        simulator.start(this, new Thread(task, threadName));
    }

    /** As {@code SIGSTOP}: no thread runs, but the machine still accepts connections and data. */
    public void freeze() {
        frozen = true;
    }

    /** As {@code SIGCONT}. */
    public void thaw() {
        frozen = false;
        held.forEach(simulator::wake);
        held.clear();
    }

    /** As {@code SIGKILL}: no thread ever runs again, not even a {@code finally} block. Its sockets and files close. */
    public void kill() {
        killed = true;
        List.copyOf(threads).forEach(simulator::forget);
        held.clear();
        singletons.clear();
        List<Resource> open = List.copyOf(resources);
        resources.clear();
        open.forEach(SimulatedProcess::close);
    }

    private static void close(Resource resource) {
        try {
            resource.closer().close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Whether it is stopped by {@link #freeze}. */
    public boolean isFrozen() {
        return frozen;
    }

    /** Whether it has ended by {@link #kill}. */
    public boolean isKilled() {
        return killed;
    }

    /** Registers something that the operating system would release when the process ends. */
    public void own(Closeable closer, BooleanSupplier isOpen) {
        Resource resource = new Resource(closer, isOpen);
        if (killed) {
            close(resource);
            return;
        }
        if (resources.size() >= purgeSize) {
            resources.removeIf(owned -> !owned.isOpen().getAsBoolean());
            purgeSize = Math.max(MIN_PURGE_SIZE, 2 * resources.size());
        }
        resources.add(resource);
    }

    /** This process's own instance of something that a library keeps once in a JVM. */
    public Object singleton(Object key, Supplier<Object> factory) {
        Object instance = singletons.get(key);
        if (instance == null) {
            instance = factory.get();
            singletons.put(key, instance);
        }
        return instance;
    }

    /** Calls the listener whenever the process writes to a socket, on the writing thread. */
    public void onSocketWrite(Runnable listener) {
        writeListener = listener;
    }

    /** Called by the network. */
    public void wroteToSocket() {
        writeListener.run();
    }

    @Override
    public String toString() {
        return name;
    }
}
