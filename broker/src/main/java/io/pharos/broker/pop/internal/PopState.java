package io.pharos.broker.pop.internal;

import io.pharos.broker.state.internal.Decoder;
import io.pharos.broker.state.internal.Encoder;
import io.pharos.broker.state.internal.SnapshotFormat;
import io.pharos.broker.state.internal.StateComponent;
import io.pharos.store.QueueName;
import java.util.ArrayList;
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

    private final Map<GroupTopic, Map<Integer, PopQueue>> queues = new ConcurrentHashMap<>();
    private final AtomicLong leaseCount = new AtomicLong();
    private final AtomicInteger queueCount = new AtomicInteger();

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

    void forEach(BiConsumer<GroupQueue, PopQueue> action) {
        queues.forEach((key, byId) -> byId.forEach((queueId, queue) -> action.accept(key.queue(queueId), queue)));
    }

    boolean hasAny(Predicate<GroupTopic> which) {
        return queues.keySet().stream().anyMatch(which);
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

    Set<GroupQueue> changed() {
        return changed;
    }

    /** Returns false if the change is rejected. */
    boolean apply(PopChange change) {
        if (change instanceof PopChange.OfQueue ofQueue) {
            PopQueue queue = find(ofQueue.queue());
            if (queue == null) {
                return false;
            }
            int before = queue.leaseCount();
            boolean applied = ofQueue.applyTo(queue);
            leaseCount.addAndGet(queue.leaseCount() - (long) before);
            changed.add(ofQueue.queue());
            return applied;
        }
        if (change instanceof PopChange.Seek seek) {
            put(seek.queue(), new PopQueue(seek.offset()));
            changed.add(seek.queue());
        } else if (change instanceof PopChange.Forget forget) {
            remove(forget::covers);
        }
        return true;
    }

    /** Returns whether there was anything to remove. */
    boolean remove(Predicate<GroupTopic> which) {
        List<GroupTopic> keys = queues.keySet().stream().filter(which).toList();
        for (GroupTopic key : keys) {
            leaseCount.addAndGet(-leaseCount(key));
            queueCount.addAndGet(-of(key).size());
            of(key).keySet().forEach(queueId -> changed.remove(key.queue(queueId)));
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
            captured.add(Map.entry(key.queue(queueId), leases.toBytes()));
        }));
        return FORMAT.snapshot(
                out -> captured.forEach(queue -> queue.getKey().write(out).raw(queue.getValue())));
    }

    /** Replaces all state with a {@link #snapshot}, or with nothing. */
    void load(@Nullable Decoder in) {
        remove(key -> true);
        while (in != null && in.hasMore()) {
            put(GroupQueue.read(in), PopQueue.read(in));
        }
    }

    private void put(GroupQueue key, PopQueue queue) {
        GroupTopic sharedNames =
                new GroupTopic(key.group().intern(), key.topic().intern());
        PopQueue old = queues.computeIfAbsent(sharedNames, same -> new ConcurrentHashMap<>())
                .put(key.queueId(), queue);
        leaseCount.addAndGet((long) queue.leaseCount() - (old == null ? 0 : old.leaseCount()));
        queueCount.addAndGet(old == null ? 1 : 0);
    }
}
