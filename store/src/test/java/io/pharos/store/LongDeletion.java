package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.protocol.message.Message;
import io.pharos.store.file.DiskSpace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Measures how the deletion of segments affects the latency of concurrent appends. Run manually. */
final class LongDeletion {
    private static final int SEGMENT = 1 << 30;
    private static final int SEGMENTS = 4;
    private static final int BATCH = 64;
    private static final int PER_SECOND = 2_000;
    private static final int SECONDS = 15;
    private static final String BODY = "x".repeat(1024);

    private LongDeletion() {}

    public static void main(String[] arguments) throws Exception {
        StoreSettings settings =
                StoreSettings.in(Path.of(arguments[0]), StoreRig.BROKER).withSizes(SEGMENT, 300_000);
        AtomicReference<DiskSpace.Use> use = new AtomicReference<>(new DiskSpace.Use(16L * SEGMENT, 16L * SEGMENT));
        try (MessageStore store = MessageStore.open(
                settings,
                RetentionSettings.DEFAULT,
                ReadLimits.DEFAULT,
                1L << 30,
                Clock.system(),
                (topic, queue, next) -> {},
                path -> Objects.requireNonNull(use.get()))) {
            while (store.logEnd() < (long) SEGMENT * SEGMENTS) {
                List<Message> batch = new ArrayList<>();
                for (int i = 0; i < BATCH; i++) {
                    batch.add(StoreRig.message("T", 0, BODY));
                }
                store.appendAll(batch, false).join();
            }
            while (!store.checkpoint()) {
                print("checkpoint left something", store);
            }
            measure("nothing is deleted", store);
            use.set(new DiskSpace.Use(28L * SEGMENT, 4L * SEGMENT));
            measure("segments are deleted", store);
        }
    }

    private static void measure(String what, MessageStore store) throws InterruptedException {
        long[] took = new long[PER_SECOND * SECONDS];
        long began = System.nanoTime();
        for (int i = 0; i < took.length; i++) {
            long due = began + TimeUnit.SECONDS.toNanos(i) / PER_SECOND;
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            store.append(StoreRig.message("T", 0, BODY), false).join();
            took[i] = System.nanoTime() - Math.max(due, began);
        }
        Arrays.sort(took);
        print(
                String.format(
                        Locale.ROOT,
                        "%-22s p50 %6.0f us, p99 %6.0f us, longest %6.1f ms",
                        what,
                        took[took.length / 2] / 1e3,
                        took[took.length / 100 * 99] / 1e3,
                        took[took.length - 1] / 1e6),
                store);
    }

    private static void print(String what, MessageStore store) {
        System.out.println(what + "; the log begins at " + store.logStart());
    }
}
