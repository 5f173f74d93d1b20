package io.pharos.broker.consume.order;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.consume.lite.NameOrder;
import io.pharos.protocol.internal.order.GetLiteBacklog;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.Slots.Place;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds a lite topic's first message after a move, until its group has finished the name at the other broker groups. Each name
 * waits by itself, because most have no subscriber for a long time. Nothing is stored. Thread-safe; never blocks.
 */
final class NameBarriers implements NameOrder {
    /** A poller asks again at once, and a reset must find the barrier closed soon. */
    private static final Duration MEMORY = Duration.ofSeconds(5);

    private static final int MAX_BARRIERS = 20_000;
    private static final int NAMES_PER_REQUEST = 2_000;

    private final CutTable table;
    private final SlotPeers peers;
    private final Clock clock;
    private final Cache<Barrier, State> barriers;
    private final Set<Reader> asking = ConcurrentHashMap.newKeySet();

    private record Reader(String group, String topic) {}

    private record Barrier(Reader reader, String name, long version) {}

    private final class State {
        final long sinceNanos = clock.monotonicNanos();
        volatile long askedNanos = sinceNanos;
        volatile long checkedNanos = sinceNanos;
        volatile boolean isOpen;
        volatile GetSlots.@Nullable Wait report;
    }

    NameBarriers(CutTable table, SlotPeers peers, Clock clock) {
        this.table = table;
        this.peers = peers;
        this.clock = clock;
        barriers = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(MAX_BARRIERS)
                .build();
    }

    @Override
    public boolean hasMoved(String topic, String name) {
        return !table.of(topic).isEmpty() && table.of(topic).stream().anyMatch(cut -> hasComeWith(cut, name));
    }

    private boolean hasComeWith(Cut cut, String name) {
        return cut.move().from().isFixed()
                && !cut.isReleased(ReleaseSlots.ALL)
                && cut.move().to().ownerOfLiteTopic(name).equals(cut.broker())
                && !cut.move().from().ownerOfLiteTopic(name).equals(cut.broker());
    }

    /** A message that a producer with an old route has sent after its name has left counts as an earlier one. */
    @Override
    public long versionOf(String topic, String name, int queueId, long queueOffset) {
        long version = 0;
        for (Cut cut : table.of(topic)) {
            if (cut.phase() != GetSlots.Phase.CUT && queueOffset >= cut.endOf(queueId) && hasComeWith(cut, name)) {
                version = cut.version();
            }
        }
        return version;
    }

    @Override
    public boolean hasFinishedBefore(String group, String topic, String name, long version) {
        State state = barriers.get(new Barrier(new Reader(group, topic), name, version), first -> new State());
        state.askedNanos = clock.monotonicNanos();
        return state.isOpen;
    }

    /** Asks the other masters about the names that wait. */
    void tick() {
        long oldest = clock.monotonicNanos() - MEMORY.toNanos();
        barriers.asMap()
                .values()
                .removeIf(state -> (state.isOpen ? state.checkedNanos : state.askedNanos) - oldest < 0);
        barriers.asMap().entrySet().stream()
                .filter(entry -> !entry.getValue().isOpen)
                .collect(Collectors.groupingBy(entry -> entry.getKey().reader))
                .forEach((reader, waiting) -> {
                    if (asking.add(reader)) {
                        ask(
                                reader,
                                waiting.stream()
                                        .sorted(Comparator.comparingLong(
                                                entry -> entry.getValue().checkedNanos - oldest))
                                        .limit(NAMES_PER_REQUEST)
                                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
                    }
                });
    }

    private void ask(Reader reader, Map<Barrier, State> waiting) {
        GetLiteBacklog request = new GetLiteBacklog(
                reader.topic(),
                reader.group(),
                waiting.keySet().stream().map(Barrier::name).distinct().collect(Collectors.joining(",")));
        CompletableFuture<?> unused = peers.ask(
                        peers.cluster().route(reader.topic()),
                        (route, broker, master) -> peers.call(master, request)
                                .thenApply(body -> GetLiteBacklog.decodeNames(body).stream()
                                        .collect(Collectors.toMap(GetLiteBacklog.Name::name, name -> name))))
                .thenAccept(backlogs -> waiting.forEach((barrier, state) -> update(barrier, state, backlogs)))
                .whenComplete((done, failure) -> asking.remove(reader));
    }

    private void update(Barrier barrier, State state, Map<String, Map<String, GetLiteBacklog.Name>> backlogs) {
        Stream<Place> unfinished = backlogs.entrySet().stream()
                .flatMap(peer -> Stream.ofNullable(peer.getValue().get(barrier.name))
                        .filter(first -> first.version() < barrier.version)
                        .map(first -> new Place(peer.getKey(), first.queueId())));
        Stream<Place> silent = formerOwners(barrier)
                .filter(owner -> !backlogs.containsKey(owner))
                .map(owner -> new Place(owner, 0));
        Place source = Stream.concat(unfinished, silent).findFirst().orElse(null);
        state.checkedNanos = clock.monotonicNanos();
        state.isOpen = source == null;
        state.report = source == null
                ? null
                : new GetSlots.Wait(
                        barrier.reader.group(),
                        GetSlots.Wait.LITE_TOPICS,
                        source,
                        backlogs.containsKey(source.broker()),
                        TimeUnit.NANOSECONDS.toSeconds(state.checkedNanos - state.sinceNanos),
                        null);
    }

    private Stream<String> formerOwners(Barrier barrier) {
        return table.of(barrier.reader.topic()).stream()
                .filter(cut -> cut.version() <= barrier.version && cut.isRecent(clock.wallMillis()))
                .flatMap(cut -> Stream.of(cut.move().from().ownerOfLiteTopic(barrier.name))
                        .filter(owner -> !owner.isEmpty() && !owner.equals(cut.broker()) && !cut.isReleased(owner)));
    }

    /** The longest wait of each group for each other broker group. */
    Collection<GetSlots.Wait> waitsIn(String topic) {
        return barriers.asMap().entrySet().stream()
                .filter(entry -> entry.getKey().reader.topic().equals(topic))
                .flatMap(entry -> Stream.ofNullable(entry.getValue().report))
                .collect(Collectors.toMap(
                        wait -> List.of(wait.group(), wait.source().broker()),
                        wait -> wait,
                        BinaryOperator.maxBy(Comparator.comparingLong(GetSlots.Wait::seconds))))
                .values();
    }
}
