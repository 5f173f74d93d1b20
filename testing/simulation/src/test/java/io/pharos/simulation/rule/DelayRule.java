package io.pharos.simulation.rule;

import io.pharos.simulation.client.Applications;
import io.pharos.simulation.history.Delivery;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.MemberEvent;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Step;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** No consumer waits for a server from which it needs nothing. No group that keeps up is held, unless keys gather. */
public final class DelayRule {
    /** Keys that gather take two steps of 35 s, for which ordered groups wait. */
    private static final double ORDERED_WAIT_SECONDS = 2 * 35 + 15;

    /** Offsets and the end of a move reach the other groups in this time. */
    private static final double QUIET_SECONDS = 15;

    /** A barrier opens sooner after the consumer's next commit. */
    private static final double PAUSE_SECONDS = 7;

    /** The broker checks a transaction after 6 s, and then every 30 s. */
    private static final double CHECK_SECONDS = 40;

    /** Apache's orderly consumer stops pulling a queue that it cannot release while its listener hangs, for this long. */
    private static final double PULL_EXPIRY_SECONDS = 120;

    /** A message that waits is judged again so often, because the reason for its wait may have ended. */
    private static final double STEP_SECONDS = 10;

    private final History history;
    private final Conditions conditions;
    private final Changes changes;
    private final Excuses excuses;
    private final Map<Reading, List<Delivery>> blockingCalls = new HashMap<>();
    private final LossRule loss;
    private final Lag lag;

    public DelayRule(History history, Conditions conditions, Changes changes, Excuses excuses) {
        this.history = history;
        this.conditions = conditions;
        this.changes = changes;
        this.excuses = excuses;
        loss = new LossRule(history, conditions);
        lag = new Lag(history, changes);
    }

    public Stream<Finding> check() {
        return history.readings.stream()
                .filter(reading -> reading.topic.equals(Names.ORDERS))
                .flatMap(reading -> Stream.concat(delays(reading), holds(reading)));
    }

    private Stream<Finding> holds(Reading reading) {
        return reading.processed.entrySet().stream()
                .filter(done -> reading.isOrdered && loss.isOwed(done.getKey()))
                .filter(done -> lag.isHeld(reading, done.getKey(), done.getValue()))
                .limit(1)
                .map(done -> Finding.of(
                        Finding.Kind.GROUP_HELD,
                        reading.group,
                        "%s was processed only at %.1f s",
                        done.getKey(),
                        done.getValue()));
    }

    private Stream<Finding> delays(Reading reading) {
        return history.sends.stream()
                .filter(send -> send.topic.equals(Names.ORDERS))
                .filter(send -> reading.firstDeliveredAt(send) > send.end() + Lag.DISCOVERY_SECONDS)
                .filter(send -> loss.isOwed(send) && !isBusyWithBacklog(reading, send))
                .flatMap(send -> delay(reading, send));
    }

    /** Looks for a time in which the group had a consumer, and no reason to wait. */
    private Stream<Finding> delay(Reading reading, Send send) {
        double delivered = Math.min(reading.firstDeliveredAt(send), history.now());
        Excuse excuse = null;
        for (double from = send.end(); from + maxWait(reading, from) < delivered; from += STEP_SECONDS) {
            double to = from + maxWait(reading, from);
            if (reading.runsThroughout(from, to)) {
                excuse = excuseFor(reading, send, from, to);
                if (excuse == null) {
                    return Stream.of(Finding.of(
                            Finding.Kind.DELIVERY_DELAYED,
                            reading.group,
                            "%s was delivered only at %.1f s, with no reason to wait from %.1f s on",
                            send,
                            reading.firstDeliveredAt(send),
                            from));
                }
            }
        }
        excuses.isMissing(excuse);
        return Stream.empty();
    }

    private double maxWait(Reading reading, double from) {
        return reading.isOrdered
                        && changes.gatherers(from, from + ORDERED_WAIT_SECONDS)
                                .findAny()
                                .isPresent()
                ? ORDERED_WAIT_SECONDS
                : Lag.DISCOVERY_SECONDS;
    }

    /** Whether a group had yet to catch up after its start, and worked without a pause until it reached a message. */
    private static boolean isBusyWithBacklog(Reading reading, Send send) {
        double last = reading.firstDeliveredAt(send);
        boolean hadBacklog = false;
        for (Map.Entry<Send, Double> each : reading.processed.reversed().entrySet()) {
            if (each.getValue() <= last - PAUSE_SECONDS) {
                break;
            }
            boolean isLate = each.getKey().end() < each.getValue() - PAUSE_SECONDS;
            if (isLate && each.getValue() < last) {
                last = each.getValue();
                hadBacklog = true;
            }
        }
        return hadBacklog && last < reading.firstDeliveredAt(send) - Lag.DISCOVERY_SECONDS / 2;
    }

    private Excuse excuseFor(Reading reading, Send send, double from, double to) {
        String group = send.queue().brokerName();
        double since = from - Conditions.SETTLING_SECONDS;
        // An HTTP worker waits for the broker that it calls.
        Predicate<String> needed = other -> reading.way == Subscription.Way.HTTP || send.mayBeIn(other);
        Excuse disturbance = conditions.disturbance(needed, Conditions.NOTICE_SECONDS, from, to);
        if (disturbance != null) {
            return disturbance;
        }
        if (!delivers(group, reading, send, from - Conditions.NOTICE_SECONDS, to)) {
            return Excuse.GROUP_DOWN;
        }
        if (reading.hadMemberEvent(from - Conditions.NOTICE_SECONDS, to, MemberEvent::isFailure)) {
            return Excuse.CONSUMER_DOWN;
        }
        if (send.isTransactional() && !history.hadChecker(from - CHECK_SECONDS, to)) {
            return Excuse.TRANSACTION_OPEN;
        }
        if ((reading.isOrdered && wasBlocked(reading, send, since, to)) || mayAwaitLastAttempt(reading, from, to)) {
            return Excuse.BEHIND_FAILING_MESSAGE;
        }
        if (!mayWaitForKeys(reading, to)) {
            return null;
        }
        if (history.commands.stream().anyMatch(command -> changes.mayMoveKeys(command) && command.overlaps(from, to))) {
            return Excuse.KEYS_MOVING;
        }
        boolean needsOldQueues = history.outages.stream()
                .filter(outage -> outage.group != null && outage.overlaps(from - Conditions.NOTICE_SECONDS, to))
                .filter(outage -> outage.kind != Verb.KILL
                        || !conditions.countsAsRetired(outage, reading, from - Conditions.NOTICE_SECONDS))
                .anyMatch(outage -> !wasFinishedWith(reading, outage, to));
        return needsOldQueues ? Excuse.OLD_QUEUES_DOWN : null;
    }

    /** Consumers go on with a full disk. Those that pull without order also go on at a fixed slave that has the message. A commit needs a write. */
    private boolean delivers(String group, Reading reading, Send send, double from, double to) {
        List<Outage> own = conditions.outagesOf(group, from, to);
        boolean isAtSlave = conditions.hasFixedSlave(group)
                && !reading.way.pops()
                && !reading.isOrdered
                && !loss.mayHaveLostData(group, from)
                && conditions.outagesOf(group, send.start() - Conditions.NOTICE_SECONDS, to).stream()
                        .allMatch(outage -> Conditions.isOfFixedMaster(outage)
                                && outage.kind == Verb.KILL
                                && outage.start() > send.end() + 1);
        return conditions.serves(group, from, to)
                || (conditions.isMember(group, from)
                        && !send.isTransactional()
                        && (isAtSlave || own.stream().allMatch(outage -> outage.kind == Verb.FILL)));
    }

    /** The calls that have failed or hung. They are collected once, because each step of each late message needs them. */
    private Stream<Delivery> blockingCalls(Reading reading) {
        return blockingCalls
                .computeIfAbsent(
                        reading,
                        same -> reading.deliveries.values().stream()
                                .flatMap(List::stream)
                                .filter(call -> hasHung(call) || call.hasFailed())
                                .toList())
                .stream();
    }

    private static boolean hasHung(Delivery call) {
        return call.end() > call.start() + 5;
    }

    private boolean wasBlocked(Reading reading, Send send, double from, double to) {
        double since = from - (reading.way == Subscription.Way.APACHE_PULL ? PULL_EXPIRY_SECONDS : 0);
        return blockingCalls(reading)
                .filter(other -> other.overlaps(hasHung(other) ? since : from, to))
                .anyMatch(other -> reading.way == Subscription.Way.HTTP
                        || (reading.way == Subscription.Way.POP
                                ? send.key != null && send.key.equals(other.send.key)
                                : send.queue().equals(other.send.queue())));
    }

    /** A pop listener starts nothing while a last attempt waits for a call that hangs. */
    private boolean mayAwaitLastAttempt(Reading reading, double from, double to) {
        return reading.way == Subscription.Way.POP
                && blockingCalls(reading)
                                        .filter(other -> hasHung(other) && other.overlaps(from, to))
                                        .count()
                                // Each such wait lasts for one invisible time at most.
                                * Subscription.INVISIBLE_SECONDS
                        >= Math.round(to - from);
    }

    /** No group waits on account of the producers that follow routes, unless their keys have gathered. */
    private boolean mayWaitForKeys(Reading reading, double time) {
        return reading.isOrdered
                && (changes.firstNamedKey() < time
                        || changes.gatherers(0, time).findAny().isPresent());
    }

    /** Whether a group had finished what a broker had stored until the last move, well before that broker failed. */
    private boolean wasFinishedWith(Reading reading, Outage outage, double time) {
        // An earlier outage can have put a move off.
        double moved = history.outages.stream()
                .filter(other -> other.start() < outage.start() - 1)
                .mapToDouble(other -> other.end() + Conditions.SETTLING_SECONDS)
                .reduce(changes.lastEndBefore(time) + PAUSE_SECONDS, Math::max);
        double quietSince = outage.start() - QUIET_SECONDS;
        return moved < quietSince
                && reading.runsThroughout(quietSince - PAUSE_SECONDS, outage.start())
                && history.sends.stream()
                        .filter(send -> send.topic.equals(reading.topic) && send.start() < moved)
                        .filter(send -> !send.isAcknowledged()
                                || send.queue().brokerName().equals(outage.group))
                        .allMatch(send -> send.isAcknowledged()
                                ? reading.processedAt(send) < quietSince
                                : send.end() < quietSince);
    }

    /** Judges a scenario's own limit, and writes the measured time to the history. */
    public static Stream<Finding> checkLimit(History history, Step limit) {
        DoubleStream times = limit.word(0).equals("command")
                ? history.commands.stream().mapToDouble(command -> command.end() - command.start())
                : history.readings.stream()
                        .filter(reading -> !reading.group.startsWith("audit-"))
                        .flatMap(reading -> reading.processed.entrySet().stream())
                        .filter(done -> !done.getKey().client.equals(Applications.SAMPLE))
                        .mapToDouble(done -> done.getValue() - done.getKey().start());
        double longest = times.max().orElse(0);
        Finding finding = Finding.of(Finding.Kind.LIMIT_EXCEEDED, limit.word(0), "the longest took %.1f s", longest);
        history.note(limit + ": " + finding.detail());
        return longest > limit.number(1) ? Stream.of(finding) : Stream.empty();
    }
}
