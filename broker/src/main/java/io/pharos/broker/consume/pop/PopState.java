package io.pharos.broker.consume.pop;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.UnknownStateException;
import io.pharos.store.QueueName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The confirmed pop state of all groups. One thread at a time applies changes; any thread reads. */
final class PopState {
    static final SnapshotFormat FORMAT = SnapshotFormat.varintVersioned("pop", 1);

    /** In a snapshot, an empty text in place of a group begins an entry of one of these kinds. They need feature level 6. */
    private static final int PASSED_OVER = 1;

    private static final int INSTANCES = 2;

    private final Instances instances = new Instances();
    private final AtomicLong passedOverBytes = new AtomicLong();
    private final Map<GroupTopic, Map<Integer, PopQueue>> queues = new ConcurrentHashMap<>();
    private final AtomicLong leaseCount = new AtomicLong();
    private final AtomicInteger queueCount = new AtomicInteger();
    private final OwnerCounts queuesByGroup = new OwnerCounts();
    private final OwnerCounts leasesByGroup = new OwnerCounts();

    /** Queues whose consumer offset may have to be updated. */
    private final Set<GroupQueue> changed = ConcurrentHashMap.newKeySet();

    /** The queues of a group in a topic, by id. */
    Map<Integer, PopQueue> of(GroupTopic key) {
        return queues.getOrDefault(key, Map.of());
    }

    @Nullable
    PopQueue find(GroupQueue queue) {
        return of(queue.groupTopic()).get(queue.queueId());
    }

    Instances instances() {
        return instances;
    }

    /** Who has a cursor for a whole group in a queue: the group itself, or else each of its instances. */
    List<GroupQueue> ownersOf(GroupQueue queue) {
        Map<String, Integer> clients = instances.of(queue.groupTopic());
        return clients == null
                ? List.of(queue)
                : clients.values().stream().map(queue::withInstance).toList();
    }

    long passedOverBytes() {
        return passedOverBytes.get();
    }

    void forEach(BiConsumer<GroupQueue, PopQueue> action) {
        queues.forEach((key, byId) -> byId.forEach((queueId, queue) -> action.accept(key.queue(queueId), queue)));
    }

    boolean hasAny(Predicate<GroupTopic> which) {
        return queues.keySet().stream().anyMatch(which)
                || instances.subscriptions().stream().anyMatch(which);
    }

    long leaseCount() {
        return leaseCount.get();
    }

    long leaseCount(GroupTopic key) {
        return of(key).values().stream().mapToLong(PopQueue::leaseCount).sum();
    }

    Map<QueueName, Long> lowestLeases(
            Map<String, Long> visibleAfterMillis, BiPredicate<GroupQueue, PopQueue> isOutdated) {
        Map<QueueName, Long> lowest = new HashMap<>();
        queues.forEach((key, byId) -> {
            Long millis = visibleAfterMillis.get(key.topic());
            if (millis != null) {
                byId.forEach((queueId, queue) -> {
                    OptionalLong offset = queue.lowestLease(millis);
                    if (offset.isPresent() && !isOutdated.test(key.queue(queueId), queue)) {
                        lowest.merge(new QueueName(key.topic(), queueId), offset.getAsLong(), Math::min);
                    }
                });
            }
        });
        return lowest;
    }

    int queueCount() {
        return queueCount.get();
    }

    Owners leasesByGroup() {
        return leasesByGroup;
    }

    private void countLeases(String group, long more) {
        leaseCount.addAndGet(more);
        leasesByGroup.add(group, more);
    }

    Owners queuesByGroup() {
        return queuesByGroup;
    }

    Set<GroupQueue> changed() {
        return changed;
    }

    /** Returns false if the change is rejected. */
    boolean apply(PopChange change) {
        return switch (change) {
            case PopChange.OfQueue ofQueue -> applyToQueue(ofQueue);
            case PopChange.Seek(GroupQueue queue, long offset) -> seek(queue, offset);
            case PopChange.Join join -> join(join);
            case PopChange.Forget forget -> {
                remove(forget::covers);
                yield true;
            }
            case PopChange.Leave(GroupTopic subscription, String clientId) -> {
                leave(subscription, clientId);
                yield true;
            }
            case PopChange.SeekAll(GroupQueue queue, long offset) -> {
                Collection<Integer> numbers = instances.numbersOf(queue.groupTopic());
                numbers.forEach(number -> seek(queue.withInstance(number), offset));
                yield !numbers.isEmpty();
            }
        };
    }

    private boolean applyToQueue(PopChange.OfQueue change) {
        PopQueue queue = find(change.queue());
        if (queue == null) {
            return false;
        }
        int before = queue.leaseCount();
        long bytesBefore = queue.passedOverBytes();
        boolean applied = change.applyTo(queue);
        countLeases(change.queue().group(), queue.leaseCount() - (long) before);
        passedOverBytes.addAndGet(queue.passedOverBytes() - bytesBefore);
        changed.add(change.queue().withInstance(GroupQueue.SHARED));
        return applied;
    }

    /** A group has either shared cursors in a topic, or instances. */
    private boolean seek(GroupQueue queue, long offset) {
        if (queue.instance() == GroupQueue.SHARED) {
            leave(queue.groupTopic().subscription(), "");
        } else if (!instances.contains(queue.instance())) {
            return false;
        }
        put(queue, new PopQueue(offset));
        changed.add(queue.withInstance(GroupQueue.SHARED));
        return true;
    }

    private boolean join(PopChange.Join join) {
        GroupTopic instance = join.instance();
        Integer known = instances.find(instance, join.clientId());
        if (known == null ? instances.contains(instance.instance()) : known != instance.instance()) {
            return false;
        }
        if (instances.of(instance) == null) {
            removeQueues(key -> key.subscription().equals(instance.subscription()));
        }
        // The cursors come first, so that no reader finds the instance without them.
        join.starts().forEach(start -> put(start.queue(), new PopQueue(start.offset())));
        instances.add(instance, join.clientId());
        join.starts().forEach(start -> changed.add(start.queue().withInstance(GroupQueue.SHARED)));
        return true;
    }

    private void leave(GroupTopic subscription, String clientId) {
        if (instances.of(subscription) != null) {
            instances.remove(subscription, clientId);
            remove(key -> clientId.isEmpty() && key.equals(subscription));
        }
    }

    /** Returns whether there was anything to remove. */
    boolean remove(Predicate<GroupTopic> which) {
        boolean hadInstances = instances.removeAll(which);
        return removeQueues(which.or(key -> key.instance() != GroupQueue.SHARED && !instances.contains(key.instance())))
                || hadInstances;
    }

    private boolean removeQueues(Predicate<GroupTopic> which) {
        List<GroupTopic> keys = queues.keySet().stream().filter(which).toList();
        for (GroupTopic key : keys) {
            countLeases(key.group(), -leaseCount(key));
            queueCount.addAndGet(-of(key).size());
            queuesByGroup.add(key.group(), -of(key).size());
            of(key).keySet().forEach(queueId -> changed.remove(key.queue(queueId)));
            of(key).values().forEach(queue -> passedOverBytes.addAndGet(-queue.passedOverBytes()));
            queues.remove(key);
        }
        return !keys.isEmpty();
    }

    /** Copies the leases now. The names, which can be much larger, are encoded while the snapshot is written. */
    StateComponent.Snapshot snapshot() {
        List<Map.Entry<GroupQueue, byte[]>> captured = new ArrayList<>();
        queues.forEach((key, byId) -> byId.forEach((queueId, queue) -> {
            Encoder leases = new Encoder();
            queue.write(leases);
            if (queue.passedOverBytes() > 0) {
                queue.writePassedOver(key.queue(queueId).write(leases.text("").number(PASSED_OVER)));
            }
            captured.add(Map.entry(key.queue(queueId), leases.toBytes()));
        }));
        Encoder clients = new Encoder();
        instances
                .subscriptions()
                .forEach(key -> instances.write(key, clients.text("").number(INSTANCES)));
        return FORMAT.snapshot(out -> {
            captured.forEach(queue -> queue.getKey().write(out).raw(queue.getValue()));
            out.raw(clients.toBytes());
        });
    }

    /** Replaces all state with a {@link #snapshot}, or with nothing. */
    void load(@Nullable Decoder in) {
        remove(key -> true);
        while (in != null && in.hasMore()) {
            String owner = in.text();
            if (owner.isEmpty()) {
                loadEntry((int) in.number(), in);
            } else {
                put(GroupQueue.read(owner, in), PopQueue.read(in));
            }
        }
    }

    private void loadEntry(int kind, Decoder in) {
        switch (kind) {
            case PASSED_OVER -> {
                PopQueue queue = requireNonNull(find(GroupQueue.read(in)));
                queue.loadPassedOver(in);
                passedOverBytes.addAndGet(queue.passedOverBytes());
            }
            case INSTANCES -> instances.load(in);
            default -> throw UnknownStateException.ofKind("pop", kind);
        }
    }

    private void put(GroupQueue key, PopQueue queue) {
        GroupTopic sharedNames =
                new GroupTopic(key.group().intern(), key.topic().intern(), key.instance());
        PopQueue old = queues.computeIfAbsent(sharedNames, same -> new ConcurrentHashMap<>())
                .put(key.queueId(), queue);
        countLeases(sharedNames.group(), (long) queue.leaseCount() - (old == null ? 0 : old.leaseCount()));
        queueCount.addAndGet(old == null ? 1 : 0);
        queuesByGroup.add(sharedNames.group(), old == null ? 1 : 0);
        passedOverBytes.addAndGet(old == null ? 0 : -old.passedOverBytes());
    }
}
