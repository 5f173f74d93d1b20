package io.pharos.client.producer;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Messages that wait for a request, oldest first. Not thread-safe. */
final class Lane {
    private final Deque<PendingSend> waiting = new ArrayDeque<>();
    private long bytes;
    private int solos;

    /** Requests in flight with messages of this lane. */
    int requests;

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(PendingSend send) {
        waiting.addLast(send);
        count(send, 1);
    }

    /** Returns the messages of a failed request to the front, in their order. */
    void putBack(List<PendingSend> sends) {
        for (int i = sends.size() - 1; i >= 0; i--) {
            waiting.addFirst(sends.get(i));
            count(sends.get(i), 1);
        }
    }

    /** Whether waiting longer cannot make the next batch larger. */
    boolean hasFullBatch(int maxBytes) {
        return bytes >= maxBytes || solos > 0;
    }

    /** Removes the first message and those after it that can share its request. */
    List<PendingSend> takeBatch(int maxBytes) {
        PendingSend first = waiting.getFirst();
        int count = 0;
        int size = 0;
        // Waiting messages have left the CPU's cache. In a loop that only reads, their cache misses overlap.
        for (PendingSend next : waiting) {
            if (count > 0
                    && (size + next.wireBytes > maxBytes || first.solo || next.solo || next.sysFlag != first.sysFlag)) {
                break;
            }
            size += next.wireBytes;
            count++;
        }
        PendingSend[] batch = new PendingSend[count];
        for (int i = 0; i < count; i++) {
            batch[i] = waiting.removeFirst();
        }
        bytes -= size;
        solos -= first.solo ? 1 : 0;
        return Arrays.asList(batch);
    }

    void forEach(Consumer<PendingSend> action) {
        waiting.forEach(action);
    }

    /** Moves the matching messages to a list. */
    void remove(Predicate<PendingSend> condition, List<PendingSend> removed) {
        waiting.removeIf(send -> {
            boolean matches = condition.test(send);
            if (matches) {
                count(send, -1);
                removed.add(send);
            }
            return matches;
        });
    }

    private void count(PendingSend send, int sign) {
        bytes += (long) sign * send.wireBytes;
        solos += send.solo ? sign : 0;
    }
}
