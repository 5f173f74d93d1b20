package io.pharos.broker.pop.internal.keys;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which unfinished messages may be in flight. A message first <em>waits</em> behind the earlier ones of its key. Keys
 * that are below their limit take turns, and a turn <em>admits</em> one message until it is finished.
 *
 * <p>Keys and messages are numbers other than 0. Thread-safe; it calls nothing while it holds its lock.
 */
public final class KeyTurns {
    /** The messages without a key take turns as one key that has no limit. */
    public static final long NO_KEY = 1;

    private final int limit;
    private final Map<Long, Backlog> backlogs = new HashMap<>();

    /** Exactly the backlogs whose key is below its limit. */
    private final Deque<Backlog> ready = new ArrayDeque<>();

    /** Admitted messages that a pop could not deliver. */
    private final Deque<Long> returned = new ArrayDeque<>();

    private final LongMap keyByAdmitted = new LongMap();
    private final LongMap admittedByKey = new LongMap();
    private long backlogBytes;
    private long waiting;

    /** {@code limit} is the most admitted messages of a key. */
    public KeyTurns(int limit) {
        this.limit = limit;
    }

    /** Appends a message to those of its key. */
    public synchronized void add(long key, long message) {
        Backlog backlog = backlogs.computeIfAbsent(key, Backlog::new);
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
        Backlog backlog = ready.remove();
        backlogBytes -= backlog.bytes();
        long message = backlog.remove();
        backlogBytes += backlog.bytes();
        waiting--;
        admit(backlog.key, message);
        if (backlog.size() == 0) {
            backlogs.remove(backlog.key);
        } else if (isBelowLimit(backlog.key)) {
            ready.add(backlog);
        }
        return message;
    }

    private void admit(long key, long message) {
        keyByAdmitted.put(message, key);
        admittedByKey.put(key, admittedByKey.get(key) + 1);
    }

    private boolean isBelowLimit(long key) {
        return key == NO_KEY || admittedByKey.get(key) < limit;
    }

    /** A message that was taken stays admitted, and is taken again. */
    public synchronized void giveBack(long message) {
        returned.add(message);
    }

    /** Ends a message's admission, if it has one. Returns whether that makes its key the only one that is ready. */
    public synchronized boolean finish(long message) {
        long key = keyByAdmitted.put(message, 0);
        if (key == 0) {
            return false;
        }
        long before = admittedByKey.put(key, admittedByKey.get(key) - 1);
        Backlog backlog = before == limit && key != NO_KEY ? backlogs.get(key) : null;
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
        Backlog backlog = backlogs.get(key);
        return backlog == null ? 0 : backlog.size();
    }

    /** The heap that it uses. */
    public synchronized long bytes() {
        return backlogBytes + keyByAdmitted.bytes() + admittedByKey.bytes();
    }
}
