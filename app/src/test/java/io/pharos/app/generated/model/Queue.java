package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.List;

/** A list of messages. Reading removes none; only retention does. */
public final class Queue {
    private final QueueRef ref;
    private final long createdAt;
    private final List<Stored> stored = new ArrayList<>();
    private long first;

    private record Stored(Message message, long time) {}

    Queue(QueueRef ref, long createdAt) {
        this.ref = ref;
        this.createdAt = createdAt;
    }

    public QueueRef ref() {
        return ref;
    }

    long createdAt() {
        return createdAt;
    }

    /** The offset that the next message gets. */
    public long end() {
        return stored.size();
    }

    /** The offset of the oldest message that has not expired or been purged. */
    public long first() {
        return first;
    }

    /** Where a consumer at an offset continues. */
    public long retained(long offset) {
        return Math.max(first, offset);
    }

    void purge(long before) {
        first = retained(before);
    }

    /** The messages from {@link #first} on. */
    public List<Message> messages() {
        return stored.stream().skip(first).map(Stored::message).toList();
    }

    Message at(long offset) {
        return offset < end() ? stored.get((int) offset).message() : null;
    }

    long timeAt(long offset) {
        return stored.get((int) offset).time();
    }

    void append(Message message, long now) {
        stored.add(new Stored(message, now));
    }

    /** The offset of the first message that was stored at or after a time. */
    public long offsetAt(long time) {
        return retained(stored.stream().takeWhile(entry -> entry.time() < time).count());
    }

    void truncate(long end) {
        stored.subList((int) end, stored.size()).clear();
    }
}
