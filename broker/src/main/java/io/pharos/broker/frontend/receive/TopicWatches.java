package io.pharos.broker.frontend.receive;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@link TopicWatch} of each subscription that is in use, kept in step with the routes. Thread-safe. */
final class TopicWatches {
    private static final Duration SCAN_PERIOD = Duration.ofMillis(250);

    /** Spans the gap between two receives of a client. Its notification requests to other brokers cannot be recalled. */
    private static final long KEEP_UNUSED_NANOS = Duration.ofSeconds(2).toNanos();

    private final Clock clock;
    private final Scheduler timer;
    private final Function<Key, CompletableFuture<Map<String, String>>> masters;
    private final long maxWatches;
    private final Map<Key, Entry> entries = new ConcurrentHashMap<>();
    private final Scheduler.Cancellation scanning;

    /**
     * Receives with equal keys get the same responses from the brokers, so that any of them can stand in for the others.
     *
     * @param user the access key; null for none
     * @param variant what else distinguishes their pops: a hash of the filter, or the client id of a lite or broadcast consumer
     * @param staysHere whether they get no messages of other broker groups
     */
    record Key(String group, String topic, @Nullable String user, boolean ordered, boolean staysHere, String variant) {}

    private static final class Entry {
        final TopicWatch watch;
        final CompletableFuture<Void> routed = new CompletableFuture<>();
        volatile boolean routing;
        int users;
        long usedNanos;

        Entry(TopicWatch watch) {
            this.watch = watch;
        }
    }

    /**
     * Starts to scan.
     *
     * @param masters gives the master of each broker group that serves a topic
     * @param maxWatches beyond it only open receives have watches, and the memory of calls bounds those
     */
    TopicWatches(
            Clock clock,
            Scheduler timer,
            Function<Key, CompletableFuture<Map<String, String>>> masters,
            long maxWatches) {
        this.clock = clock;
        this.timer = timer;
        this.masters = masters;
        this.maxWatches = maxWatches;
        scanning = timer.every(SCAN_PERIOD, this::scan);
    }

    boolean isFull() {
        return entries.size() >= maxWatches;
    }

    /** Completes when the watch knows its broker groups, and never fails. {@link #release} must follow. */
    CompletableFuture<TopicWatch> acquire(Key key) {
        Entry entry = entries.compute(key, (same, known) -> {
            Entry used = Objects.requireNonNullElseGet(known, () -> new Entry(new TopicWatch(clock, timer)));
            used.users++;
            return used;
        });
        if (!entry.routed.isDone()) {
            route(key, entry);
        }
        return entry.routed.thenApply(routed -> entry.watch);
    }

    void release(Key key) {
        entries.computeIfPresent(key, (same, entry) -> {
            entry.usedNanos = clock.monotonicNanos();
            return --entry.users == 0 && isFull() ? null : entry;
        });
    }

    private void route(Key key, Entry entry) {
        if (entry.routing) {
            return;
        }
        entry.routing = true;
        CompletableFuture<?> unused = masters.apply(key)
                .thenAccept(entry.watch::setMasters)
                .whenComplete((done, failure) -> {
                    entry.routing = false;
                    entry.routed.complete(null);
                });
    }

    private void scan() {
        long now = clock.monotonicNanos();
        entries.forEach((key, entry) -> {
            Entry kept = entries.computeIfPresent(
                    key, (same, known) -> known.users == 0 && now - known.usedNanos > KEEP_UNUSED_NANOS ? null : known);
            if (kept == null) {
                entry.watch.cancelNotifications();
            } else {
                route(key, kept);
            }
        });
    }

    void close() {
        scanning.cancel();
    }
}
