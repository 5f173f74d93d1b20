package io.pharos.store;

import java.nio.file.Path;
import java.util.Locale;

/** Measures the cost of a hundred thousand queues for a checkpoint, startup and the first read. Run manually. */
final class ManyQueues {
    private static final int QUEUES_PER_TOPIC = 8;

    private ManyQueues() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        int queues = Integer.parseInt(arguments[1]);
        StoreSettings settings = StoreSettings.in(directory, StoreRig.BROKER).withSizes(1 << 30, 300_000);
        try (MessageStore store = StoreRig.open(settings)) {
            long began = System.nanoTime();
            for (int i = 0; i < queues; i++) {
                store.append(StoreRig.message("topic-" + i / QUEUES_PER_TOPIC, i % QUEUES_PER_TOPIC, "x"), false)
                        .join();
            }
            print("first message of each queue", began);
            for (int i = 0; i < 3; i++) {
                began = System.nanoTime();
                long until = began + 1_000_000_000L;
                store.checkpoint(() -> System.nanoTime() < until);
                print("checkpoint, all queues new, for a second", began);
            }
            for (int changed : new int[] {0, 10, 1_000, queues}) {
                for (int i = 0; i < changed; i++) {
                    store.append(StoreRig.message("topic-" + i / QUEUES_PER_TOPIC, i % QUEUES_PER_TOPIC, "x"), false)
                            .join();
                }
                began = System.nanoTime();
                long until = began + 1_000_000_000L;
                store.checkpoint(() -> System.nanoTime() < until);
                print("checkpoint, " + changed + " queues changed", began);
            }
        }
        long began = System.nanoTime();
        try (MessageStore store = StoreRig.open(settings)) {
            print("start", began);
            began = System.nanoTime();
            store.read("topic-77", 3, 0, 32, 1 << 20, TagFilter.ALL).release();
            print("first read of a queue", began);
            began = System.nanoTime();
            while (!store.checkpoint()) {
                print("a checkpoint left something", began);
            }
            print("checkpoint of everything", began);
            for (int i = 0; i < 10; i++) {
                store.append(StoreRig.message("topic-77", 3, "x"), false).join();
                began = System.nanoTime();
                store.checkpoint();
                print("checkpoint, one queue changed", began);
            }
        }
        began = System.nanoTime();
        StoreRig.open(settings).close();
        print("start after a proper stop, and stop", began);
    }

    private static void print(String what, long began) {
        System.out.println(String.format(Locale.ROOT, "%-40s %8.1f ms", what, (System.nanoTime() - began) / 1e6));
    }
}
