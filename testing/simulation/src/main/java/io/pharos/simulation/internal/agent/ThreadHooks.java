package io.pharos.simulation.internal.agent;

import io.pharos.simulation.internal.runtime.Simulator;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** What rewritten code calls for threads. A hook that returns true has done the work of the method that it precedes. */
public final class ThreadHooks {
    private static final Simulator SIMULATOR = Simulator.get();

    private ThreadHooks() {}

    /** Precedes {@link Thread#start}. The JDK's own service threads, which have classes of their own, stay real. */
    public static boolean start(Thread thread) {
        Class<?> type = thread.getClass();
        boolean ofProgram = type.getClassLoader() != null
                || type == Thread.class
                || type.getName().equals("java.util.TimerThread");
        if (!ofProgram || !SIMULATOR.isSimulated()) {
            return false;
        }
        SIMULATOR.start(SIMULATOR.currentProcess(), thread);
        return true;
    }

    /** Precedes {@link Thread#interrupt}. */
    public static boolean interrupt(Thread thread) {
        Thread actual = actual(thread);
        if (actual == thread) {
            return false;
        }
        actual.interrupt();
        return true;
    }

    /** Precedes {@link java.util.concurrent.ForkJoinPool#execute(Runnable)}, whose threads all processes would share. */
    public static boolean execute(Runnable task) {
        if (!SIMULATOR.isSimulated()) {
            return false;
        }
        SIMULATOR.currentProcess().spawn("common-pool", task);
        return true;
    }

    /** The thread on which a query such as {@link Thread#isAlive} runs instead. */
    public static Thread actual(Thread thread) {
        return SIMULATOR.actualThread(thread);
    }

    /** Replaces {@link Thread#currentThread}. */
    public static Thread currentThread() {
        return SIMULATOR.visibleThread();
    }

    /** Replaces {@link LockSupport#unpark}. */
    public static void unpark(@Nullable Thread thread) {
        if (thread != null) {
            LockSupport.unpark(actual(thread));
        }
    }

    /** Gives each process its own instance of a library's singleton that has threads. */
    public static Object perProcess(Object shared) {
        return SIMULATOR.isSimulated() ? SIMULATOR.currentProcess().singleton(shared, () -> another(shared)) : shared;
    }

    /** A number in the constructor is a count of threads. Any other argument is taken from the shared instance. */
    private static Object another(Object shared) {
        try {
            Constructor<?> constructor = shared.getClass().getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            Object[] arguments = new Object[constructor.getParameterCount()];
            for (int i = 0; i < arguments.length; i++) {
                Class<?> type = constructor.getParameterTypes()[i];
                arguments[i] = type == int.class ? 1 : fieldOf(shared, type).get(shared);
            }
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot create a second " + shared.getClass(), failure);
        }
    }

    private static Field fieldOf(Object shared, Class<?> type) {
        Field field = Arrays.stream(shared.getClass().getDeclaredFields())
                .filter(candidate -> candidate.getType() == type)
                .findFirst()
                .orElseThrow();
        field.setAccessible(true);
        return field;
    }
}
