package io.pharos.store;

import io.pharos.protocol.message.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A process that stores messages from several threads until it is killed. It prints a line with the number and the
 * queue offset of each acknowledged message.
 */
final class WriterProcess {
    static final int SEGMENT = 256 * 1024;
    static final int ENTRIES = 700;
    static final String STARTING = "starting";
    static final String READY = "ready";

    private static final int THREADS = 6;
    private static final int LONGEST_BATCH = 5;

    private WriterProcess() {}

    static StoreSettings settings(Path directory, boolean sync) {
        return StoreRig.settings(directory).withSizes(SEGMENT, ENTRIES).withSyncFlush(sync);
    }

    public static void main(String[] arguments) throws Exception {
        long first = Long.parseLong(arguments[1]);
        print(STARTING);
        MessageStore store = StoreRig.open(settings(Path.of(arguments[0]), Boolean.parseBoolean(arguments[2])));
        print(READY);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            long from = first + i;
            Thread thread = new Thread(() -> write(store, from));
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private static void write(MessageStore store, long from) {
        SplittableRandom random = new SplittableRandom(from);
        // A thread keeps to one queue, so that a batch may follow from the numbers.
        long step = (long) THREADS * NumberedMessage.QUEUES;
        long number = from;
        while (true) {
            int count = random.nextInt(4) == 0 ? 1 + random.nextInt(LONGEST_BATCH) : 1;
            List<Message> batch = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                batch.add(NumberedMessage.message(number + i * step));
            }
            // What survives a kill does not depend on whether the producer waits for the flush.
            Appended appended = store.appendAll(batch, from % 2 == 0).join();
            StringBuilder lines = new StringBuilder();
            for (int i = 0; i < count && appended.durable(); i++) {
                lines.append(number + i * step)
                        .append(' ')
                        .append(appended.queueOffset() + i)
                        .append(i < count - 1 ? "\n" : "");
            }
            if (lines.length() > 0) {
                print(lines.toString());
            }
            number += count * step;
        }
    }

    private static void print(String lines) {
        synchronized (System.out) {
            System.out.println(lines);
            System.out.flush();
        }
    }
}
