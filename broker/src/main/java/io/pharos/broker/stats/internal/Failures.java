package io.pharos.broker.stats.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts each group's deliveries that ended in a retry or a dead letter. Thread-safe. */
public final class Failures {
    private final Map<String, LongAdder> groups = new ConcurrentHashMap<>();

    /** The group must exist, which bounds the counters. */
    public void add(String group, long count) {
        groups.computeIfAbsent(group, name -> new LongAdder()).add(count);
    }

    /** Since startup. */
    public long of(String group) {
        LongAdder count = groups.get(group);
        return count == null ? 0 : count.sum();
    }

    public void forget(String group) {
        groups.remove(group);
    }
}
