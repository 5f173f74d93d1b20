package io.pharos.broker.consume.pop;

import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fills the plan of one pop with the messages whose keys have their turn. Runs get only the room that all turns leave, so they
 * delay no other key. Not thread-safe.
 */
final class KeySelection {
    /** Bounds an attempt whose messages are filtered out or gone. */
    private static final int MAX_TURNS = 4_096;

    private final PopContext context;
    private final PopPlan plan;
    private final PendingKeys index;
    private final Map<KeyQueue, List<Long>> skipped = new LinkedHashMap<>();

    /** The admitted messages that are being read, in the order of their queues and offsets. */
    private long[] turn = new long[0];

    private int next;

    /** The messages that turns have added to the plan. */
    private final List<Long> heads = new ArrayList<>();

    KeySelection(PopContext context, PopPlan plan, PendingKeys index) {
        this.context = context;
        this.plan = plan;
        this.index = index;
    }

    /** Whether a pop may find a message. */
    static boolean mayFindMessages(PopContext context, PendingKeys index) throws IOException {
        long nowMillis = context.setup().clock().wallMillis();
        if (index.turns.available() > 0
                || index.queues.stream()
                        .anyMatch(queue ->
                                !index.offerDue(queue, nowMillis, 1).due().isEmpty())) {
            return true;
        }
        boolean hasUnread = KeyScan.hasUnread(context, index);
        index.setFull(hasUnread && !context.keys().hasRoom(index));
        return hasUnread && !index.isFull();
    }

    /** {@code rotation} chooses the queue whose retries come first. */
    void fill(boolean mayLeaseNew, int rotation) throws IOException {
        if (!new KeyScan(context, plan, index).run()) {
            return;
        }
        for (int i = 0; i < index.queues.size() && !plan.isFull(); i++) {
            plan.addDue(index, index.queues.get(Math.floorMod(rotation + i, index.queues.size())));
        }
        if (mayLeaseNew && index.turns.available() > 0 && plan.gate().admitsOthers() && plan.mayFilter()) {
            try {
                // Turns that have delivered nothing may have uncovered a retry, or made room in the index.
                if (takeTurns()) {
                    addRuns();
                    plan.tryAgain();
                }
            } finally {
                while (next < turn.length) {
                    index.turns.giveBack(turn[next++]);
                }
                skipped.forEach((queue, ranges) -> plan.submit(
                        new PopChange.Skip(queue.name, queue.state.position().cursor(), ranges), index::markOutdated));
            }
        }
        plan.addRemaining(index.turns.available());
    }

    /** Returns false if it has stopped before a message. */
    private boolean takeTurns() throws IOException {
        for (int turns = 0; turns < MAX_TURNS && !plan.isFull() && index.turns.available() > 0; turns += turn.length) {
            turn = index.turns.take(plan.room());
            Arrays.sort(turn);
            for (next = 0; next < turn.length; ) {
                if (plan.isFull() || !addNext()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Adds the next messages of the turn that are neighbors in a queue. Returns false if they cannot be read now. */
    private boolean addNext() throws IOException {
        KeyQueue queue = queueOf(turn[next]);
        int count = undeliveredNeighbors(queue, turn, next);
        if (count > 0) {
            return read(queue, KeyQueue.offsetOf(turn[next]), count, record -> {
                long message = turn[next++];
                if (record == null) {
                    index.turns.finish(message);
                } else {
                    plan.addAdmitted(index, queue, record, -1);
                    heads.add(message);
                }
            });
        }
        if (queue.state.lease(KeyQueue.offsetOf(turn[next])) == null) {
            index.turns.finish(turn[next]);
        }
        next++;
        return true;
    }

    /** Divides the remaining room among the keys of this response that have further messages. */
    private void addRuns() throws IOException {
        int maxRun = plan.isFull() || index.rule.limit() > 1 ? 1 : plan.maxRun();
        if (maxRun == 1) {
            return;
        }
        heads.removeIf(head -> index.turns.peekAfter(head, 1).length == 0);
        for (int i = 0; i < heads.size() && !plan.isFull(); i++) {
            int share = (plan.room() - 1) / (heads.size() - i) + 1;
            addRun(heads.get(i), Math.min(maxRun - 1, share));
        }
    }

    /** A run stays in one queue, so its order is that of the response. It has only first deliveries. */
    private void addRun(long head, int max) throws IOException {
        KeyQueue queue = queueOf(head);
        long[] waiting = index.turns.peekAfter(head, max);
        int[] added = {0};
        boolean continues = true;
        while (continues && added[0] < waiting.length && !plan.isFull()) {
            int count = queueOf(waiting[added[0]]).equals(queue) ? undeliveredNeighbors(queue, waiting, added[0]) : 0;
            continues = count > 0
                    && read(queue, KeyQueue.offsetOf(waiting[added[0]]), count, record -> {
                        index.turns.extendRun(head);
                        if (record == null) {
                            index.turns.finish(waiting[added[0]]);
                        } else {
                            plan.addAdmitted(index, queue, record, KeyQueue.offsetOf(head));
                        }
                        added[0]++;
                    });
        }
    }

    private KeyQueue queueOf(long message) {
        return index.queues.get(KeyQueue.positionOf(message));
    }

    /** How many messages from a position on one read can fetch. */
    private static int undeliveredNeighbors(KeyQueue queue, long[] messages, int from) {
        int count = 0;
        while (from + count < messages.length
                && count < PopMessage.MAX_MESSAGES
                && messages[from + count] == messages[from] + count
                && queue.state.isUndelivered(KeyQueue.offsetOf(messages[from]) + count)) {
            count++;
        }
        return count;
    }

    /**
     * Reads some or all of a range, and passes on a record for each offset in turn. It is null for a message that the filter has
     * rejected or that is gone, which is skipped. Returns false if nothing can be read now.
     */
    private boolean read(KeyQueue queue, long from, int count, Consumer<@Nullable MessageRecord> each)
            throws IOException {
        TagFilter filter = plan.filterFor(queue.name);
        ReadResult found = plan.readNew(
                queue.name,
                from,
                count,
                filter.equals(TagFilter.ALL) ? filter : new Until(filter, from + count),
                from + count,
                true);
        if (found == null || found.next() <= from) {
            return false;
        }
        long end = Math.min(found.next(), from + count);
        long offset = from;
        for (ByteBuffer buffer : found.buffers()) {
            for (MessageRecord record : Records.of(buffer)) {
                if (record.queueOffset() < end) {
                    skip(queue, offset, record.queueOffset(), each);
                    each.accept(record);
                    offset = record.queueOffset() + 1;
                }
            }
        }
        skip(queue, offset, end, each);
        return true;
    }

    private void skip(KeyQueue queue, long from, long to, Consumer<@Nullable MessageRecord> each) {
        if (from < to) {
            skipped.computeIfAbsent(queue, same -> new ArrayList<>()).addAll(List.of(from, to));
        }
        for (long offset = from; offset < to; offset++) {
            each.accept(null);
        }
    }

    /** Ends a filtered read at an offset, where it would search on for further matches. */
    private static final class Until implements TagFilter, RecordFilter {
        private final TagFilter filter;
        private final long end;
        private boolean isAtEnd;

        Until(TagFilter filter, long end) {
            this.filter = filter;
            this.end = end;
        }

        @Override
        public boolean matches(long tagsCode) {
            return filter.matches(tagsCode);
        }

        @Override
        public boolean accepts(MessageRecord record) {
            isAtEnd = record.queueOffset() + 1 >= end;
            return record.queueOffset() < end
                    && (!(filter instanceof RecordFilter byRecord) || byRecord.accepts(record));
        }

        @Override
        public boolean isOutOfTime() {
            return isAtEnd || (filter instanceof RecordFilter byRecord && byRecord.isOutOfTime());
        }
    }
}
