package io.pharos.client.producer;

import java.util.ArrayDeque;
import java.util.ArrayList;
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
        PendingSend first = takeFirst();
        List<PendingSend> batch = new ArrayList<>();
        batch.add(first);
        int size = first.message.wireBytes();
        while (!first.solo && !waiting.isEmpty()) {
            PendingSend next = waiting.getFirst();
            size += next.message.wireBytes();
            if (size > maxBytes || next.solo || next.message.sysFlag() != first.message.sysFlag()) {
                break;
            }
            batch.add(takeFirst());
        }
        return batch;
    }

    PendingSend takeFirst() {
        PendingSend send = waiting.removeFirst();
        count(send, -1);
        return send;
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
        bytes += (long) sign * send.message.wireBytes();
        solos += send.solo ? sign : 0;
    }
}
