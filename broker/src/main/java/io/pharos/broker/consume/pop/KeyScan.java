package io.pharos.broker.consume.pop;

import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadPermit;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Extends a {@link PendingKeys} for one attempt of a pop, by a bounded amount of work. It merges the queues in the order of the
 * log, so a key keeps its order even if its messages are in several queues. Not thread-safe.
 */
final class KeyScan {
    /** With so many keys to choose from, reading further ahead would only scatter the deliveries over the log. */
    private static final int ENOUGH_KEYS = 2_048;

    private static final int MIN_MESSAGES = 4_096;
    private static final int MESSAGES_PER_DELIVERY = 32;
    private static final long MAX_BYTES = 16 << 20;
    private static final int BYTES_PER_READ = 1 << 20;
    private static final int MIN_PER_READ = 16;
    private static final int MESSAGES_PER_CHECK = 256;

    private final PopContext context;
    private final PopPlan plan;
    private final PendingKeys index;
    private long messagesLeft;
    private long bytesLeft = MAX_BYTES;
    private int merged;
    private boolean needsDisk;

    KeyScan(PopContext context, PopPlan plan, PendingKeys index) {
        this.context = context;
        this.plan = plan;
        this.index = index;
        messagesLeft = Math.max(MIN_MESSAGES, MESSAGES_PER_DELIVERY * plan.room());
    }

    /** Whether the index lacks a message that its queues have. */
    static boolean hasUnread(PopContext context, PendingKeys index) throws IOException {
        for (KeyQueue queue : index.queues) {
            if (queue.buffered() > 0 || queue.nextToRead() < endOf(context, queue)) {
                return true;
            }
        }
        return false;
    }

    private static long endOf(PopContext context, KeyQueue queue) throws IOException {
        return context.source()
                .orderedEnd(queue.name.group(), queue.name.topic(), queue.name.queueId(), queue.nextToRead());
    }

    /** Returns false if it needs a thread that may wait for the disk. */
    boolean run() throws IOException {
        index.setFull(false);
        boolean continues = hasUnread(context, index) && wantsMore();
        while (continues) {
            continues = merge();
        }
        return !needsDisk;
    }

    private boolean wantsMore() {
        int available = index.turns.available();
        if (available >= ENOUGH_KEYS) {
            return false;
        }
        boolean hasRoom = context.keys().hasRoom(index);
        index.setFull(!hasRoom && available == 0);
        return hasRoom;
    }

    /**
     * Indexes the messages up to the newest that is buffered now. A queue that proves empty after this moment can get no
     * older one. Returns whether a further round is needed.
     */
    private boolean merge() throws IOException {
        long horizon =
                index.queues.stream().mapToLong(KeyQueue::lastLogOffset).max().orElse(-1);
        PriorityQueue<KeyQueue> byAge = new PriorityQueue<>(Comparator.comparingLong(KeyQueue::firstLogOffset));
        for (KeyQueue queue : index.queues) {
            if (!enqueue(queue, byAge)) {
                return false;
            }
        }
        while (!byAge.isEmpty() && byAge.element().firstLogOffset() <= horizon) {
            KeyQueue oldest = byAge.remove();
            oldest.moveFirstTo(index.turns);
            if ((++merged % MESSAGES_PER_CHECK == 0 && !wantsMore()) || !enqueue(oldest, byAge)) {
                return false;
            }
        }
        return !byAge.isEmpty();
    }

    /** Adds a queue unless it is at its end. Returns false if its next message cannot be read now. */
    private boolean enqueue(KeyQueue queue, PriorityQueue<KeyQueue> byAge) throws IOException {
        while (queue.buffered() == 0) {
            long from = queue.nextToRead();
            long unread = endOf(context, queue) - from;
            if (unread <= 0) {
                return true;
            }
            if (messagesLeft <= 0 || bytesLeft <= 0) {
                plan.tryAgain();
                return false;
            }
            int share = Math.max(MIN_PER_READ, MIN_MESSAGES / index.queues.size());
            if (!readWithinQuota(queue, from, (int) Math.min(unread, share))) {
                return false;
            }
        }
        return byAge.add(queue);
    }

    /** A group's quota of cold bytes goes to its deliveries first. */
    private boolean readWithinQuota(KeyQueue queue, long from, int messages) throws IOException {
        ReadPacer pacer = plan.pacer();
        if (pacer == null
                || !pacer.limits(ReadPacer.Unit.COLD_BYTES)
                || !ReadPermit.isCold(
                        context.source(), new QueueName(queue.name.topic(), queue.name.queueId()), from)) {
            return read(queue, from, messages, BYTES_PER_READ);
        }
        int granted = index.turns.available() > 0 ? 0 : pacer.take(ReadPacer.Unit.COLD_BYTES, BYTES_PER_READ);
        if (granted == 0) {
            return false;
        }
        try {
            return read(queue, from, messages, granted);
        } finally {
            pacer.settle(ReadPacer.Unit.COLD_BYTES, granted, queue.bytesRead());
        }
    }

    private boolean read(KeyQueue queue, long from, int messages, int bytes) throws IOException {
        long to = from;
        long min = 0;
        List<Long> missing;
        HeldKeys held = context.source().heldKeys(queue.name.group(), queue.name.topic());
        queue.beginRead(messages, bytes, record -> index.isHeld(record, held));
        try {
            ReadResult found =
                    plan.read(new QueueRead(queue.name.topic(), queue.name.queueId(), from, messages, bytes, queue));
            needsDisk = found == null;
            if (found != null) {
                to = Math.max(from, found.next());
                min = found.min();
            }
        } finally {
            missing = queue.endRead(from, to);
        }
        if (!missing.isEmpty()) {
            endMissing(queue, from < min ? List.of(0L, to) : missing);
        }
        messagesLeft -= Math.max(MIN_PER_READ, queue.buffered());
        bytesLeft -= queue.bytesRead();
        return to > from;
    }

    /** The messages of these ranges have expired or were dropped, or they are corrupt. */
    private void endMissing(KeyQueue queue, List<Long> ranges) {
        for (int i = 0; i < ranges.size(); i += 2) {
            plan.endLeases(index, queue, ranges.get(i), ranges.get(i + 1));
        }
        plan.submit(new PopChange.Skip(queue.name, queue.state.position().cursor(), ranges), index::markOutdated);
    }
}
