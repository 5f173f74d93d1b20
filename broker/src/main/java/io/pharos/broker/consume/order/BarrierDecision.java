package io.pharos.broker.consume.order;

import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.protocol.internal.order.ExchangeSlots.StuckKey;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots.Place;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which barriers a group may pass, and which keys it must still hold back, by what one exchange has shown. Thread-safe. */
final class BarrierDecision implements HeldKeys {
    private final CutTable table;
    private final KnownProgress progress;
    private final Set<String> responding;
    private final Predicate<String> isAbsent;
    private final Map<Barrier, Optional<Place>> blockers = new ConcurrentHashMap<>();

    private final Map<Place, Long> firstHeldVersions = new ConcurrentHashMap<>();
    private volatile @Nullable Map<Long, Long> heldFrom;

    private record Barrier(Place queue, long version) {}

    /** No exchange has checked the progress yet, so all barriers are closed. */
    BarrierDecision(CutTable table, KnownProgress progress) {
        this(table, progress, Set.of(), broker -> false);
    }

    BarrierDecision(CutTable table, KnownProgress progress, Set<String> responding, Predicate<String> isAbsent) {
        this.isAbsent = isAbsent;
        this.table = table;
        this.progress = progress;
        this.responding = responding;
    }

    BarrierDecision with(KnownProgress other) {
        return new BarrierDecision(table, other, responding, isAbsent);
    }

    KnownProgress progress() {
        return progress;
    }

    boolean responds(String broker) {
        return responding.contains(broker);
    }

    boolean opens(Place queue, long version) {
        return !responding.isEmpty() && unfinishedSource(queue, version).isEmpty();
    }

    /** A queue in which the group has yet to finish the earlier messages of the keys that a move has brought to another. */
    Optional<Place> unfinishedSource(Place queue, long version) {
        return blockers.computeIfAbsent(new Barrier(queue, version), barrier -> Optional.ofNullable(search(barrier)));
    }

    private @Nullable Place search(Barrier barrier) {
        List<Cut> cuts = table.of(progress.topic());
        Set<Place> targets = new HashSet<>(Set.of(barrier.queue));
        // A released source no longer answers for the queues from which it had its keys, so the search continues there.
        for (int index = cuts.size() - 1; index >= 0 && !targets.isEmpty(); index--) {
            Cut cut = cuts.get(index);
            for (Place target : cut.version() > barrier.version ? Set.<Place>of() : Set.copyOf(targets)) {
                if (cut.version() == barrier.version) {
                    targets.remove(target);
                }
                Set<Place> late = cut.move().waitsForRoutes() ? cut.move().lateSourcesOf(target) : Set.of();
                for (Place source : cut.move().sourcesOf(target)) {
                    if (waitsFor(source, cut)
                            && stageAt(source) < 2 * cut.version() + (late.contains(source) ? 1 : 0)) {
                        return source;
                    }
                    if (cut.isReleased(source.broker()) || isGone(source)) {
                        targets.add(source);
                    }
                }
            }
        }
        return null;
    }

    private boolean waitsFor(Place source, Cut cut) {
        return (!cut.isReleased(source.broker()) || hasReturned(source, cut)) && !isGone(source);
    }

    /** An operator may have retired a broker group without a drain. That stops only the groups with a known backlog there. */
    private boolean isGone(Place source) {
        return isAbsent.test(source.broker())
                && progress.reportOf(source.broker()).isEmpty()
                && table.latest(progress.topic()).move().to().queuesUsedOn(source.broker()) == 0;
    }

    /** Whether a drained group has had slots again, so that a reset or a new group waits for it. At stage 0 it has no record of any move. */
    private boolean hasReturned(Place source, Cut cut) {
        String broker = source.broker();
        return !cut.isReleased(ReleaseSlots.ALL)
                && !cut.move().lost().contains(broker)
                && stageAt(source) != 0
                && table.of(progress.topic()).stream()
                        .anyMatch(later -> !later.isReleased(broker)
                                && later.version() > cut.version()
                                && later.move().to().queuesUsedOn(broker) > 0);
    }

    /** A group without the topic or without a move has nothing in a queue that it lacks, as long as it says so. */
    private long stageAt(Place queue) {
        return progress.reportOf(queue.broker())
                .map(report -> report.version() == 0
                                && queue.queueId() >= report.stages().size()
                                && responds(queue.broker())
                        ? Long.MAX_VALUE
                        : report.stageOf(queue.queueId()))
                .orElse(-1L);
    }

    /** The first move whose messages wait for a stuck key. */
    private Optional<Cut> firstWaitFor(StuckKey key) {
        return table.of(progress.topic()).stream()
                .filter(cut -> cut.version() > key.version() && waitsFor(placeOf(key), cut) && !hasPassed(key, cut))
                .findFirst();
    }

    /** A consumer that pulls stops at the first move that holds a key, so each move releases the key by itself. */
    private boolean hasPassed(StuckKey key, Cut cut) {
        return progress.reportOf(key.broker())
                .filter(report -> report.hasFinished(key, 2 * cut.version()))
                .filter(report -> report.stageOf(key.queueId()) > 2 * cut.version()
                        || !getsLateMessages(placeOf(key), cut.move()))
                .isPresent();
    }

    private static boolean getsLateMessages(Place queue, SlotMove move) {
        return move.waitsForRoutes()
                && move.to().places().stream()
                        .anyMatch(target -> move.lateSourcesOf(target).contains(queue));
    }

    private static Place placeOf(StuckKey key) {
        return new Place(key.broker(), key.queueId());
    }

    /** The stuck keys for which the messages of a later move wait. */
    Stream<StuckKey> heldKeys() {
        return progress.stuck().stream().filter(key -> firstWaitFor(key).isPresent());
    }

    /** By the hash of each held key, the version from which on its messages wait. */
    Map<Long, Long> heldFrom() {
        Map<Long, Long> known = heldFrom;
        if (known == null) {
            Map<Long, Long> found = new HashMap<>();
            progress.stuck()
                    .forEach(key ->
                            firstWaitFor(key).ifPresent(cut -> found.merge(key.hash(), cut.version(), Math::min)));
            known = found;
            heldFrom = found;
        }
        return known;
    }

    /** The offset of a queue from which on its messages may have held keys. A reader cannot overtake those of the same queue. */
    long firstHeldOffset(Place queue) {
        long version = firstHeldVersions.computeIfAbsent(
                queue,
                same -> progress.stuck().stream()
                        .filter(key -> !placeOf(key).equals(queue))
                        .flatMap(key -> firstWaitFor(key).stream())
                        .mapToLong(Cut::version)
                        .min()
                        .orElse(Long.MAX_VALUE));
        return table.of(progress.topic()).stream()
                .filter(cut -> cut.version() >= version && cut.isTarget(queue.queueId()))
                .mapToLong(cut -> cut.endOf(queue.queueId()))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public boolean contains(long keyHash, int queueId, long offset) {
        Long version = heldFrom().get(keyHash);
        return version != null && table.versionAt(progress.topic(), queueId, offset) >= version;
    }
}
