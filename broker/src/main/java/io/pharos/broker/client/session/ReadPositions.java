package io.pharos.broker.client.session;

import io.pharos.store.QueueName;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Distinguishes a stale request of a push consumer from a deliberate rewind. Both are below the group's offset. A stale
 * request continues from the member's own last position, while another member has moved the group ahead. Without a
 * known position there is no proof, and the request is honored. Thread-safe.
 */
public final class ReadPositions {
    private final long capacity;
    private final AtomicLong size = new AtomicLong();
    private final Map<MemberKey, Map<QueueName, Position>> members = new ConcurrentHashMap<>();

    private record MemberKey(String group, long connectionId) {}

    /**
     * The last pull, from {@code from} to before {@code next}, and the member's own last commit.
     *
     * @param first where its pulls began that have skipped nothing since, and have had the same filter
     */
    private record Position(long first, long from, long next, long committed) {}

    /** Tracks at most {@code capacity} positions over all members. */
    public ReadPositions(long capacity) {
        this.capacity = capacity;
    }

    public void track(String group, long connectionId) {
        members.putIfAbsent(new MemberKey(group, connectionId), new ConcurrentHashMap<>());
    }

    public void forget(String group, long connectionId) {
        Map<QueueName, Position> positions = members.remove(new MemberKey(group, connectionId));
        if (positions != null) {
            size.addAndGet(-positions.size());
        }
    }

    /** Records a pull response. A member that replays consumed messages has no position until it has caught up. */
    public void pulled(String group, QueueName queue, long connectionId, long from, long next, long groupOffset) {
        members.computeIfPresent(new MemberKey(group, connectionId), (member, positions) -> {
            Position last = positions.get(queue);
            if (last == null) {
                if (from >= groupOffset && size.get() < capacity) {
                    positions.put(queue, new Position(from, from, next, from));
                    size.incrementAndGet();
                }
            } else if (from >= groupOffset || from == last.next) {
                long first = from <= last.next ? Math.min(last.first, from) : from;
                positions.put(queue, new Position(first, from, next, last.committed));
            } else {
                positions.remove(queue);
                size.decrementAndGet();
            }
            return positions;
        });
    }

    /** A member has changed its filter, so its earlier pulls say nothing about the new one. */
    public void resubscribed(String group, long connectionId) {
        members.computeIfPresent(new MemberKey(group, connectionId), (member, positions) -> {
            positions.replaceAll((queue, last) -> new Position(last.next, last.from, last.next, last.committed));
            return positions;
        });
    }

    /** Whether a member has pulled from a queue. */
    public boolean isReading(String group, QueueName queue, long connectionId) {
        return members.getOrDefault(new MemberKey(group, connectionId), Map.of())
                .containsKey(queue);
    }

    /** Whether a member is known to have pulled over an offset with its present filter. */
    public boolean hasPulled(String group, QueueName queue, long connectionId, long offset) {
        Position last = members.getOrDefault(new MemberKey(group, connectionId), Map.of())
                .get(queue);
        return last != null && last.first <= offset && offset < last.next;
    }

    /** Whether a pull continues or repeats the member's last one, although the group has since passed it. */
    public boolean isStalePull(String group, QueueName queue, long connectionId, long offset, long groupOffset) {
        Position last = members.getOrDefault(new MemberKey(group, connectionId), Map.of())
                .get(queue);
        return last != null && groupOffset > last.next && (offset == last.next || offset == last.from);
    }

    /** Records a commit. Returns true when it only reports the member's own progress, and so is no rewind. */
    public boolean committed(String group, QueueName queue, long connectionId, long offset) {
        Map<QueueName, Position> positions = members.get(new MemberKey(group, connectionId));
        Position last = positions == null ? null : positions.get(queue);
        if (positions == null || last == null) {
            return false;
        }
        positions.computeIfPresent(queue, (same, now) -> new Position(now.first, now.from, now.next, offset));
        return offset >= last.committed && offset <= last.next;
    }
}
