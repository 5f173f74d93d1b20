package io.pharos.broker.consume.pop.keys;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which unfinished messages may be in flight. A message first <em>waits</em> behind the earlier ones of its key. Keys
 * that are below their limit take turns, and a turn <em>admits</em> one message until it is finished.
 *
 * <p>With a limit of 1, the next messages of a key can follow an admitted one as its <em>run</em>. The key's next turn comes
 * when all of them are finished, or when the run has ended and its rest waits again.
 *
 * <p>Keys and messages are numbers other than 0. Thread-safe; it calls nothing while it holds its lock.
 */
public final class KeyTurns {
    /** The messages without a key take turns as one key that has no limit. */
    public static final long NO_KEY = 1;

    private static final long[] NONE = new long[0];

    private final int limit;
    private final Map<Long, KeyBacklog> backlogs = new HashMap<>();

    /** Exactly the backlogs whose key is below its limit. */
    private final Deque<KeyBacklog> ready = new ArrayDeque<>();

    /** Admitted messages that a pop could not deliver. */
    private final Deque<Long> returned = new ArrayDeque<>();

    private final LongMap keyByAdmitted = new LongMap();
    private final LongMap admittedByKey = new LongMap();
    private final Map<Long, Run> runsByKey = new HashMap<>();
    private long backlogBytes;
    private long runBytes;
    private long waiting;

    /** Whether an acknowledgement follows those of the earlier messages of its run. */
    public enum AckOrder {
        IN_ORDER,
        /** It may have overtaken them on its way. */
        EARLY,
        REFUSED
    }

    /** {@code limit} is the most admitted messages of a key. */
    public KeyTurns(int limit) {
        this.limit = limit;
    }

    /** Appends a message to those of its key. */
    public synchronized void add(long key, long message) {
        KeyBacklog backlog = backlogs.computeIfAbsent(key, KeyBacklog::new);
        if (backlog.size() == 0 && isBelowLimit(key)) {
            ready.add(backlog);
        }
        backlogBytes -= backlog.bytes();
        backlog.add(message);
        backlogBytes += backlog.bytes();
        waiting++;
    }

    /** As {@link #add}, for a message that was delivered before. It needs no turn, but keeps its key's order and limit. */
    public synchronized void addDelivered(long key, long message) {
        if (isBelowLimit(key) && !backlogs.containsKey(key)) {
            admit(key, message);
        } else {
            add(key, message);
        }
    }

    /** Admits the next messages. Returned ones come first and alone, so that no others can overtake them again. */
    public synchronized long[] take(int max) {
        long[] taken = new long[max];
        int count = 0;
        boolean hasReturned = !returned.isEmpty();
        while (count < max && !(hasReturned ? returned : ready).isEmpty()) {
            taken[count++] = hasReturned ? returned.remove() : takeTurn();
        }
        return Arrays.copyOf(taken, count);
    }

    private long takeTurn() {
        KeyBacklog backlog = ready.remove();
        long message = admitFirst(backlog);
        if (backlog.size() > 0 && isBelowLimit(backlog.key)) {
            ready.add(backlog);
        }
        return message;
    }

    private long admitFirst(KeyBacklog backlog) {
        backlogBytes -= backlog.bytes();
        long message = backlog.remove();
        backlogBytes += backlog.bytes();
        waiting--;
        admit(backlog.key, message);
        if (backlog.size() == 0) {
            backlogs.remove(backlog.key);
        }
        return message;
    }

    /** The next messages that could follow an admitted one in its run. */
    public synchronized long[] peekAfter(long head, int max) {
        long key = keyByAdmitted.get(head);
        KeyBacklog backlog = key == NO_KEY ? null : backlogs.get(key);
        return backlog == null ? NONE : backlog.peek(max);
    }

    /** Admits the first message of {@link #peekAfter}, whose number must be higher than those in the run. */
    public synchronized void extendRun(long head) {
        long key = keyByAdmitted.get(head);
        Run run = runsByKey.get(key);
        if (run == null) {
            run = new Run(head);
            runsByKey.put(key, run);
            runBytes += run.bytes();
        }
        run.add(admitFirst(requireNonNull(backlogs.get(key))));
        runBytes += Run.BYTES_PER_MESSAGE;
    }

    /** Ends the run whose next message this is, if any. Returns the later messages, which wait for their turns again. */
    public synchronized long[] endRun(long message) {
        long key = keyByAdmitted.get(message);
        Run run = removeRun(key);
        long[] rest = run == null ? NONE : run.after(message);
        for (int i = rest.length - 1; i >= 0; i--) {
            KeyBacklog backlog = backlogs.computeIfAbsent(key, KeyBacklog::new);
            backlogBytes -= backlog.bytes();
            backlog.addFirst(rest[i]);
            backlogBytes += backlog.bytes();
            waiting++;
            keyByAdmitted.put(rest[i], 0);
            admittedByKey.put(key, admittedByKey.get(key) - 1);
        }
        return rest;
    }

    private @Nullable Run removeRun(long key) {
        Run run = runsByKey.isEmpty() ? null : runsByKey.remove(key);
        runBytes -= run == null ? 0 : run.bytes();
        return run;
    }

    private @Nullable Run runOf(long key) {
        return runsByKey.isEmpty() ? null : runsByKey.get(key);
    }

    /** Whether a message is admitted, and waits for no earlier one of its run. */
    public synchronized boolean hasTurn(long message) {
        long key = keyByAdmitted.get(message);
        Run run = runOf(key);
        return key != 0 && (run == null || run.isNext(message));
    }

    /** Notes a consumer's acknowledgement before it is stored. After one refusal, no other of that run is {@code EARLY}. */
    public synchronized AckOrder acknowledge(long message, boolean mayWait) {
        Run run = runsByKey.isEmpty() ? null : runOf(keyByAdmitted.get(message));
        return run == null ? AckOrder.IN_ORDER : run.acknowledge(message, mayWait);
    }

    private void admit(long key, long message) {
        keyByAdmitted.put(message, key);
        admittedByKey.put(key, admittedByKey.get(key) + 1);
    }

    private boolean isBelowLimit(long key) {
        return key == NO_KEY || admittedByKey.get(key) < limit;
    }

    /** A message that was taken stays admitted, and is taken again. Its run ends. */
    public synchronized void giveBack(long message) {
        long[] unused = endRun(message);
        returned.add(message);
    }

    /** Ends a message's admission, if it has one. Returns whether that makes its key the only one that is ready. */
    public synchronized boolean finish(long message) {
        long key = keyByAdmitted.put(message, 0);
        if (key == 0) {
            return false;
        }
        long before = admittedByKey.put(key, admittedByKey.get(key) - 1);
        Run run = before == 1 ? removeRun(key) : runOf(key);
        if (run != null) {
            run.finish(message);
        }
        KeyBacklog backlog = before == limit && key != NO_KEY ? backlogs.get(key) : null;
        return backlog != null && ready.add(backlog) && ready.size() == 1;
    }

    /** 0 unless the message is admitted. */
    public synchronized long keyOf(long message) {
        return keyByAdmitted.get(message);
    }

    /** At least this many messages can be taken. */
    public synchronized int available() {
        return ready.size() + returned.size();
    }

    public synchronized long waiting() {
        return waiting;
    }

    public synchronized int waiting(long key) {
        KeyBacklog backlog = backlogs.get(key);
        return backlog == null ? 0 : backlog.size();
    }

    /** The heap that it uses. */
    public synchronized long bytes() {
        return backlogBytes + runBytes + keyByAdmitted.bytes() + admittedByKey.bytes();
    }
}
