package io.pharos.broker.state.position;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import java.time.Duration;
import java.util.Objects;

/**
 * Recognizes one of Apache RocketMQ's consumers that starts at the end of a queue because it has found no offset. It looks up
 * that end, and sends its first pull there. Only this shows its choice: the heartbeat of a lite pull consumer always names
 * the end. Thread-safe.
 */
public final class EndLookups {
    /** Apache RocketMQ's consumers find an added queue at their next route poll and rebalance, within a minute. */
    public static final Duration QUEUE_DISCOVERY = Duration.ofMinutes(2);

    /** About 5 MB for each cache. A consumer that is forgotten starts where it has asked to. */
    private static final int CAPACITY = 50_000;

    private static final long SEEKING = -1;
    private static final long READING = -1;

    /** For each connection and queue, its last lookup of the end. */
    private final Cache<Long, Lookup> ends;

    /** For each connection and topic, the version with which a broadcasting consumer has recently subscribed. */
    private final Cache<Long, Long> subscriptions;

    /** For each connection, group and queue, the group's start, or {@link #READING} once a pull was served. */
    private final Cache<Long, Long> readers;

    /** {@code end} may be {@link #SEEKING}. */
    private record Lookup(long end, long subscribedMillis) {}

    public EndLookups(Clock clock) {
        subscriptions = cache(clock).expireAfterWrite(QUEUE_DISCOVERY).build();
        ends = cache(clock).expireAfterWrite(Duration.ofMinutes(1)).build();
        readers = cache(clock).expireAfterAccess(Duration.ofMinutes(10)).build();
    }

    private static Caffeine<Object, Object> cache(Clock clock) {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .maximumSize(CAPACITY);
    }

    /** A connection was told that its group has no offset in a queue, where the group is owed the messages from {@code start} on. */
    public void offsetNotFound(long connectionId, String group, String topic, int queueId, long start) {
        readers.put(key(connectionId, group, topic, queueId), start);
    }

    /** A lite pull consumer looks up the first offset and the end before it seeks. */
    public void lookedUpFirst(long connectionId, String topic, int queueId) {
        ends.put(key(connectionId, "", topic, queueId), new Lookup(SEEKING, 0));
    }

    public void lookedUpEnd(long connectionId, String topic, int queueId, long end) {
        long subscribed = subscriptions.asMap().getOrDefault(key(connectionId, "", topic, 0), 0L);
        ends.asMap()
                .merge(
                        key(connectionId, "", topic, queueId),
                        new Lookup(end, subscribed),
                        (old, next) -> old.end == SEEKING ? old : next);
    }

    /** A heartbeat has added a broadcasting consumer. Its subscription's version is the time of its start or its last rebalance. */
    public void subscribed(long connectionId, String topic, long version) {
        subscriptions.put(key(connectionId, "", topic, 0), version);
    }

    /**
     * Since when a broadcasting push consumer seems to run, by its own clock; {@link Long#MAX_VALUE} without a lookup. A new one sends
     * its heartbeat before it looks up an end. One that has not done so was already running, and gets 0.
     */
    public long subscribedMillis(QueueCaller caller) {
        Lookup lookup = ends.getIfPresent(key(caller, ""));
        return lookup == null ? Long.MAX_VALUE : lookup.subscribedMillis;
    }

    /** Whether a pull is the caller's first in its queue, and at the end that it has looked up. */
    public boolean startsAtEnd(QueueCaller caller, long offset) {
        if (!isFirstPull(caller)) {
            return false;
        }
        Lookup lookup = ends.getIfPresent(key(caller, ""));
        return lookup != null && lookup.end == offset;
    }

    /** Whether the caller is one of these consumers, and none of its pulls in the queue was served yet. */
    public boolean isFirstPull(QueueCaller caller) {
        return isLibrary(caller) && !Objects.equals(readers.getIfPresent(key(caller, caller.group())), READING);
    }

    /** The start that was noted when the caller found no offset; otherwise {@link Position#NO_OFFSET}. */
    public long startOf(QueueCaller caller) {
        Long start = readers.getIfPresent(key(caller, caller.group()));
        return start == null || start == READING ? Position.NO_OFFSET : start;
    }

    public void served(QueueCaller caller) {
        if (isFirstPull(caller)) {
            readers.put(key(caller, caller.group()), READING);
        }
    }

    private static boolean isLibrary(QueueCaller caller) {
        return caller.client() == QueueCaller.Client.LIBRARY
                || caller.client() == QueueCaller.Client.LIBRARY_WITH_FIXED_FILE;
    }

    private static long key(QueueCaller caller, String group) {
        return key(caller.connection().id(), group, caller.topic(), caller.queueId());
    }

    private static long key(long connectionId, String group, String topic, int queueId) {
        return Hashes.of(connectionId << Integer.SIZE | queueId, group, topic);
    }
}
