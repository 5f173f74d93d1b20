package io.pharos.broker.consume.order;

import static java.util.Objects.requireNonNullElse;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.consume.order.Barriers.Position;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.UnfinishedKeys;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.ExchangeSlots.Progress;
import io.pharos.protocol.internal.order.ExchangeSlots.StuckKey;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.SlotMove;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports how far groups are in this broker's queues, and passes the reports of all brokers to the barriers. Thread-safe; may read from disk. */
final class ReaderProgress {
    /** A queue is searched for stuck keys once its first unfinished message has stayed the same for this long, and again after it. */
    private static final Duration STUCK_TIME = Duration.ofSeconds(1);

    private static final int MAX_STUCK_KEYS = 1_000;
    private static final int MAX_SEARCHES = 10_000;

    private final OrderedReaders readers;
    private final UnfinishedKeys keys;
    private final String ownName;
    private final Clock clock;
    private final CutTable table;
    private final Barriers barriers;
    private final Cache<GroupQueue, Search> searches;

    private record Search(long first, long nanos, UnfinishedKeys.@Nullable Found found) {}

    ReaderProgress(OrderedReaders readers, UnfinishedKeys keys, String ownName, Clock clock) {
        this.readers = readers;
        this.keys = keys;
        this.ownName = ownName;
        this.clock = clock;
        table = readers.queues().table();
        barriers = readers.queues().barriers();
        searches = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(Duration.ofMinutes(1))
                .maximumSize(MAX_SEARCHES)
                .build();
    }

    OrderedReaders readers() {
        return readers;
    }

    /** The groups with order that have yet to pass a barrier. Their old queues may be down by the time that they arrive there. */
    Set<String> groupsBehind(String topic) {
        List<Cut> cuts = table.of(topic);
        if (cuts.stream().allMatch(cut -> cut.targets().isEmpty())) {
            return Set.of();
        }
        return Stream.concat(readers.groupsWithOrder(topic).stream(), barriers.groupsIn(topic))
                .distinct()
                .filter(group -> readers.groups().contains(group)
                        && (!barriers.stuckKeys(topic, group).isEmpty()
                                || cuts.stream().anyMatch(cut -> isBehind(group, topic, cut))))
                .collect(Collectors.toSet());
    }

    private boolean isBehind(String group, String topic, Cut cut) {
        return cut.targets().stream()
                .anyMatch(id -> cut.isAheadOf(
                        id, readers.offsets().find(group, topic, id).orElse(0)));
    }

    private static List<String> names(@Nullable String list) {
        return Stream.of(requireNonNullElse(list, "").split(",", -1))
                .filter(group -> Groups.faultOf(group) == null)
                .toList();
    }

    /** This broker's part of an exchange. */
    List<Progress> report(ExchangeSlots request) {
        Set<String> watched = Set.copyOf(names(request.watched()));
        return names(request.groups()).stream()
                .map(group -> progressOf(group, request.topic(), !watched.contains(group)))
                .toList();
    }

    private Progress progressOf(String group, String topic, boolean isAwaited) {
        List<String> lanes = readers.lanesOf(group, topic);
        List<Position> positions = readers.positionsOf(group, lanes, topic);
        boolean holdsKeys = barriers.heldKeys(topic, group) != null;
        // Keys that are held must be followed to their end, even if the group has since given up order per key.
        boolean hasKeys = holdsKeys || (lanes.size() == 1 && readers.queues().hasOrderPerKey(group));
        List<Long> stages = new ArrayList<>();
        List<Long> partialStages = new ArrayList<>();
        List<StuckKey> stuck = new ArrayList<>();
        for (int id = 0; id < positions.size(); id++) {
            GroupQueue queue = new GroupQueue(group, topic, id);
            Position position = positions.get(id);
            long stage = barriers.stageOf(queue, position, isAwaited);
            // Held keys may be unfinished, so only the partial stage may advance.
            stages.add(holdsKeys ? Math.min(stage, 1) : stage);
            UnfinishedKeys.Found found = hasKeys && stuck.size() < MAX_STUCK_KEYS ? search(queue, position) : null;
            long partial = found == null
                    ? stage
                    : Math.max(stage, barriers.stageOf(queue, new Position(found.end(), false), isAwaited));
            partialStages.add(partial);
            if (found != null && partial > stage) {
                found.firstOffsets()
                        .forEach((hash, offset) -> stuck.add(new StuckKey(
                                ownName,
                                queue.queueId(),
                                hash,
                                table.versionAt(topic, queue.queueId(), offset),
                                partial)));
            }
        }
        barriers.stuckKeys(topic, group).stream()
                .filter(key -> !key.broker().equals(ownName))
                .forEach(stuck::add);
        return new Progress(group, stages, hasKeys ? partialStages : List.of(), stuck);
    }

    /** A result stays true while messages are finished, because it may name more keys than are left. */
    private UnfinishedKeys.@Nullable Found search(GroupQueue queue, Position position) {
        long end = table.latest(queue.topic()).lateEndOf(queue.queueId());
        if (position.hasFinished(end)) {
            searches.invalidate(queue);
            return null;
        }
        long now = clock.monotonicNanos();
        Search last = searches.getIfPresent(queue);
        if (last == null || position.offset() < last.first || (last.found == null && last.first != position.offset())) {
            searches.put(queue, new Search(position.offset(), now, null));
            return null;
        }
        if (now - last.nanos < STUCK_TIME.toNanos()) {
            return last.found;
        }
        try {
            UnfinishedKeys.Found found = keys.find(queue, position.offset(), end);
            searches.put(queue, new Search(position.offset(), now, found));
            return found;
        } catch (IOException unreadable) {
            return last.found;
        }
    }

    /** Updates the barriers of the groups that a request has named. */
    void learn(ExchangeSlots request, SlotPeers.Round round, Predicate<String> isAbsent) {
        String topic = request.topic();
        Cut cut = table.latest(topic);
        if (cut.phase() == GetSlots.Phase.OPEN && cut.move().kind() != SlotMove.Kind.TRANSACTIONS) {
            barriers.endLateWaits(topic, cut.version(), round::isDown);
        }
        for (Progress own : report(request)) {
            String group = own.group();
            List<KnownProgress.Report> reports = new ArrayList<>();
            List<StuckKey> stuck = new ArrayList<>(own.stuck());
            reports.add(reportOf(ownName, request.version(), own));
            round.answers()
                    .forEach((broker, answer) -> answer.progress().stream()
                            .filter(progress -> progress.group().equals(group))
                            .forEach(progress -> {
                                reports.add(reportOf(broker, answer.version(), progress));
                                stuck.addAll(progress.stuck());
                            }));
            if (barriers.update(topic, group, reports, stuck.stream(), isAbsent)) {
                keys.released(group, topic);
            }
        }
    }

    private static KnownProgress.Report reportOf(String broker, long version, Progress progress) {
        return new KnownProgress.Report(
                broker,
                version,
                progress.partialStages().isEmpty() ? progress.stages() : progress.partialStages(),
                progress.stuck().stream()
                        .filter(key -> key.broker().equals(broker))
                        .toList());
    }

    void reset(String topic, String group) {
        barriers.reset(topic, group);
        searches.asMap()
                .keySet()
                .removeIf(queue -> queue.topic().equals(topic) && queue.group().equals(group));
    }
}
