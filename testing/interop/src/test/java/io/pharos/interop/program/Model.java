package io.pharos.interop.program;

import io.pharos.interop.program.Message.Queue;
import io.pharos.interop.program.Program.From;
import io.pharos.interop.program.Step.Outcome;
import io.pharos.interop.program.Violation.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What the manual promises an application. A <i>reader</i> is the group, or a member that keeps its own offsets. For each
 * reader, a message is owed, allowed or forbidden. Steps race with deliveries, so a step that takes a message away leaves it
 * allowed.
 */
final class Model {
    private static final int GROUP = -1;

    private final Way way;
    private final From from;
    private final Set<ClientLimit> excused;
    private final Set<Integer> running = new HashSet<>();
    private final Map<Integer, Message> messages = new TreeMap<>();
    private final Map<Integer, Map<Integer, Claim>> readers = new HashMap<>();

    /** The messages that a broker no longer has. */
    private final Set<Integer> removed = new HashSet<>();

    /** The messages in unknown queues that may have been on a broker that no longer has them. */
    private final Set<Integer> maybeRemoved = new HashSet<>();

    /** The queues whose first message is gone. In the others, a consumer that asks for the end may start at 0. */
    private final Set<Queue> trimmed = new HashSet<>();

    /** Where the queues ended that were lost or deleted. */
    private final Map<Queue, Long> abandonedEnds = new HashMap<>();

    /** The members and queues for which an offset is known to be stored. */
    private final Set<List<Object>> withOffset = new HashSet<>();

    /** What the group had yet to process when its topic was lost. A member that was stopping may have received it. */
    private final Set<Integer> inLastReceive = new HashSet<>();

    private final List<Violation> violations = new ArrayList<>();
    private Optional<Integer> resetTo = Optional.empty();
    private boolean isDisturbed;
    private boolean mayRewindLate;
    private int withheldFrom = Integer.MAX_VALUE;
    private int repeats;
    private int canaryFrom = Integer.MAX_VALUE;
    private int canaryDeliveries;

    private static final class Claim {
        boolean isOwed;
        boolean isAllowed;

        /** Whether it is owed for the first time, so that no later message may overtake it. */
        boolean isInOrder;

        /** The resets that ask for a repeat without making it owed: a member may ignore them, or had just fetched it. */
        int requestedRepeats;

        /** Whether a member that ran at a reset may still have a later offset to commit. */
        boolean isBelowOldOffset;

        int successes;
        int failures;
    }

    Model(Way way, From from, Set<ClientLimit> excused) {
        this.excused = excused;
        this.way = way;
        this.from = from;
    }

    private int readerOf(int member) {
        return way.keepsOwnOffsets() ? member : GROUP;
    }

    private Claim claim(int reader, Message message) {
        return readers.computeIfAbsent(reader, absent -> new HashMap<>())
                .computeIfAbsent(message.number(), absent -> new Claim());
    }

    private List<Message> stored() {
        return messages.values().stream()
                .filter(message -> !removed.contains(message.number()))
                .toList();
    }

    void sent(Message message) {
        messages.put(message.number(), message);
        for (int reader : readers.keySet()) {
            Claim claim = claim(reader, message);
            claim.isAllowed = true;
            claim.requestedRepeats += mayRewindLate ? 1 : 0;
            claim.isOwed = message.isCertain()
                    && (!way.broadcastsByPop() || running.contains(reader))
                    && limitOf(reader, message).filter(excused::contains).isEmpty();
            claim.isInOrder = true;
        }
    }

    private Optional<ClientLimit> limitOf(int reader, Message message) {
        boolean isUncorrected = way == Way.PULL_RANGES || (way == Way.PULL && readers.size() > 1);
        if (isUncorrected && message.offset() < abandonedEnds.getOrDefault(message.queue(), 0L)) {
            return Optional.of(ClientLimit.OWN_OFFSET_FROM_BEFORE_A_BREAK);
        }
        boolean hasNoOffset = way == Way.BROADCAST
                && from == From.LAST
                && !running.contains(reader)
                && !withOffset.contains(List.of(reader, message.queue()));
        return hasNoOffset ? Optional.of(ClientLimit.BROADCAST_WITHOUT_OFFSET) : Optional.empty();
    }

    boolean hasStarted(int member) {
        return readers.containsKey(readerOf(member));
    }

    void started(int member) {
        int reader = readerOf(member);
        running.add(member);
        if (readers.putIfAbsent(reader, new HashMap<>()) != null) {
            isDisturbed = true;
            queuesReleased();
            if (way.broadcastsByPop()) {
                // To the broker it is a new client, which may get earlier messages as any other does.
                stored().forEach(message -> claim(reader, message).isAllowed = true);
            }
            return;
        }
        if (way == Way.PULL) {
            // The broker may now take an earlier member for this one.
            readers.keySet().forEach(this::applyLimits);
        }
        for (Message message : stored()) {
            Claim claim = claim(reader, message);
            claim.isOwed = from == From.FIRST && message.isCertain() && message.number() >= resetTo.orElse(0);
            claim.isInOrder = true;
            claim.isAllowed = from == From.FIRST || resetTo.isPresent() || mayStartBefore(message);
        }
    }

    /** A queue is handed over from pull to pop, so the new member explains no repeat. */
    void startedPopping(int member) {
        running.add(member);
    }

    /** As in Apache RocketMQ, the end of a queue means its first message if it still has that. A pop gets the last one. */
    private boolean mayStartBefore(Message message) {
        return way.broadcastsByPop()
                || !trimmed.contains(message.queue())
                || message.queue().equals(Queue.UNKNOWN)
                || (way.pops() && later(message).isEmpty());
    }

    List<Message> later(Message message) {
        return stored().stream()
                .filter(other -> other.queue().equals(message.queue()) && other.number() > message.number())
                .toList();
    }

    void delivered(int member, int number, boolean success) {
        Message message = messages.get(number);
        if (message == null) {
            // Its send has not returned yet, and the next replay will have it.
            return;
        }
        if (number >= withheldFrom) {
            violations.add(new Violation(Rule.DELIVERED_WHILE_PAUSED, "member " + member + " got " + message));
        }
        if (member == Canary.MEMBER) {
            canaryDeliveries++;
            if (number < canaryFrom && message.isCertain()) {
                violations.add(new Violation(Rule.BEFORE_START, "the canary got " + message));
            }
        }
        if (!running.contains(member) && inLastReceive.remove(number)) {
            return;
        }
        if (!hasStarted(member)) {
            // The last receive of a stopped member has outlasted the topic's deletion, and starts the group anew.
            started(member);
            stopped(member);
        }
        int reader = readerOf(member);
        Claim claim = claim(reader, message);
        boolean isRepeat = claim.successes > 0 && !claim.isOwed;
        if (!claim.isAllowed || (isRepeat && !isDisturbed && message.outcome() == Outcome.GOOD)) {
            violations.add(new Violation(
                    claim.successes == 0 ? Rule.BEFORE_START : Rule.REPEATED, "member " + member + " got " + message));
        }
        if (way.isOrdered() && claim.isOwed) {
            overtaken(reader, message)
                    .ifPresent(earlier -> violations.add(new Violation(
                            Rule.OUT_OF_ORDER, "member " + member + " got " + message + " before " + earlier)));
        }
        if (isRepeat && claim.requestedRepeats > 0) {
            claim.requestedRepeats--;
        } else if (isRepeat) {
            repeats++;
        }
        claim.isOwed &= !success;
        claim.isBelowOldOffset &= !success;
        claim.successes += success ? 1 : 0;
        claim.failures += success ? 0 : 1;
    }

    private Optional<Message> overtaken(int reader, Message message) {
        return messages.values().stream()
                .filter(earlier -> earlier.number() < message.number() && earlier.isInSequenceWith(message, way))
                .filter(earlier -> claim(reader, earlier).isOwed && claim(reader, earlier).isInOrder)
                .findFirst();
    }

    void stopped(int member) {
        isDisturbed = true;
        running.remove(member);
        queuesReleased();
        if (way.broadcastsByPop()) {
            readers.getOrDefault(member, Map.of()).values().forEach(claim -> claim.isOwed = false);
        }
        applyLimits(member);
    }

    private void applyLimits(int reader) {
        readers.getOrDefault(reader, Map.of()).forEach((number, claim) -> {
            claim.isOwed &= limitOf(reader, messages.get(number))
                    .filter(excused::contains)
                    .isEmpty();
        });
    }

    private void queuesReleased() {
        if ((way == Way.LITE_PULL || way == Way.LITE_ASSIGNED)
                && excused.contains(ClientLimit.OLD_COMMIT_AFTER_A_RESET)) {
            for (Claim claim : readers.getOrDefault(GROUP, Map.of()).values()) {
                if (claim.isOwed && claim.isBelowOldOffset) {
                    claim.isOwed = false;
                    claim.requestedRepeats++;
                }
            }
        }
    }

    /** Whether a member may return to a reset's target by itself, and so repeat the messages that are sent meanwhile. */
    void mayRewindLate(boolean may) {
        mayRewindLate = may;
    }

    /** From now on, a message may be repeated until it is committed. */
    void disturbed() {
        isDisturbed = true;
    }

    /** The offsets of the member's reader are stored, so what it has processed must not come again. */
    void committed(int member) {
        readers.get(readerOf(member)).forEach((number, claim) -> {
            if (claim.successes > 0) {
                withOffset.add(List.of(member, messages.get(number).queue()));
            }
            // The retry of a failed message has no offset in the topic.
            claim.isAllowed &= claim.isOwed || claim.successes == 0 || claim.failures > 0;
        });
    }

    /** A crash may have lost the latest commits. */
    void commitsLost(int member) {
        isDisturbed = true;
        readers.getOrDefault(readerOf(member), Map.of())
                .values()
                .forEach(claim -> claim.isAllowed |= claim.successes > 0);
    }

    /** An operator moves the group to a message. A member that keeps its own offsets may follow that or not. */
    void reset(int first) {
        resetTo = Optional.of(first);
        if (way.keepsOwnOffsets()) {
            readers.keySet().forEach(reader -> move(reader, first, false));
        } else {
            move(GROUP, first, true);
            readers.get(GROUP)
                    .values()
                    .forEach(claim -> claim.isBelowOldOffset = claim.successes > 0 && !running.isEmpty());
        }
    }

    /** The group is paused before the message of this number is sent. */
    void paused(int next) {
        withheldFrom = next;
    }

    void resumed() {
        withheldFrom = Integer.MAX_VALUE;
    }

    /** A lane takes only later messages. */
    void laneOpened() {
        canaryFrom = Math.min(canaryFrom, messages.size());
    }

    int canaryDeliveries() {
        return canaryDeliveries;
    }

    void seekedToOldest(int member) {
        move(readerOf(member), 0, true);
    }

    private void move(int reader, int first, boolean isBinding) {
        isDisturbed = true;
        readers.putIfAbsent(reader, new HashMap<>());
        for (Message message : stored()) {
            Claim claim = claim(reader, message);
            boolean isAhead = message.number() >= first;
            // It may be on its way, also if an earlier reset has asked for it and this one takes that back.
            boolean mayBeFetched = claim.isOwed && !running.isEmpty() && (isAhead || claim.successes > 0);
            claim.requestedRepeats += mayBeFetched || (isAhead && !isBinding) ? 1 : 0;
            claim.isInOrder &= claim.isOwed;
            claim.isOwed = isAhead
                    && (claim.isOwed || (isBinding && message.isCertain() && !maybeRemoved.contains(message.number())));
            claim.isAllowed |= isAhead;
        }
    }

    /** The messages before a number expire. */
    void expired(int end) {
        stored().stream().filter(message -> message.number() < end).forEach(message -> trimmed.add(message.queue()));
        remove(message -> message.number() < end, true);
    }

    /**
     * These broker groups have lost the topic's messages and the group's offsets, and count from 0 again.
     *
     * @param isNewGroup whether the group starts as a new one would, because nothing of it is left
     */
    void lost(List<String> brokers, boolean isNewGroup) {
        for (Message message : messages.values()) {
            if (message.queue().mayBeOn(brokers)) {
                abandonedEnds.merge(message.queue(), message.offset() + 1, Math::max);
                trimmed.remove(message.queue());
            }
        }
        remove(message -> message.queue().mayBeOn(brokers), true);
        if (isNewGroup) {
            readers.getOrDefault(GROUP, Map.of()).forEach((number, claim) -> {
                if (claim.isAllowed && claim.successes == 0) {
                    inLastReceive.add(number);
                }
            });
            readers.remove(GROUP);
        }
    }

    /** A drained broker group is gone. What it owed is still owed, but a reset cannot bring its messages back. */
    void retired(String broker) {
        remove(message -> message.queue().mayBeOn(List.of(broker)), false);
    }

    private void remove(Predicate<Message> which, boolean cancelsDebt) {
        isDisturbed = true;
        for (Message message : stored().stream().filter(which).toList()) {
            (message.queue().equals(Queue.UNKNOWN) ? maybeRemoved : removed).add(message.number());
            if (cancelsDebt) {
                readers.keySet().forEach(reader -> claim(reader, message).isOwed = false);
            }
        }
    }

    /** An operator has made a message a dead letter. */
    void skipped(Message message) {
        isDisturbed = true;
        claim(GROUP, message).isOwed = false;
    }

    /** The message becomes a dead letter, and is not resent. */
    void givenUp(int number) {
        skipped(messages.get(number));
    }

    int failures(int member, int number) {
        return claim(readerOf(member), messages.get(number)).failures;
    }

    int successes(int member, int number) {
        return claim(readerOf(member), messages.get(number)).successes;
    }

    /** What the readers are owed now. */
    Set<Coverage.Waiting> waiting() {
        Set<Coverage.Waiting> kinds = new HashSet<>();
        readers.values().stream()
                .flatMap(claims -> claims.values().stream())
                .filter(claim -> claim.isOwed)
                .forEach(claim -> kinds.add(
                        claim.failures > 0
                                ? Coverage.Waiting.RETRY
                                : running.isEmpty() ? Coverage.Waiting.QUEUED : Coverage.Waiting.ON_ITS_WAY));
        return kinds.isEmpty() ? Set.of(Coverage.Waiting.NOTHING) : kinds;
    }

    /** The owed message that always fails and holds up its queue. */
    Optional<Message> blocker() {
        return readers.containsKey(GROUP)
                ? stored().stream()
                        .filter(message -> message.outcome() == Outcome.BAD && claim(GROUP, message).isOwed)
                        .findFirst()
                : Optional.empty();
    }

    /** The message at an offset of a queue. */
    Optional<Message> at(Queue queue, long offset) {
        return stored().stream()
                .filter(message -> message.queue().equals(queue) && message.offset() == offset)
                .findFirst();
    }

    /** What a running member can expect to get now: all that is owed, up to the first attempt at a blocking message. */
    List<Message> awaited(int member) {
        int reader = readerOf(member);
        Optional<Message> blocker = blocker();
        return messages.values().stream()
                .filter(message -> claim(reader, message).isOwed)
                .filter(message -> blocker.isEmpty()
                        || !message.queue().equals(blocker.get().queue())
                        || message.number() < blocker.get().number()
                        || (message.equals(blocker.get()) && claim(reader, message).failures == 0))
                .toList();
    }

    /** Whether the member's reader has processed a later message of the same queue. */
    boolean hasPassed(int member, Message message) {
        return later(message).stream().anyMatch(other -> claim(readerOf(member), other).successes > 0);
    }

    /** The queues from which the group has processed a stored message. */
    Set<Queue> queuesRead() {
        Set<Queue> queues = new HashSet<>();
        stored().stream()
                .filter(message -> claim(GROUP, message).successes > 0)
                .forEach(message -> queues.add(message.queue()));
        return queues;
    }

    List<Violation> violations() {
        return violations;
    }

    /** The deliveries of messages that were already processed and not owed again. */
    int repeats() {
        return repeats;
    }
}
