package io.pharos.simulation.internal.runtime;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;

/** All that the simulator needs of JDK 25's internal class {@code VirtualThread}. */
final class VirtualThreads {
    private static final Class<?> TYPE;
    private static final Constructor<?> CONSTRUCTOR;
    private static final VarHandle STATE;
    private static final VarHandle ON_WAITING_LIST;
    private static final VarHandle NEXT;
    private static final Method TAKE_WAITING_LIST;
    private static final Method UNBLOCK;
    private static final int BLOCKED;
    private static final int WAIT;
    private static final int TIMED_WAIT;

    static {
        try {
            TYPE = Class.forName("java.lang.VirtualThread");
            CONSTRUCTOR = TYPE.getDeclaredConstructor(Executor.class, String.class, int.class, Runnable.class);
            CONSTRUCTOR.setAccessible(true);
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(TYPE, MethodHandles.lookup());
            STATE = lookup.findVarHandle(TYPE, "state", int.class);
            ON_WAITING_LIST = lookup.findVarHandle(TYPE, "onWaitingList", boolean.class);
            NEXT = lookup.findVarHandle(TYPE, "next", TYPE);
            TAKE_WAITING_LIST = TYPE.getDeclaredMethod("takeVirtualThreadListToUnblock");
            TAKE_WAITING_LIST.setAccessible(true);
            UNBLOCK = TYPE.getDeclaredMethod("unblock");
            UNBLOCK.setAccessible(true);
            BLOCKED = constant(lookup, "BLOCKED");
            WAIT = constant(lookup, "WAIT");
            TIMED_WAIT = constant(lookup, "TIMED_WAIT");
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("the simulation needs JDK 25, but runs on " + Runtime.version(), failure);
        }
    }

    private VirtualThreads() {}

    private static int constant(MethodHandles.Lookup lookup, String name) throws ReflectiveOperationException {
        return (int) lookup.findStaticVarHandle(TYPE, name, int.class).get();
    }

    /** An unstarted thread that passes itself to the executor whenever it can run. */
    static Thread create(Executor scheduler, String name, Runnable task) {
        try {
            return (Thread) CONSTRUCTOR.newInstance(scheduler, name, 0, task);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot create a virtual thread", failure);
        }
    }

    static boolean waitsForMonitor(Thread thread) {
        int state = (int) STATE.getVolatile(thread);
        return state == BLOCKED || state == WAIT || state == TIMED_WAIT;
    }

    /** Whether the JVM has listed the thread, because its monitor has become free. */
    static boolean canBeUnblocked(Thread thread) {
        return (boolean) ON_WAITING_LIST.getVolatile(thread);
    }

    /** Schedules the listed threads, in place of the JDK's unblocker thread. It waits unless there is one. */
    static void unblockListed() {
        try {
            for (Object thread = TAKE_WAITING_LIST.invoke(null); thread != null; ) {
                Object next = NEXT.getAndSet(thread, (Object) null);
                ON_WAITING_LIST.setVolatile(thread, false);
                UNBLOCK.invoke(thread);
                thread = next;
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot unblock a virtual thread", failure);
        }
    }
}
