package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.Delivery;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * In a group that asks for order, no message is processed before an earlier acknowledged one of its key, where
 * {@code docs/guarantees.md} or a command promises that. Elsewhere, a message overtakes only one that is in ordinary lag, as at
 * Apache RocketMQ. Each command says beforehand which of the two applies.
 */
public final class OrderRule {
    /** The masters give a topic its slots in this time, and notice a change by {@code mqadmin}. */
    private static final double NOTICE_SECONDS = 10;

    private final History history;
    private final Conditions conditions;
    private final Changes changes;
    private final Excuses excuses;
    private final LossRule loss;
    private final Lag lag;

    private record Overtaking(Send earlier, Send later) {}

    public OrderRule(History history, Conditions conditions, Changes changes, Excuses excuses) {
        this.excuses = excuses;
        this.history = history;
        this.conditions = conditions;
        this.changes = changes;
        loss = new LossRule(history, conditions);
        lag = new Lag(history, changes);
    }

    public Stream<Finding> check() {
        return Stream.concat(
                history.readings.stream().filter(reading -> reading.isOrdered).flatMap(this::check),
                changes.byPharos().flatMap(this::checkAnnouncement));
    }

    private Stream<Finding> check(Reading reading) {
        Map<String, List<Overtaking>> byProgram = new LinkedHashMap<>();
        Map<String, Send> latest = new HashMap<>();
        for (Send send : history.sends) {
            if (send.key != null && loss.isOwed(reading, send)) {
                Send earlier = latest.put(send.key, send);
                if (earlier != null && reading.processedAt(send) < reading.processedAt(earlier)) {
                    byProgram
                            .computeIfAbsent(send.program(), program -> new ArrayList<>())
                            .add(new Overtaking(earlier, send));
                }
            }
        }
        return byProgram.entrySet().stream().flatMap(entry -> judge(reading, entry.getKey(), entry.getValue()));
    }

    private Stream<Finding> judge(Reading reading, String program, List<Overtaking> all) {
        String subject = program + " to " + reading.group + (reading.isReplay ? " in a replay" : "");
        long sent = history.sends.stream()
                .filter(send -> send.program().equals(program) && loss.isOwed(send))
                .count();
        double longestWait = all.stream()
                .mapToDouble(pair -> reading.processedAt(pair.earlier) - pair.earlier.end())
                .max()
                .orElseThrow();
        history.note(String.format(
                Locale.ROOT,
                "%s: %d of %d messages overtook one that waited for up to %.2f s",
                subject,
                all.size(),
                sent,
                longestWait));
        List<Overtaking> faults = all.stream()
                .filter(pair -> excuses.isMissing(excuseFor(reading, pair.earlier, pair.later)))
                .toList();
        return faults.stream()
                .limit(1)
                .map(first -> Finding.of(
                        Finding.Kind.OUT_OF_ORDER,
                        subject,
                        "%d of %d; %s was processed at %.1f s, but %s only at %.1f s",
                        faults.size(),
                        sent,
                        first.later,
                        reading.processedAt(first.later),
                        first.earlier,
                        reading.processedAt(first.earlier)));
    }

    /** Keys gather for one process that follows routes, or as the topic's attribute says. */
    private Stream<Finding> checkAnnouncement(Command command) {
        String setting = changes.setting(command.start());
        boolean isCalm = setting.equals(changes.setting(command.end()))
                && !history.hadOutage(command.start() - 2 * Conditions.SETTLING_SECONDS, command.end(), any -> true)
                && Stream.concat(history.commands("restart"), history.commands("broker elect"))
                        .noneMatch(other -> other != command
                                && other.overlaps(command.start() - Conditions.SETTLING_SECONDS, command.end()));
        boolean mustGather = setting.equals("always") || (setting.equals("auto") && changes.hasOne(command));
        boolean mustWarn = !setting.equals("always")
                && (changes.hasSeveral(command) || (setting.equals("never") && changes.hasOne(command)));
        if (isCalm && mustGather && command.warnsRouteFollowers()) {
            return Stream.of(wrongAnnouncement(command, "warning"));
        }
        return isCalm && mustWarn && command.promisesRouteFollowers()
                ? Stream.of(wrongAnnouncement(command, "promise"))
                : Stream.empty();
    }

    private static Finding wrongAnnouncement(Command command, String what) {
        return Finding.of(Finding.Kind.WRONG_ANNOUNCEMENT, what, "'%s' at %.1f s", command.line, command.start());
    }

    private Excuse excuseFor(Reading reading, Send earlier, Send later) {
        double from = earlier.start() - Conditions.SETTLING_SECONDS;
        double to = later.end();
        double processed = reading.processedAt(later);
        if (earlier.program().equals("apache-keyed") && reading.way.pops()) {
            return Excuse.KEY_UNKNOWN;
        }
        if (reading.deadLetters.contains(earlier) && hadEndedBy(reading, earlier, processed)) {
            return Excuse.BECAME_DEAD_LETTER;
        }
        if (earlier.queue().equals(later.queue())) {
            return null;
        }
        if (history.commands.stream().anyMatch(command -> givesUpOrder(command, from, to, processed))
                || conditions.outagesOf(earlier.queue().brokerName(), reading.start(), processed).stream()
                        .anyMatch(outage -> conditions.countsAsRetired(
                                outage, reading, Math.min(outage.end() + NOTICE_SECONDS, processed)))) {
            return Excuse.ORDER_GIVEN_UP;
        }
        if ((reading.isReplay && mayLackSlotsAfterDrain(earlier.queue().brokerName(), reading.start(), processed))
                || (earlier.namesKey() && earlier.start() < latestFirstSlots())
                || hasMissedFirstSlots(from, to)) {
            return Excuse.NO_SLOTS;
        }
        return earlier.namesKey() || lag.isHeld(reading, earlier, processed)
                ? null
                : excuseForRoute(earlier.key, from, to);
    }

    /** Whether a message had had all its attempts. A consumer that was cut off may still see it afterwards. */
    private static boolean hadEndedBy(Reading reading, Send send, double time) {
        List<Delivery> all = reading.deliveriesOf(send);
        return all.stream().filter(each -> each.start() < time).count()
                >= Math.min(all.size(), Subscription.MAX_RETRIES + 1);
    }

    private boolean hasMissedFirstSlots(double from, double to) {
        return history.hadOutage(from, to, outage -> outage.group != null)
                && history.commands.stream()
                        .anyMatch(command ->
                                command.output.indexOf("gets its first slots without") >= 0 && command.end() < to);
    }

    /** The first send that names its key gives a topic slots, once all its masters respond. Only an outage excuses a delay. */
    private double latestFirstSlots() {
        double latest = 0;
        for (Outage outage : history.outages) {
            if (outage.overlaps(changes.firstNamedKey(), Math.max(latest, changes.firstNamedKey() + NOTICE_SECONDS))) {
                latest = Math.max(latest, outage.end() + Conditions.SETTLING_SECONDS);
            }
        }
        return latest;
    }

    /** Why a producer that follows routes may have changed the queue of a key with no promise of order. */
    private Excuse excuseForRoute(String key, double from, double to) {
        if (history.hadOutage(from, to, this::mayChangeRoute)) {
            return Excuse.ROUTE_CHANGED_BY_OUTAGE;
        }
        if (changes.hadForeignChange(from, to)) {
            return Excuse.ROUTE_CHANGED_BY_OTHERS;
        }
        boolean isUngathered =
                changes.byPharos().anyMatch(command -> command.overlaps(from, to) && command.warnsRouteFollowers())
                        || changes.gatherers(from, to).anyMatch(command -> breaksGathering(command, key, to));
        return isUngathered ? Excuse.KEYS_NOT_GATHERED : null;
    }

    /** A server has failed, a second process has come after the command's decision, or the owner's declaration is false. */
    private boolean breaksGathering(Command command, String key, double to) {
        return history.hadOutage(command.start() - Conditions.SETTLING_SECONDS, to, outage -> outage.kind != Verb.COPY)
                || (changes.setting(command.end()).equals("always")
                        ? changes.isShared(key)
                        : changes.processes(command.start(), to) > 1);
    }

    /** A route loses a broker group with its master, or with the link from that master to a name server. */
    private boolean mayChangeRoute(Outage outage) {
        if (outage.group == null) {
            return outage.kind != Verb.FREEZE && outage.kind != Verb.SLOW;
        }
        return outage.kind != Verb.COPY
                && (outage.wasMaster || !conditions.serves(outage.group, outage.start(), outage.end()));
    }

    /** A replay waits for a drained group only once that has slots again, which an undrain can leave to the masters. */
    private boolean mayLackSlotsAfterDrain(String group, double from, double to) {
        return conditions.mayBeDrained(group, from, to)
                || history.commands("undrain " + group)
                        .anyMatch(undrain -> undrain.start() <= to && undrain.output.indexOf("can take part") >= 0);
    }

    private boolean givesUpOrder(Command command, double from, double to, double processed) {
        if (command.line.contains("--give-up-order")) {
            return command.start() <= processed;
        }
        // A drain warns when it ends, of a move at its start.
        return command.overlaps(from, to) && (command.warnsAllProducers() || stopsWritesInOutage(command));
    }

    /** The keys of a group that does not respond, or that has no running neighbor, cannot move in order. A command knows of an earlier outage. */
    private boolean stopsWritesInOutage(Command command) {
        double end = command.end() + (command.is("mqadmin") ? NOTICE_SECONDS : 0);
        boolean hasPromisedInOutage = command.promisesOrder()
                && history.outages.stream()
                        .noneMatch(
                                outage -> outage.start() > command.start() - NOTICE_SECONDS && outage.start() <= end);
        return !hasPromisedInOutage
                && conditions
                        .groups()
                        .anyMatch(group ->
                                Conditions.stopsWrites(command, group) && !canMove(group, command.start(), end));
    }

    private boolean canMove(String group, double from, double to) {
        return conditions.serves(group, from, to)
                && conditions.groups().anyMatch(other -> !other.equals(group) && conditions.serves(other, from, to));
    }
}
