package io.pharos.broker.client.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups and their members. Every removal of a member goes through {@link #leave}, once per membership.
 * Any thread may read without blocking. A change adds its callbacks to {@code effects}, which the caller runs after it
 * has released the lock.
 */
final class Memberships {
    private final Clock clock;
    private final ClientEvents events;
    private final QueueLocks locks;
    private final RebalanceNotifier notifier;
    private final Predicate<String> notified;
    private final RestoredMembers restored;
    private final ReadPositions positions;
    private final Refusals refusals;
    private final Map<String, ConsumerGroup> groups = new ConcurrentHashMap<>();

    Memberships(
            Clock clock,
            ClientEvents events,
            QueueLocks locks,
            RebalanceNotifier notifier,
            Predicate<String> notified,
            RestoredMembers restored,
            ReadPositions positions,
            Refusals refusals) {
        this.clock = clock;
        this.events = events;
        this.locks = locks;
        this.notifier = notifier;
        this.notified = notified;
        this.restored = restored;
        this.positions = positions;
        this.refusals = refusals;
    }

    /** Returns a group, or null if it has no members. */
    @Nullable
    ConsumerGroup group(String name) {
        return groups.get(name);
    }

    /** A live view of the groups with members, by name. */
    Map<String, ConsumerGroup> groups() {
        return Collections.unmodifiableMap(groups);
    }

    /** Makes a client's memberships those of its heartbeat. Returns whether it should send its full subscriptions. */
    @GuardedBy("this")
    boolean update(Session session, HeartBeatBody heartbeat, List<Runnable> effects) {
        for (String group : List.copyOf(session.evicted.keySet())) {
            if (!heartbeat.consumerGroups().containsKey(group)) {
                dropEvicted(session, group);
            }
        }
        restore(session, effects);
        for (String group : List.copyOf(session.members.keySet())) {
            if (!heartbeat.consumerGroups().containsKey(group)) {
                leave(session, group, Leaving.DROPPED, effects);
            }
        }
        boolean needsSubscriptions = false;
        for (Membership membership : heartbeat.consumerGroups().values()) {
            needsSubscriptions |= join(session, membership, heartbeat, effects);
        }
        return needsSubscriptions;
    }

    /** Adds or updates a membership. Returns whether the client should send its full subscriptions. */
    @GuardedBy("this")
    private boolean join(Session session, Membership reported, HeartBeatBody heartbeat, List<Runnable> effects) {
        String name = reported.group();
        Member before = session.members.get(name);
        if (before != null && before.matches(reported, heartbeat)) {
            return false;
        }
        Member member = Member.after(before, session, reported, heartbeat, clock.wallMillis());
        if (before != null && !before.subscribesAs(member)) {
            positions.resubscribed(name, session.connection.id());
        }
        ConsumerGroup group = groups.getOrDefault(name, new ConsumerGroup(name));
        addMember(session, group, member, effects);
        if (before != null
                && !before.subscriptions()
                        .keySet()
                        .equals(member.subscriptions().keySet())) {
            effects.add(() -> notifier.changed(name, false));
        }
        Member other = group.firstOtherThan(session.key());
        boolean hasChanged = before == null || !before.complete() || !before.subscribesAs(member);
        if (other != null && hasChanged && member.complete() && !member.subscribesAs(other)) {
            effects.add(() -> events.differs(name, member, other));
        }
        return heartbeat.leavesSubscriptionsOut() && !member.matches(reported, heartbeat);
    }

    @GuardedBy("this")
    private void addMember(Session session, ConsumerGroup group, Member member, List<Runnable> effects) {
        String name = group.name();
        groups.put(name, group.with(session.key(), member));
        if (session.members.put(name, member) != null) {
            return;
        }
        refusals.end(session.connection.id());
        if (Member.isSharing(member.membership())) {
            positions.track(name, session.connection.id());
        }
        boolean isExpected = restored.settle(name, session.clientId);
        effects.add(() -> events.joined(name, member));
        if (isExpected) {
            // The member list is unchanged. A client that rebalances while its route lacks this broker would drop its
            // queues.
            return;
        }
        if (group.named(session.clientId) == null) {
            boolean takesQueues = !group.isEmpty() && isNotified(name, member);
            boolean ownersPause = group.members().stream().anyMatch(Member::pausesBetweenRebalances);
            effects.add(
                    takesQueues
                            ? () -> notifier.joined(name, session.connection.id(), ownersPause)
                            : () -> notifier.changed(name, false));
        } else if (isNotified(name, member)) {
            // Only the client that reconnects is notified, because notifications on its old connection were lost.
            effects.add(() -> events.tell(member, name));
        }
    }

    /** Removes a member from a group. All removals go through this method. */
    @GuardedBy("this")
    void leave(Session session, String name, Leaving reason, List<Runnable> effects) {
        Member member = session.members.remove(name);
        ConsumerGroup group = groups.get(name);
        if (member == null || group == null) {
            return;
        }
        ConsumerGroup rest = group.without(session.key());
        if (rest.isEmpty()) {
            groups.remove(name);
        } else {
            groups.put(name, rest);
        }
        if (reason != Leaving.SILENT) {
            positions.forget(name, session.connection.id());
        }
        Member elsewhere = rest.named(session.clientId);
        if (elsewhere == null || reason == Leaving.UNREGISTERED || reason == Leaving.DROPPED) {
            locks.orphan(name, session.clientId, session.connection.id());
        } else {
            locks.move(name, session.clientId, session.connection.id(), elsewhere.connection());
        }
        effects.add(() -> events.left(name, member, reason));
        if (elsewhere == null) {
            effects.add(() -> notifier.changed(name, true));
        }
    }

    /** Removes a client from all its groups. */
    @GuardedBy("this")
    void leaveAll(Session session, Leaving reason, List<Runnable> effects) {
        for (String group : List.copyOf(session.members.keySet())) {
            leave(session, group, reason, effects);
        }
    }

    /** Removes an unresponsive client from its groups, and remembers them for {@link #restore}. */
    @GuardedBy("this")
    void evict(Session session, List<Runnable> effects) {
        session.evicted.putAll(session.members);
        session.isEvicted = true;
        leaveAll(session, Leaving.SILENT, effects);
    }

    /** Gives an evicted client its memberships back. */
    @GuardedBy("this")
    void restore(Session session, List<Runnable> effects) {
        for (Map.Entry<String, Member> lost : session.evicted.entrySet()) {
            ConsumerGroup group = groups.getOrDefault(lost.getKey(), new ConsumerGroup(lost.getKey()));
            addMember(session, group, lost.getValue(), effects);
        }
        session.evicted.clear();
        session.isEvicted = false;
    }

    /** Drops an evicted client's membership for good. It may have acquired locks before its return was detected. */
    @GuardedBy("this")
    void dropEvicted(Session session, String group) {
        if (session.evicted.remove(group) != null) {
            positions.forget(group, session.connection.id());
            locks.orphan(group, session.clientId, session.connection.id());
        }
    }

    /** Forgets the memberships that an ended session had lost by eviction. */
    @GuardedBy("this")
    void forgetEvicted(Session session) {
        session.evicted.keySet().forEach(group -> positions.forget(group, session.connection.id()));
        session.evicted.clear();
        session.isEvicted = false;
    }

    /** Notifies a group's members of a change. Must be called without the lock. */
    void notifyMembers(String name) {
        ConsumerGroup group = groups.get(name);
        if (group != null) {
            group.members().stream()
                    .filter(member -> isNotified(name, member))
                    .forEach(member -> events.tell(member, name));
        }
    }

    private boolean isNotified(String group, Member member) {
        return !member.isBroadcasting() && notified.test(group);
    }
}
