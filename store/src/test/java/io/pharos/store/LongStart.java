package io.pharos.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Measures startup after a crash that left much of the log to recover. Run manually. */
final class LongStart {
    private LongStart() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        long bytes = Long.parseLong(arguments[1]) << 20;
        StoreSettings settings = StoreSettings.in(directory, StoreRig.BROKER);
        String body = "x".repeat(1024);
        MessageStore store = StoreRig.open(settings);
        long began = System.nanoTime();
        int count = 0;
        while (store.logEnd() < bytes) {
            store.append(StoreRig.message("T", count++ % 64, body), false).join();
        }
        print(count + " messages stored", began);
        store.close();
        // As if no checkpoint had been made.
        simulateCrash(directory);
        for (int i = 0; i < 2; i++) {
            began = System.nanoTime();
            store = StoreRig.open(settings);
            store.read("T", 3, 0, 32, 1 << 20, TagFilter.ALL).release();
            print("start to first read, " + store.recordsRead() + " records read", began);
            store.close();
        }
    }

    private static void simulateCrash(Path directory) throws IOException {
        Files.delete(directory.resolve("checkpoint"));
        Files.writeString(directory.resolve("abort"), "1");
    }

    private static void print(String what, long began) {
        System.out.println(String.format(Locale.ROOT, "%-60s %8.1f ms", what, (System.nanoTime() - began) / 1e6));
    }
}
