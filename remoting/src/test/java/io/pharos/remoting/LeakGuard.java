package io.pharos.remoting;

import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetectorFactory;
import io.netty.util.ResourceLeakTracker;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Tracks every buffer of every test, and fails a test class if an unreachable buffer was not released. JUnit discovers
 * this extension automatically, before Netty loads a class that would keep another detector. A leak that is detected
 * late is blamed on a later class, but no build passes with a leak.
 */
public final class LeakGuard implements BeforeAllCallback, AfterAllCallback {
    private static final int COLLECTIONS = 50;
    private static final long TIMEOUT_MILLIS = 200;
    private static final Queue<String> REPORTS = new ConcurrentLinkedQueue<>();
    private static final List<Detector<?>> DETECTORS = new CopyOnWriteArrayList<>();

    static {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        ResourceLeakDetectorFactory.setResourceLeakDetectorFactory(new Detectors());
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (ResourceLeakDetector.getLevel() != ResourceLeakDetector.Level.PARANOID) {
            throw new IllegalStateException("somebody has switched the leak detection off");
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        List<String> leaks = leaks();
        if (!leaks.isEmpty()) {
            throw new AssertionError("not released: " + String.join("\n", leaks));
        }
    }

    /** Collects garbage, and returns the leaks since the last call. */
    static List<String> leaks() throws InterruptedException {
        collectGarbage();
        DETECTORS.forEach(Detector::reportLeaks);
        List<String> found = new ArrayList<>();
        for (String report = REPORTS.poll(); report != null; report = REPORTS.poll()) {
            found.add(report);
        }
        return found;
    }

    /** Returns when what was unreachable at the call has been enqueued. */
    @SuppressWarnings("ReferenceEquality")
    private static void collectGarbage() throws InterruptedException {
        ReferenceQueue<Object> queue = new ReferenceQueue<>();
        // Twice, because the first sentinel may be enqueued before another reference of the same collection.
        for (int round = 0; round < 2; round++) {
            Reference<Object> sentinel = new PhantomReference<>(new Object(), queue);
            boolean collected = false;
            for (int i = 0; i < COLLECTIONS && !collected; i++) {
                System.gc();
                collected = queue.remove(TIMEOUT_MILLIS) == sentinel;
            }
            if (!collected) {
                throw new IllegalStateException("the JVM collects no garbage");
            }
        }
    }

    private static final class Detectors extends ResourceLeakDetectorFactory {
        @Override
        @SuppressWarnings("deprecation") // Abstract in Netty, although it is no longer called.
        public <T> ResourceLeakDetector<T> newResourceLeakDetector(Class<T> type, int interval, long ignored) {
            return newResourceLeakDetector(type, interval);
        }

        @Override
        public <T> ResourceLeakDetector<T> newResourceLeakDetector(Class<T> type, int interval) {
            Detector<T> detector = new Detector<>(type, interval);
            DETECTORS.add(detector);
            return detector;
        }
    }

    private static final class Detector<T> extends ResourceLeakDetector<T> {
        Detector(Class<T> type, int interval) {
            super(type, interval);
        }

        /**
         * Makes Netty report the leaks that the garbage collector found, which it does whenever it tracks an object.
         */
        @SuppressWarnings("unchecked") // Netty never inspects the tracked object.
        void reportLeaks() {
            Object any = new Object();
            ResourceLeakTracker<Object> tracker = ((ResourceLeakDetector<Object>) this).track(any);
            if (tracker != null) {
                tracker.close(any);
            }
        }

        @Override
        protected boolean needReport() {
            return true;
        }

        @Override
        protected void reportTracedLeak(String type, String records) {
            REPORTS.add(type + records);
        }

        @Override
        protected void reportUntracedLeak(String type) {
            REPORTS.add(type);
        }
    }
}
