package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.Delivery;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Every acknowledged message is processed or becomes a dead letter in each group, and no uncommitted one is delivered. */
public final class LossRule {
    /** The longest time for which {@code ASYNC_FLUSH} keeps a write in the page cache. */
    static final double FLUSH_SECONDS = 10 + 0.5;

    private final History history;
    private final Conditions conditions;

    public LossRule(History history, Conditions conditions) {
        this.history = history;
        this.conditions = conditions;
    }

    /** Only a group's last pass counts, because a reset ends the earlier one. */
    public Stream<Finding> check(Excuses excuses) {
        return Stream.concat(
                history.readings.stream()
                        .filter(reading -> Double.isInfinite(reading.end()))
                        .flatMap(reading -> check(reading, excuses)),
                history.readings.stream()
                        .flatMap(reading -> reading.deliveries.keySet().stream())
                        .filter(send -> send.isTransactional() && !send.isAcknowledged())
                        .map(send -> Finding.of(Finding.Kind.UNCOMMITTED_DELIVERED, send.client, "%s", send)));
    }

    public boolean isAnyMissing() {
        return check(new Excuses()).anyMatch(finding -> finding.kind() == Finding.Kind.LOST);
    }

    /** Whether a fixed master may have lost records that its slave has, before a time. */
    public boolean mayHaveLostData(String group, double time) {
        return conditions.outagesOf(group, 0, time).stream()
                .filter(Conditions::isOfFixedMaster)
                .anyMatch(outage -> outage.kind == Verb.RESTORE
                        || (outage.kind == Verb.UNPLUG && !conditions.flushesBeforeResponding(group)));
    }

    private Stream<Finding> check(Reading reading, Excuses excuses) {
        List<Send> missing = history.sends.stream()
                .filter(send -> send.topic.equals(reading.topic) && send.isAcknowledged())
                .filter(send -> !reading.processed.containsKey(send) && !reading.deadLetters.contains(send))
                .filter(send -> excuses.isMissing(excuseFor(reading, send)))
                .toList();
        return missing.stream()
                .limit(1)
                .map(first -> Finding.of(
                        Finding.Kind.LOST,
                        reading.group,
                        "%d messages were not finished, first %s, with the deliveries %s",
                        missing.size(),
                        first,
                        reading.deliveriesOf(first)));
    }

    boolean isOwed(Send send) {
        return send.isAcknowledged() && excuseFor(send) == null;
    }

    boolean isOwed(Reading reading, Send send) {
        return send.isAcknowledged() && excuseFor(reading, send) == null;
    }

    /** The retry or the dead letter that follows a failure is a write too. Apache's consumer can send it as a producer, to any broker group. */
    private Excuse excuseFor(Reading reading, Send send) {
        Predicate<String> stores = group -> reading.way == Subscription.Way.APACHE_PULL || send.mayBeIn(group);
        return Stream.concat(
                        Stream.ofNullable(excuseFor(send)),
                        reading.deliveriesOf(send).stream()
                                .filter(Delivery::hasFailed)
                                .map(failure -> excuseFor(stores, failure.end(), failure.end() + 1)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private Excuse excuseFor(Send send) {
        return mayBeDeleted(send) ? Excuse.TOPIC_DELETED : excuseFor(send::mayBeIn, send.start(), send.end());
    }

    private Excuse excuseFor(Predicate<String> stores, double from, double to) {
        return conditions
                .groups()
                .filter(stores)
                .map(group -> excuseFor(group, from, to))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Why a broker group may have lost what it stored in a period; null if it must have it. */
    Excuse excuseFor(String group, double from, double to) {
        boolean isElected = conditions.isElected(group);
        List<Outage> losses = conditions.outagesOf(group, from, Double.POSITIVE_INFINITY).stream()
                .filter(outage -> (isElected || Conditions.isOfFixedMaster(outage)) && mayLose(outage, from, to))
                .toList();
        if (losses.stream().map(outage -> outage.server).distinct().count() < (isElected ? 2 : 1)) {
            return null;
        }
        if (losses.stream().allMatch(outage -> outage.kind == Verb.UNPLUG)) {
            return Excuse.NOT_FLUSHED;
        }
        return isElected ? Excuse.TWO_REPLICAS_LOST : Excuse.DISK_LOST;
    }

    private boolean mayLose(Outage outage, double from, double to) {
        return outage.start() >= from
                && switch (outage.kind) {
                    case WIPE -> true;
                    case RESTORE ->
                        history.rewinds.stream()
                                .anyMatch(rewind -> rewind.server().equals(outage.server)
                                        && rewind.snapshotTime() <= to
                                        && rewind.time() >= from);
                    case UNPLUG ->
                        !conditions.flushesBeforeResponding(outage.group)
                                && outage.start() < lastFlushDue(outage, from, to);
                    default -> false;
                };
    }

    /** A broker that stops flushes nothing, and the system then writes its pages back within 35 s. */
    private double lastFlushDue(Outage unplugged, double from, double to) {
        double due = to + FLUSH_SECONDS;
        return history.hadOutage(from, due, outage -> outage != unplugged && outage.server.equals(unplugged.server))
                ? to + 35
                : due;
    }

    /** A deletion is over when the topic has been created again. */
    private boolean mayBeDeleted(Send send) {
        return history.commands("topic delete " + send.topic)
                .filter(Command::mayHaveActed)
                .anyMatch(deletion -> history.commands("topic create " + send.topic)
                        .noneMatch(creation -> creation.hasSucceeded()
                                && creation.start() >= deletion.end()
                                && creation.end() < send.start()));
    }
}
