package io.pharos.simulation.rule;

import io.pharos.simulation.history.Delivery;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.MemberEvent;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Each repeat has one of the causes of the guarantees, and a message that fails gets exactly the attempts and delays of its group's policy. */
public final class RepeatRule {
    /** A pop consumer acknowledges at once, and the broker shares that with its slaves and its disk. */
    private static final double ACK_SECONDS = 3;

    /** A consumer that pulls commits every 5 s. A slave passes offsets on as often. */
    private static final double COMMIT_SECONDS = 12;

    private static final int ATTEMPTS = Subscription.MAX_RETRIES + 1;

    private final History history;
    private final Conditions conditions;
    private final Excuses excuses;

    public RepeatRule(History history, Conditions conditions, Excuses excuses) {
        this.history = history;
        this.conditions = conditions;
        this.excuses = excuses;
    }

    public Stream<Finding> check() {
        return Stream.concat(
                history.sends.stream()
                        .filter(send -> send.copies.size() > 1 && excuses.isMissing(excuseForCopies(send)))
                        .map(send ->
                                Finding.of(Finding.Kind.STORED_TWICE, send.program(), "%s: %s", send, send.copies)),
                history.readings.stream()
                        .flatMap(reading -> Stream.of(repeats(reading), earlyRetries(reading), earlyLetters(reading))
                                .flatMap(Function.identity())));
    }

    private Excuse excuseForCopies(Send send) {
        long groups = send.copies.stream()
                .map(copy -> copy.queue().brokerName())
                .distinct()
                .count();
        // An HTTP send without an idempotency key is a new message each time.
        boolean hasWindow = !send.isByHttp()
                && history.commands("topic update " + send.topic + " --dedup")
                        .anyMatch(update -> update.hasSucceeded() && update.end() < send.start());
        if (hasWindow && groups < send.copies.size()) {
            return null;
        }
        boolean hadNoResponse = send.copies.stream()
                .map(copy -> copy.queue().brokerName())
                .anyMatch(group -> history.hadOutage(
                        send.start() - Conditions.NOTICE_SECONDS,
                        send.end(),
                        outage -> outage.concerns(other -> send.isByHttp() || other.equals(group))));
        if (hadNoResponse) {
            return Excuse.SENT_AGAIN;
        }
        return hadFailedDrain(send.start(), Double.POSITIVE_INFINITY) ? Excuse.DRAIN_FAILED : null;
    }

    private boolean hadFailedDrain(double from, double to) {
        return history.commands("drain").anyMatch(drain -> !drain.hasSucceeded() && drain.overlaps(from, to));
    }

    private Stream<Finding> repeats(Reading reading) {
        return reading.deliveries.keySet().stream()
                .filter(send -> isRepeated(reading, send) && excuses.isMissing(excuseForRepeat(reading, send)))
                .map(send -> Finding.of(
                        reading.failuresOf(send) > ATTEMPTS ? Finding.Kind.WRONG_ATTEMPTS : Finding.Kind.REPEATED,
                        reading.group,
                        "%s was delivered at %s",
                        send,
                        reading.deliveriesOf(send)));
    }

    private static boolean isRepeated(Reading reading, Send send) {
        List<Delivery> all = reading.deliveriesOf(send);
        return all.size() > ATTEMPTS || all.stream().limit(all.size() - 1L).anyMatch(each -> !each.hasFailed());
    }

    private Excuse excuseForRepeat(Reading reading, Send send) {
        List<Delivery> all = reading.deliveriesOf(send);
        // A copy that was delivered can be lost later.
        if (send.copies.size() > 1 || mayHaveLostCopy(send)) {
            return Excuse.SENT_AGAIN;
        }
        if (all.stream().anyMatch(each -> followsFreeze(reading, each))) {
            return Excuse.CONSUMER_FAILED;
        }
        double last = all.get(all.size() - 1).start();
        return all.stream()
                .limit(all.size() - 1L)
                .map(earlier -> excuseForRepeat(reading, earlier, last))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** A consumer that resumes works off what it had received, although another one may have taken that over. */
    private static boolean followsFreeze(Reading reading, Delivery delivery) {
        return reading.hadMemberEvent(
                delivery.start() - ACK_SECONDS,
                delivery.start(),
                event -> event.kind == Verb.HANG
                        && event.process == delivery.process
                        && delivery.send.start() < event.end());
    }

    private boolean mayHaveLostCopy(Send send) {
        LossRule loss = new LossRule(history, conditions);
        return conditions
                .groups()
                .anyMatch(group -> loss.excuseFor(group, send.start(), send.end()) != null
                        && !conditions
                                .outagesOf(group, send.start(), send.end())
                                .isEmpty());
    }

    /** Why the broker may not know how a delivery has ended. */
    private Excuse excuseForRepeat(Reading reading, Delivery earlier, double repeatTime) {
        double from = earlier.start() - ACK_SECONDS;
        double committed = Math.min(repeatTime, committedAt(reading, earlier));
        Predicate<String> stores = group -> !earlier.send.isAcknowledged() || earlier.send.mayBeIn(group);
        if (history.rewinds.stream()
                        .anyMatch(rewind -> stores.test(rewind.group())
                                && rewind.snapshotTime() < committed
                                && rewind.time() < repeatTime)
                || history.hadOutage(
                        from - 2 * Conditions.SETTLING_SECONDS,
                        from,
                        outage -> outage.concerns(stores) && mayMoveBack(outage, earlier))) {
            return Excuse.GROUP_REWOUND;
        }
        if (history.hadOutage(
                from,
                Math.min(repeatTime, committed + LossRule.FLUSH_SECONDS),
                outage -> outage.kind == Verb.UNPLUG && outage.concerns(stores))) {
            return Excuse.OFFSET_NOT_FLUSHED;
        }
        if (earlier.isOverdue()) {
            return Excuse.INVISIBLE_TIME_ENDED;
        }
        if (earlier.isConfirmed()) {
            return reading.hadMemberEvent(from, earlier.end(), MemberEvent::isFailure) ? Excuse.CONSUMER_FAILED : null;
        }
        if (reading.hadMemberEvent(
                from, committed, event -> event.process == earlier.process && !isClean(event, earlier))) {
            return Excuse.CONSUMER_FAILED;
        }
        if (history.hadOutage(
                reading.way == Subscription.Way.APACHE_PULL
                        ? from - Conditions.SETTLING_SECONDS
                        : from - Conditions.NOTICE_SECONDS,
                committed,
                outage -> outage.concerns(reading.way == Subscription.Way.HTTP ? any -> true : stores))) {
            return Excuse.COMMIT_LOST;
        }
        if (history.stops.stream()
                .anyMatch(stop -> stores.test(stop.group())
                        && !conditions.isElected(stop.group())
                        && stop.time() >= from - Conditions.NOTICE_SECONDS
                        && stop.time() <= committed)) {
            return Excuse.COMMIT_LOST;
        }
        if (mayRebalance(reading, earlier, committed)) {
            return Excuse.REBALANCED;
        }
        return hadFailedDrain(from, repeatTime) ? Excuse.DRAIN_FAILED : null;
    }

    /** A consumer is moved back to a break in the log, and may have read a new message before that. */
    private static boolean mayMoveBack(Outage outage, Delivery delivery) {
        return (outage.kind == Verb.UNPLUG || outage.kind == Verb.RESTORE) && delivery.send.end() > outage.start();
    }

    /** A consumer that stops does not wait for a listener that hangs. */
    private static boolean isClean(MemberEvent event, Delivery delivery) {
        return !event.isFailure() && (event.kind != Verb.STOP || delivery.end() < delivery.start() + 1);
    }

    /** An offset cannot pass a message that is still being processed. */
    private static double committedAt(Reading reading, Delivery delivery) {
        if (reading.way.pops()) {
            return (reading.way == Subscription.Way.HTTP ? delivery.releaseTime() : delivery.end()) + ACK_SECONDS;
        }
        return COMMIT_SECONDS
                + reading.deliveries.values().stream()
                        .flatMap(List::stream)
                        .filter(other -> other.start() <= delivery.end() && other.end() >= delivery.end())
                        .mapToDouble(other -> Math.min(other.end(), other.start() + Subscription.HANG_SECONDS + 1))
                        .reduce(delivery.start(), Math::max);
    }

    /** Pharos's listeners finish their calls before they hand a queue over, unless one hangs or is being retried. */
    private boolean mayRebalance(Reading reading, Delivery earlier, double committed) {
        double since = earlier.start() - Conditions.SETTLING_SECONDS;
        // Members that reach different brokers may disagree on who they are, and a name server can lose a broker for a
        // moment.
        boolean handsOver = reading.way == Subscription.Way.PULL
                && !reading.fails
                && !history.hadOutage(earlier.start() - Conditions.NOTICE_SECONDS, committed, any -> true);
        boolean hasLostRoute = history.hadOutage(since, committed, outage -> outage.group == null);
        boolean hasOtherQueues = history.hadOutage(since, committed, any -> true)
                || history.commands.stream().anyMatch(command -> command.overlaps(since, committed));
        return !reading.way.pops()
                && !handsOver
                && (hasLostRoute
                        || reading.hadMemberEvent(since, committed, any -> true)
                        || (hasOtherQueues && reading.hasSeveralMembers(since, committed)));
    }

    private Stream<Finding> earlyRetries(Reading reading) {
        return reading.deliveries.keySet().stream()
                .filter(send -> !isRepeated(reading, send) && isRetriedEarly(reading, send))
                .filter(send -> excuses.isMissing(excuseForRepeat(reading, send)))
                .map(send -> Finding.of(
                        Finding.Kind.EARLY_RETRY,
                        reading.group,
                        "%s was delivered at %s",
                        send,
                        reading.deliveriesOf(send)));
    }

    private static boolean isRetriedEarly(Reading reading, Send send) {
        List<Delivery> all = reading.deliveriesOf(send);
        return IntStream.range(1, all.size())
                .anyMatch(failures ->
                        all.get(failures).start() - all.get(failures - 1).end()
                                < 0.9 * Subscription.backoffSeconds(reading.way, reading.isOrdered, failures));
    }

    private Stream<Finding> earlyLetters(Reading reading) {
        return reading.deadLetters.stream()
                .filter(send -> !reading.isReplay && reading.failuresOf(send) < ATTEMPTS)
                .filter(send -> excuses.isMissing(excuseForLostAttempt(reading, send)))
                .map(send -> Finding.of(
                        Finding.Kind.WRONG_ATTEMPTS,
                        reading.group + " too few",
                        "%s is a dead letter after %s",
                        send,
                        reading.deliveriesOf(send)));
    }

    /** A pop that is lost uses an attempt. A pull does not. */
    private Excuse excuseForLostAttempt(Reading reading, Send send) {
        List<Delivery> all = reading.deliveriesOf(send);
        double end = all.isEmpty()
                ? Double.POSITIVE_INFINITY
                : all.get(all.size() - 1).end() + 60;
        if (!reading.way.pops()) {
            return null;
        }
        if (all.stream().anyMatch(Delivery::isOverdue)) {
            return Excuse.INVISIBLE_TIME_ENDED;
        }
        if (reading.hadMemberEvent(send.start(), end, MemberEvent::isFailure)) {
            return Excuse.CONSUMER_FAILED;
        }
        return history.hadOutage(
                        send.start(),
                        end,
                        outage -> outage.concerns(group ->
                                reading.way == Subscription.Way.HTTP || !send.isAcknowledged() || send.mayBeIn(group)))
                ? Excuse.COMMIT_LOST
                : null;
    }
}
