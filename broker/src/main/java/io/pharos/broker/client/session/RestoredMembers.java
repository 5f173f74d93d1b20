package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.PullGroups.Subscribed;
import io.pharos.broker.core.role.MasterService;
import io.pharos.protocol.broker.Subscription;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members from before a restart that are expected to reconnect. Apache RocketMQ's consumers pull from their queues
 * again within three seconds, but register only with their next heartbeat, up to 30 s later. If the member list omitted
 * them, other members would take their queues, and new messages would be consumed twice.
 *
 * <p>A restored member is removed if none of its queues is accessed within a timeout. Only access from unregistered
 * connections counts, because registered clients pull for themselves. A slave does not see which queues a member has. For its
 * members, any queue of the group counts, and the timeout starts when the broker becomes the master.
 *
 * <p>After a switch of regions, the members of the former master are expected in the same way. They may read there until they
 * have refreshed their routes, so for them the former master says who is gone.
 *
 * <p>Thread-safe; costs one field read when no member is expected.
 */
final class RestoredMembers implements MasterService {
    private static final Duration ACCESS_TIMEOUT = Duration.ofSeconds(6);

    /** Apache RocketMQ's clients send a heartbeat every 30 s. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(35);

    /** They refresh their routes every 30 s, and may send the next heartbeat only after that. */
    private static final Duration MOVE_TIMEOUT = HEARTBEAT_TIMEOUT.plusSeconds(30);

    /** Stands for every queue of a group whose members have no recorded queue. */
    private static final QueueName ANY_QUEUE = new QueueName("", -1);

    private final Clock clock;

    /** By group and client id. */
    private final Map<String, Map<String, Away>> groups = new ConcurrentHashMap<>();

    /** The subscriptions by group and topic, for the topics on which the members agree. */
    private final Map<String, Map<String, Subscribed>> selections = new ConcurrentHashMap<>();

    /** The queues that the restored members consumed. Access to other queues is not recorded. */
    private volatile Set<GroupQueue> consumed = Set.of();

    /** The accessed queues, by connection. */
    private final Map<Long, Set<GroupQueue>> accessed = new ConcurrentHashMap<>();

    private volatile boolean isExpecting;
    private volatile boolean isMove;
    private volatile long sinceNanos;

    /** Null on a slave. */
    private volatile @Nullable Long masterSinceNanos;

    RestoredMembers(Clock clock) {
        this.clock = clock;
    }

    private record GroupQueue(String group, QueueName queue) {}

    /** Expects the members that the master in the other region has. */
    synchronized void expectFromOtherRegion(List<Away> members) {
        clear();
        isMove = true;
        expect(members);
    }

    /** Removes the expected members that a list lacks, and returns their groups. */
    List<String> retain(List<Away> members) {
        Set<List<String>> present = members.stream()
                .map(member -> List.of(member.membership().group(), member.clientId()))
                .collect(Collectors.toSet());
        List<String> changed = new ArrayList<>();
        groups.forEach((group, expected) -> {
            if (expected.keySet().removeIf(id -> !present.contains(List.of(group, id)))) {
                changed.add(group);
            }
        });
        return changed;
    }

    /** Restores the members. Must be called before they connect. */
    void expect(List<Away> members) {
        Map<String, Map<String, List<Subscription>>> wanted = new HashMap<>();
        for (Away member : members) {
            String group = member.membership().group();
            groups.computeIfAbsent(group, name -> new ConcurrentHashMap<>()).put(member.clientId(), member);
            member.membership()
                    .subscriptions()
                    .forEach((topic, subscription) -> wanted.computeIfAbsent(group, name -> new HashMap<>())
                            .computeIfAbsent(topic, name -> new ArrayList<>())
                            .add(subscription));
        }
        for (Away member : members) {
            String group = member.membership().group();
            Map<String, List<Subscription>> all = wanted.getOrDefault(group, Map.of());
            Member.selections(member.membership()).forEach((topic, mine) -> {
                List<Subscription> others = all.getOrDefault(topic, List.of());
                if (others.stream().allMatch(others.get(0)::selectsAs)) {
                    selections
                            .computeIfAbsent(group, name -> new ConcurrentHashMap<>())
                            .merge(topic, mine, (a, b) -> a.version() >= b.version() ? a : b);
                }
            });
        }
        Set<String> withQueues = members.stream()
                .filter(member -> !member.queues().isEmpty())
                .map(member -> member.membership().group())
                .collect(Collectors.toSet());
        consumed = members.stream()
                .flatMap(member -> (withQueues.contains(member.membership().group())
                                ? member.queues()
                                : Set.of(ANY_QUEUE))
                        .stream()
                                .map(queue -> new GroupQueue(member.membership().group(), queue)))
                .collect(Collectors.toUnmodifiableSet());
        sinceNanos = clock.monotonicNanos();
        isExpecting = !groups.isEmpty();
    }

    @Override
    public void start() {
        masterSinceNanos = clock.monotonicNanos();
    }

    @Override
    public void stop() {
        masterSinceNanos = null;
    }

    /** Records a pull from a queue or an offset commit in it. */
    void recordAccess(String group, String topic, int queueId, long connectionId) {
        if (ids(group).isEmpty()) {
            return;
        }
        GroupQueue any = new GroupQueue(group, ANY_QUEUE);
        GroupQueue queue = consumed.contains(any) ? any : new GroupQueue(group, new QueueName(topic, queueId));
        if (consumed.contains(queue)) {
            accessed.computeIfAbsent(connectionId, id -> ConcurrentHashMap.newKeySet())
                    .add(queue);
        }
    }

    /** The number of recorded queue accesses on all connections. */
    int recordedAccesses() {
        return accessed.values().stream().mapToInt(Set::size).sum();
    }

    /** Forgets the accesses of a connection that has closed. */
    void closed(long connectionId) {
        accessed.remove(connectionId);
    }

    /** The members that are still expected. */
    List<Away> members() {
        return groups.values().stream()
                .flatMap(members -> members.values().stream())
                .toList();
    }

    /** Client ids that are expected in a group. */
    Set<String> ids(String group) {
        return isExpecting ? groups.getOrDefault(group, Map.of()).keySet() : Set.of();
    }

    /** Returns the subscription to a topic of a member that has sent no heartbeat yet; null if it is unknown. */
    @Nullable
    Subscribed subscribed(String group, String topic) {
        return isExpecting ? selections.getOrDefault(group, Map.of()).get(topic) : null;
    }

    /** Stops expecting a member that has registered or unregistered. Returns whether it was expected. */
    boolean settle(String group, String clientId) {
        Map<String, Away> members = isExpecting ? groups.get(group) : null;
        return members != null && members.remove(clientId) != null;
    }

    /**
     * Removes the members that have timed out, and returns their groups.
     *
     * @param isKnown whether a connection has a registered member of a group
     */
    synchronized List<String> removeTimedOut(BiPredicate<String, Long> isKnown) {
        long elapsed = clock.monotonicNanos() - sinceNanos;
        if (!isExpecting || elapsed < ACCESS_TIMEOUT.toNanos()) {
            return List.of();
        }
        boolean isExpired = elapsed >= (isMove ? MOVE_TIMEOUT : HEARTBEAT_TIMEOUT).toNanos();
        Set<GroupQueue> accessedByUnregistered = new HashSet<>();
        accessed.forEach((id, queues) ->
                queues.stream().filter(queue -> !isKnown.test(queue.group, id)).forEach(accessedByUnregistered::add));
        List<String> changed = new ArrayList<>();
        groups.forEach((group, members) -> {
            if (members.values()
                    .removeIf(member -> isExpired || (!isMove && isAbsent(group, member, accessedByUnregistered)))) {
                changed.add(group);
            }
        });
        if (isExpired) {
            clear();
        }
        return changed;
    }

    private void clear() {
        isExpecting = false;
        groups.clear();
        selections.clear();
        accessed.clear();
        consumed = Set.of();
    }

    private boolean isAbsent(String group, Away member, Set<GroupQueue> accessedByUnregistered) {
        GroupQueue any = new GroupQueue(group, ANY_QUEUE);
        if (consumed.contains(any)) {
            Long since = masterSinceNanos;
            return since != null
                    && clock.monotonicNanos() - since >= ACCESS_TIMEOUT.toNanos()
                    && !accessedByUnregistered.contains(any);
        }
        return !member.queues().isEmpty()
                && member.queues().stream()
                        .noneMatch(queue -> accessedByUnregistered.contains(new GroupQueue(group, queue)));
    }
}
