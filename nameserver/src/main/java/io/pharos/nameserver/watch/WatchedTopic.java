package io.pharos.nameserver.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** A topic with at least one watcher. Thread-safe. */
final class WatchedTopic {
    private final String name;
    private final List<Subscription> subscriptions = new ArrayList<>(1);
    private final AtomicBoolean changed = new AtomicBoolean();

    WatchedTopic(String name) {
        this.name = name;
    }

    /** The shared String instance for the topic name. */
    String name() {
        return name;
    }

    synchronized void add(Subscription subscription) {
        subscription.slot = subscriptions.size();
        subscriptions.add(subscription);
    }

    /** Removes a subscription and returns whether none is left. */
    synchronized boolean remove(Subscription subscription) {
        int slot = subscription.slot;
        if (slot >= 0) {
            Subscription last = subscriptions.removeLast();
            if (last != subscription) {
                subscriptions.set(slot, last);
                last.slot = slot;
            }
            subscription.slot = -1;
        }
        return subscriptions.isEmpty();
    }

    synchronized List<Subscription> subscriptions() {
        return List.copyOf(subscriptions);
    }

    /** Marks the topic as changed. Returns false if it was already marked. */
    boolean markChanged() {
        return changed.compareAndSet(false, true);
    }

    /** Clears the mark, so that the next change counts as a new one. */
    void clearChanged() {
        changed.set(false);
    }
}
