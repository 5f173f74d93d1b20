package io.pharos.broker.client.stats;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the deliveries that ended in a retry or a dead letter, by group and by topic. Thread-safe. Callers pass only names
 * that exist, which bounds the counters.
 */
public final class FailureCounts {
    private final Map<String, Counter> groups = new ConcurrentHashMap<>();
    private final Map<String, Counter> topics = new ConcurrentHashMap<>();
    private final AtomicLong created = new AtomicLong();
    private final RecentFailures recent = new RecentFailures();

    /** The failures since startup. The {@code incarnation} differs from that of a deleted group or topic with the same name. */
    public record Counter(long incarnation, LongAdder count) {}

    /** The single failures, which are forgotten together with the counters. */
    public RecentFailures recent() {
        return recent;
    }

    public Counter ofGroup(String group) {
        return groups.computeIfAbsent(group, name -> newCounter());
    }

    public Counter ofTopic(String topic) {
        return topics.computeIfAbsent(topic, name -> newCounter());
    }

    private Counter newCounter() {
        return new Counter(created.incrementAndGet(), new LongAdder());
    }

    public void add(String group, long count) {
        ofGroup(group).count.add(count);
    }

    /** Since startup. The group need not exist. */
    public long of(String group) {
        Counter counter = groups.get(group);
        return counter == null ? 0 : counter.count.sum();
    }

    public void forget(String group) {
        groups.remove(group);
        recent.forgetGroup(group);
    }

    public void forgetTopic(String topic) {
        topics.remove(topic);
        recent.forgetTopic(topic);
    }
}
