package io.pharos.simulation.internal.runtime;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs all simulated threads on one carrier thread, each until it blocks, in a seeded random order. When none can run,
 * the clock jumps to the next deadline.
 *
 * <p>A JVM has one simulator, because rewritten classes call it statically. Only its own threads may use it, so nothing
 * here or in the network needs a lock.
 */
public final class Simulator {
    private static final Simulator INSTANCE = new Simulator();

    private static final long NANOS_PER_STEP = 2_000;
    private static final long SERVICE_POLL_NANOS = 100_000;

    /** A thread that reads the clock so often without blocking is busy. It may be spinning until a deadline. */
    private static final int BUSY_CLOCK_READS = 500;

    private static final long NANOS_PER_BUSY_READ = 20_000;

    /** Each run starts at the same wall time, and at a multiple of this virtual time. */
    private static final long RUN_ALIGNMENT_NANOS = Duration.ofHours(1).toNanos();

    private static final long START_MILLIS =
            Instant.parse("2027-03-01T10:00:00Z").toEpochMilli();
    private static final long MAX_DELAY_NANOS = Duration.ofDays(3_650).toNanos();

    private final Timers timers = new Timers();
    private final List<SimulatedThread> ready = new ArrayList<>();
    private final Queue<SimulatedThread> wokenFromOutside = new ConcurrentLinkedQueue<>();
    private final List<SimulatedThread> atMonitors = new ArrayList<>();
    private final Map<Long, SimulatedThread> byVisibleThread = new ConcurrentHashMap<>();
    private final NavigableMap<Long, Long> nanosByRealMillis = new TreeMap<>();
    private final AtomicLong steps = new AtomicLong();
    private SplittableRandom random = new SplittableRandom(0);
    private @Nullable Thread carrier;

    /** The real threads that wake now and then, such as the JDK's cleaner. */
    private Thread[] serviceThreads = {};

    private @Nullable SimulatedThread running;
    private long nanos;
    private int clockReads;
    private int openInitializers;
    private long wallOffsetMillis;
    private long lastRealMillis;

    private Simulator() {}

    /** The simulator of this JVM. */
    public static Simulator get() {
        return INSTANCE;
    }

    /**
     * Runs a task in a new process on a machine without a network, and all that it starts, until the task ends. The
     * calling thread is the carrier. Processes that the task has left are killed.
     */
    public <T> T run(long seed, Callable<T> task) {
        carrier = Thread.currentThread();
        serviceThreads = Thread.getAllStackTraces().keySet().stream()
                .filter(Simulator::isWaiting)
                .toArray(Thread[]::new);
        random = new SplittableRandom(seed);
        nanos += RUN_ALIGNMENT_NANOS - nanos % RUN_ALIGNMENT_NANOS;
        wallOffsetMillis = START_MILLIS - nanos / 1_000_000;
        nanosByRealMillis.clear();
        Machine machine = new Machine("test", InetAddress.getLoopbackAddress(), Duration.ZERO);
        CompletableFuture<T> result = new SimulatedProcess(machine, "test").submit("main", task);
        try {
            while (!result.isDone()) {
                step();
            }
            return result.join();
        } finally {
            byVisibleThread.values().stream()
                    .map(thread -> thread.process)
                    .distinct()
                    .toList()
                    .forEach(SimulatedProcess::kill);
            ready.clear();
            timers.clear();
        }
    }

    private void step() {
        steps.lazySet(steps.get() + 1);
        if (ready.isEmpty()) {
            awaitServiceThreads();
        }
        collectWoken();
        for (Timers.Timer due; (due = timers.poll(nanos)) != null; ) {
            due.fire();
        }
        if (!ready.isEmpty()) {
            int chosen = random.nextInt(ready.size());
            SimulatedThread thread = ready.get(chosen);
            ready.set(chosen, ready.get(ready.size() - 1));
            ready.remove(ready.size() - 1);
            resume(thread);
        } else {
            jump();
        }
    }

    /** One that runs may hold a lock for which a simulated thread waits. That wait must take no virtual time. */
    private void awaitServiceThreads() {
        for (Thread thread : serviceThreads) {
            while (!isWaiting(thread) && thread.isAlive()) {
                LockSupport.parkNanos(SERVICE_POLL_NANOS);
            }
        }
    }

    private static boolean isWaiting(Thread thread) {
        Thread.State state = thread.getState();
        return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    }

    private void resume(SimulatedThread thread) {
        if (thread.process.isKilled()) {
            return;
        }
        if (thread.process.isFrozen()) {
            thread.process.held.add(thread);
            return;
        }
        nanos += NANOS_PER_STEP;
        clockReads = 0;
        // An initializer that has thrown is still counted.
        openInitializers = 0;
        running = thread;
        thread.resume();
        running = null;
        if (VirtualThreads.waitsForMonitor(thread.virtual) && !ready.contains(thread) && !thread.process.isKilled()) {
            atMonitors.add(thread);
        }
    }

    private void collectWoken() {
        for (SimulatedThread woken; (woken = wokenFromOutside.poll()) != null; ) {
            wake(woken);
        }
        for (SimulatedThread thread : atMonitors) {
            if (VirtualThreads.canBeUnblocked(thread.virtual)) {
                VirtualThreads.unblockListed();
                return;
            }
        }
    }

    private void jump() {
        Timers.Timer next = timers.poll(Long.MAX_VALUE);
        if (next == null) {
            throw new IllegalStateException("deadlock: no thread can run, and none waits for a time");
        }
        long realMillis = System.currentTimeMillis();
        if (realMillis != lastRealMillis) {
            lastRealMillis = realMillis;
            nanosByRealMillis.put(realMillis, nanos);
        }
        nanos = Math.max(nanos, next.dueNanos);
        next.fire();
    }

    void wake(SimulatedThread thread) {
        if (Thread.currentThread() == carrier || isSimulated()) {
            atMonitors.remove(thread);
            ready.add(thread);
        } else {
            wokenFromOutside.add(thread);
        }
    }

    /** Starts a thread in a process. */
    public void start(SimulatedProcess process, Thread visible) {
        if (process.isKilled()) {
            return;
        }
        SimulatedThread thread = new SimulatedThread(this, process, visible);
        if (byVisibleThread.putIfAbsent(visible.threadId(), thread) != null) {
            throw new IllegalThreadStateException(visible.getName() + " has already started");
        }
        process.threads.add(thread);
        thread.virtual.start();
    }

    void forget(SimulatedThread thread) {
        byVisibleThread.remove(thread.visible.threadId());
        thread.process.threads.remove(thread);
        atMonitors.remove(thread);
    }

    /** Whether the calling thread is a simulated one. Any thread may call this. */
    public boolean isSimulated() {
        SimulatedThread current = running;
        return current != null && current.virtual == Thread.currentThread();
    }

    /** Counts the class initializers that a simulated thread enters and leaves. Any thread may call this. */
    public void countInitializers(int change) {
        if (isSimulated()) {
            openInitializers += change;
        }
    }

    /** Whether the running thread initializes a class. Only a JVM's first run does that, so it must leave no trace there. */
    public boolean isInitializing() {
        return openInitializers > 0;
    }

    /** The process of the calling thread, which must be a simulated one. */
    public SimulatedProcess currentProcess() {
        if (!isSimulated()) {
            throw new IllegalStateException(Thread.currentThread() + " is not a simulated thread");
        }
        return requireNonNull(running).process;
    }

    /** The calling thread as its program knows it. Any thread may call this. */
    public Thread visibleThread() {
        Thread actual = Thread.currentThread();
        SimulatedThread current = running;
        return current != null && current.virtual == actual ? current.visible : actual;
    }

    /** The thread that runs the code of the given one. Any thread may call this. */
    public Thread actualThread(Thread visible) {
        SimulatedThread thread = byVisibleThread.get(visible.threadId());
        return thread == null ? visible : thread.virtual;
    }

    /** Runs an action on the carrier after a delay. The action must not block. */
    public Future<?> schedule(long delayNanos, Runnable action) {
        return timers.add(nanos + Math.min(delayNanos, MAX_DELAY_NANOS), action);
    }

    /** The virtual time, which never goes back. */
    public long nanos() {
        return nanos;
    }

    /** The virtual time for a program that reads its clock. */
    public long readClock() {
        if (!isInitializing() && ++clockReads > BUSY_CLOCK_READS) {
            nanos += NANOS_PER_BUSY_READ;
        }
        return nanos;
    }

    /** Lets other threads run if the caller has been busy for long, as an operating system would. */
    @SuppressWarnings("ThreadPriorityCheck") // Here a yield is certain to reach the scheduler.
    public void preemptIfBusy() {
        if (clockReads > 2 * BUSY_CLOCK_READS && isSimulated()) {
            Thread.yield();
        }
    }

    /** The virtual time at a real time of this run, such as the modification time of a file. */
    public long nanosAt(long realMillis) {
        Map.Entry<Long, Long> later = nanosByRealMillis.ceilingEntry(realMillis);
        return later == null ? nanos : later.getValue();
    }

    long wallOffsetMillis() {
        return wallOffsetMillis;
    }

    /** The source of this run's scheduling decisions and network delays. */
    public SplittableRandom random() {
        return random;
    }

    /** A count that grows while the simulation makes progress. Any thread may call this. */
    public long steps() {
        return steps.get();
    }

    /** The stack of the thread that runs, for a watchdog that sees no progress. */
    public List<StackTraceElement> runningStack() {
        SimulatedThread current = running;
        Thread thread = current != null ? current.virtual : carrier;
        return thread == null ? List.of() : List.of(thread.getStackTrace());
    }
}
