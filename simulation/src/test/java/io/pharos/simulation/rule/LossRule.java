package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.List;
import java.util.Objects;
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

    /** Whether a fixed master may have lost records that its slave has. */
    public boolean mayHaveLostData(String group) {
        return conditions.outagesOf(group, 0, history.now()).stream()
                .filter(Conditions::isOfFixedMaster)
                .anyMatch(outage -> outage.kind == Verb.RESTORE
                        || (outage.kind == Verb.UNPLUG && !conditions.flushesBeforeResponding(group)));
    }

    private Stream<Finding> check(Reading reading, Excuses excuses) {
        List<Send> missing = history.sends.stream()
                .filter(send -> send.topic.equals(reading.topic) && send.isAcknowledged())
                .filter(send -> !reading.processed.containsKey(send) && !reading.deadLetters.contains(send))
                .filter(send -> excuses.isMissing(excuseFor(send)))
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

    private Excuse excuseFor(Send send) {
        if (mayBeDeleted(send)) {
            return Excuse.TOPIC_DELETED;
        }
        return conditions
                .groups()
                .filter(send::mayBeIn)
                .map(group -> excuseFor(send, group))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Why a broker group may have lost what it stored during a send; null if it must have it. */
    Excuse excuseFor(Send send, String group) {
        List<Outage> losses = conditions.outagesOf(group, send.start(), Double.POSITIVE_INFINITY).stream()
                .filter(outage -> mayLose(outage, send))
                .toList();
        if (conditions.isElected(group)
                ? losses.stream().map(outage -> outage.server).distinct().count() < 2
                : losses.stream().noneMatch(Conditions::isOfFixedMaster)) {
            return null;
        }
        if (losses.stream().allMatch(outage -> outage.kind == Verb.UNPLUG)) {
            return Excuse.NOT_FLUSHED;
        }
        return conditions.isElected(group) ? Excuse.TWO_REPLICAS_LOST : Excuse.DISK_LOST;
    }

    private boolean mayLose(Outage outage, Send send) {
        return outage.start() >= send.start()
                && switch (outage.kind) {
                    case WIPE -> true;
                    case RESTORE ->
                        history.rewinds.stream()
                                .anyMatch(rewind -> rewind.server().equals(outage.server)
                                        && send.overlaps(rewind.snapshotTime(), rewind.time()));
                    case UNPLUG ->
                        !conditions.flushesBeforeResponding(outage.group)
                                && outage.start() < lastFlushDue(outage, send);
                    default -> false;
                };
    }

    /** A broker that stops flushes nothing, and the system then writes its pages back within 35 s. */
    private double lastFlushDue(Outage unplugged, Send send) {
        double due = send.end() + FLUSH_SECONDS;
        return history.hadOutage(
                        send.start(), due, outage -> outage != unplugged && outage.server.equals(unplugged.server))
                ? send.end() + 35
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
