package io.pharos.broker.consume.order;

import static java.util.Objects.requireNonNullElse;

import io.pharos.protocol.internal.order.ExchangeSlots.Answer;
import io.pharos.protocol.internal.order.GetSlots.Phase;
import io.pharos.protocol.internal.order.LimitSlots.Intent;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.WantedSlots;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides one master's next step in moving the keys of one topic. It does no I/O, and gets the time in monotonic nanoseconds. The
 * state is the phase of the latest {@link Cut}. Thread-safe.
 *
 * <pre>
 * state    event                                                 step
 * any      a peer has newer slots                                adopt them: CUT
 * CUT      each group that gives or gets keys has cut            record the ends of the queues: OPEN, or SETTLED if no late message is awaited
 * OPEN     each such group has opened                            publish the slots
 * OPEN     the old routes have expired, or transactions ended    record the late ends: SETTLED
 * OPEN     a queue with keys is closed, and transactions ended   the same
 * SETTLED  all peers have settled, this master leads, and the    begin the next step of {@link WantedSlots}: CUT
 *          keys belong elsewhere
 * SETTLED  the same, and sends need first slots or one formula   record them: CUT
 * any      some keys have been stranded for 10 s                 end the slots, so that the keys follow the route without order
 * </pre>
 */
final class MoveMachine {
    /** Another tool changes one broker group after the other, and the states between need no move. */
    static final Duration PATIENCE = Duration.ofMillis(400);

    /** A step that gathers keys is too slow to take for such a state. */
    static final Duration GATHERING_PATIENCE = Duration.ofSeconds(3);

    static final Duration STRANDED_TIME = Duration.ofSeconds(10);

    /** A waiting command renews its limits. They end before the route grace period, because a fence may end within that too. */
    static final Duration LIMIT_LIFETIME = Duration.ofSeconds(30);

    /** Covers a command's change, during which it sends no request. It ends sooner with the command, or with the last step. */
    static final Duration INTENT_LIFETIME = Duration.ofMinutes(3);

    /** A command that ends the slots, or moves keys by itself, stops the writes only afterwards. */
    static final Duration COMMAND_TIME = Duration.ofMinutes(2);

    /** A waiting command asks again sooner. */
    private static final Duration URGENT_TIME = Duration.ofMillis(500);

    private static final int MAX_LIMITS = 1_000;

    private final String ownName;
    private final Map<String, Limit> limits = new HashMap<>();
    private long publishedVersion;
    private long publishedNanos;
    private @Nullable Long askedNanos;
    private boolean unifies;
    private Intent intent = Intent.NONE;
    private @Nullable Long pausedNanos;
    private @Nullable Long strandedNanos;
    private Map<String, Integer> wantedQueues = Map.of();
    private long wantedNanos;
    private boolean isPlanning;

    enum Step {
        NONE,
        /** To the next phase. */
        ADVANCE,
        /** See {@link #plan}. */
        PLAN
    }

    private record Limit(int queues, boolean isLost, boolean isPlanned, long nanos) {}

    MoveMachine(String ownName) {
        this.ownName = ownName;
    }

    private static boolean isWithin(@Nullable Long sinceNanos, Duration time, long now) {
        return sinceNanos != null && now - sinceNanos < time.toNanos();
    }

    /** Whether the machine waits for something that only a further exchange can show. */
    synchronized boolean isDue(Cut cut, Duration routeLifetime, long now) {
        return cut.phase() == Phase.CUT
                || cut.version() != publishedVersion
                || haveRoutesExpired(cut, routeLifetime, now)
                || isPlanning
                || strandedNanos != null;
    }

    private boolean haveRoutesExpired(Cut cut, Duration routeLifetime, long now) {
        return cut.phase() == Phase.OPEN
                && publishedVersion == cut.version()
                && !isWithin(publishedNanos, routeLifetime, now);
    }

    /** {@code peers} are the responses of the other masters. */
    synchronized Step stepFor(Cut cut, Map<String, Answer> peers, Duration routeLifetime, long now) {
        isPlanning = false;
        if (cut.phase() != Phase.SETTLED) {
            boolean mayAdvance =
                    cut.phase() == Phase.CUT ? haveAllCut(cut, peers) : haveRoutesExpired(cut, routeLifetime, now);
            return mayAdvance ? Step.ADVANCE : Step.NONE;
        }
        if (!leads(cut, peers) || isWithin(pausedNanos, COMMAND_TIME, now)) {
            return Step.NONE;
        }
        Set<String> owners = cut.move().to().owners();
        isPlanning = peers.entrySet().stream()
                .anyMatch(peer -> peer.getValue().version() == cut.version()
                        ? peer.getValue().phase() != Phase.SETTLED
                        : owners.contains(peer.getKey()));
        return isPlanning ? Step.NONE : Step.PLAN;
    }

    private boolean leads(Cut cut, Map<String, Answer> peers) {
        Comparator<String> order = WantedSlots.leadersFirst(cut.move().to());
        return peers.entrySet().stream()
                .noneMatch(peer ->
                        peer.getValue().version() == cut.version() && order.compare(peer.getKey(), ownName) < 0);
    }

    /** The other broker groups on which a move depends. */
    private Stream<String> partnersOf(Cut cut) {
        return cut.move().participants().stream().filter(name -> !name.equals(ownName) && !cut.isReleased(name));
    }

    private boolean haveAllCut(Cut cut, Map<String, Answer> peers) {
        return peers.values().stream().anyMatch(peer -> peer.version() == cut.version() && hasOpened(peer, cut))
                || partnersOf(cut).map(peers::get).allMatch(peer -> peer != null && peer.version() >= cut.version());
    }

    private static boolean hasOpened(Answer peer, Cut cut) {
        return peer.version() > cut.version() || (peer.version() == cut.version() && peer.phase() != Phase.CUT);
    }

    /** Producers that follow the route pass the gate, so they must not learn the slots before each queue's end is final. */
    synchronized boolean mayPublish(Cut cut, Map<String, Answer> peers) {
        return cut.phase() != Phase.CUT
                && (publishedVersion == cut.version()
                        || partnersOf(cut)
                                .map(peers::get)
                                .allMatch(peer -> peer == null ? cut.phase() == Phase.SETTLED : hasOpened(peer, cut)));
    }

    synchronized void published(Cut cut, long now) {
        if (publishedVersion != cut.version()) {
            publishedNanos = now;
            publishedVersion = cut.version();
        }
    }

    /** The phase for a command, to which a move is open only once the name servers know it. */
    synchronized Phase reportedPhase(Cut cut) {
        return publishedVersion == cut.version() ? cut.phase() : Phase.CUT;
    }

    /** Notes a command's request. Returns whether it is new. */
    synchronized boolean ask(Limits asked, long now) {
        Limits before = limits(now);
        askedNanos = now;
        pausedNanos = null;
        intent = requireNonNullElse(asked.intent(), Intent.CHANGE);
        unifies = asked.unifies();
        asked.queues().forEach((broker, queues) -> {
            if (queues == Limits.UNLIMITED) {
                limits.remove(broker);
            } else if (limits.size() < MAX_LIMITS) {
                limits.put(
                        broker,
                        new Limit(
                                queues,
                                asked.lost().contains(broker),
                                asked.planned().contains(broker),
                                now));
            }
        });
        return !before.queues().equals(limits(now).queues()) || before.unifies() != unifies;
    }

    /** A command has ended the slots, or has moved keys by itself. */
    synchronized void pause(long now) {
        pausedNanos = now;
    }

    synchronized Limits limits(long now) {
        limits.values().removeIf(limit -> !isWithin(limit.nanos, LIMIT_LIFETIME, now));
        return new Limits(
                limits.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, limit -> limit.getValue().queues)),
                groupsWith(Limit::isLost),
                unifies && isWithin(askedNanos, LIMIT_LIFETIME, now),
                groupsWith(Limit::isPlanned),
                isWithin(askedNanos, INTENT_LIFETIME, now) ? intent : Intent.NONE);
    }

    private List<String> groupsWith(Predicate<Limit> selected) {
        return limits.entrySet().stream()
                .filter(limit -> selected.test(limit.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The move that the leading master begins now. */
    synchronized Optional<SlotMove> plan(WantedSlots wanted, long now, long nowMillis) {
        // Once the queues have closed, whatever opens them again gets its keys at once.
        limits.entrySet()
                .removeIf(limit ->
                        !limit.getValue().isLost && wanted.openQueuesOf(limit.getKey()) <= limit.getValue().queues);
        boolean isUrgent = isWithin(askedNanos, URGENT_TIME, now);
        if (isUrgent || !wanted.queues().equals(wantedQueues)) {
            wantedQueues = wanted.queues();
            wantedNanos = isUrgent ? now - GATHERING_PATIENCE.toNanos() : now;
        }
        Optional<SlotMove> next = wanted.next(nowMillis);
        isPlanning = next.isPresent();
        if (next.isEmpty() || isWithin(wantedNanos, wanted.gathers() ? GATHERING_PATIENCE : PATIENCE, now)) {
            return wanted.record(nowMillis);
        }
        if (next.get().kind() == SlotMove.Kind.LAST_STEP) {
            intent = Intent.NONE;
        }
        return next;
    }

    /** Whether to end the slots. */
    synchronized boolean givesUp(boolean isStranded, long now) {
        if (!isStranded || strandedNanos == null) {
            strandedNanos = isStranded ? now : null;
        }
        return isStranded && !isWithin(strandedNanos, STRANDED_TIME, now);
    }
}
