package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.scenario.Scenario;
import io.pharos.simulation.scenario.Step;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What an operator can expect of the cluster at a time, from the faults and the commands alone. In doubt, it expects less. */
public final class Conditions {
    /** One route refresh of Apache's clients, and the time in which the servers notice a failure or a return. */
    static final double SETTLING_SECONDS = 30 + 15;

    /** Pharos's client and the brokers need no refresh. */
    static final double NOTICE_SECONDS = 15;

    /** A replica that returns is in the sync state set again after this time. */
    private static final double REJOIN_SECONDS = 5;

    private static final double RESTART_SECONDS = 120;

    private final Scenario scenario;
    private final History history;
    private final List<Step> groups;
    private final int nameServers;

    public Conditions(Scenario scenario, History history) {
        this.scenario = scenario;
        this.history = history;
        groups = scenario.all(Verb.GROUP).toList();
        nameServers = scenario.all(Verb.NAMESERVERS)
                .mapToInt(step -> step.number(0))
                .findFirst()
                .orElse(1);
    }

    Stream<String> groups() {
        return groups.stream().map(step -> step.word(0));
    }

    /**
     * What may disturb the clients of some broker groups in a period, beyond what an outage takes away; null for nothing.
     *
     * @param settling how long those clients may take to notice a fault, or its end
     */
    Excuse disturbance(Predicate<String> concerned, double settling, double from, double to) {
        double since = from - settling;
        List<Outage> recent = history.outages.stream()
                .filter(outage -> outage.overlaps(since, to))
                .toList();
        List<Outage> ofNameServers =
                recent.stream().filter(outage -> outage.group == null).toList();
        List<Outage> own =
                recent.stream().filter(outage -> outage.concerns(concerned)).toList();
        if (own.stream().anyMatch(Outage::isOfNetwork)
                || ofNameServers.stream().anyMatch(outage -> outage.kind == Verb.ISOLATE && nameServers == 1)) {
            return Excuse.BAD_LINK;
        }
        if (own.stream().anyMatch(outage -> outage.start() >= since || outage.end() <= to)) {
            return Excuse.FAULT_IS_RECENT;
        }
        long down =
                ofNameServers.stream().map(outage -> outage.server).distinct().count();
        return 2 * down >= nameServers ? Excuse.NAME_SERVERS_DOWN : null;
    }

    /** The name servers note an unfinished command in their files. */
    boolean hasLostAllNameServers(double from, double to) {
        return history.outages.stream()
                        .filter(outage -> outage.group == null && outage.kind == Verb.WIPE && outage.overlaps(from, to))
                        .map(outage -> outage.server)
                        .distinct()
                        .count()
                == nameServers;
    }

    List<Outage> outagesOf(String group, double from, double to) {
        return history.outages.stream()
                .filter(outage -> group.equals(outage.group) && outage.kind != Verb.COPY && outage.overlaps(from, to))
                .toList();
    }

    /** Whether a group has started, and has no fault but that of a fixed slave that it does not need, or of one of three replicas. */
    boolean serves(String group, double from, double to) {
        List<Outage> own = outagesOf(group, from, to);
        return isMember(group, from)
                && (isElected(group)
                        ? own.size() <= 1
                                && own.stream().noneMatch(outage -> outage.isOfNetwork() || mayBeAwaited(outage))
                        : own.stream().noneMatch(outage -> isOfFixedMaster(outage) || needsSlave(group)));
    }

    /** Whether all replicas were down during this outage, after another one had left the sync state set. */
    private boolean mayBeAwaited(Outage outage) {
        return outagesOf(outage.group, outage.start(), outage.end()).stream()
                .map(last -> outagesOf(outage.group, last.start() - REJOIN_SECONDS, last.start()))
                .anyMatch(
                        all -> all.stream().map(each -> each.server).distinct().count() == 3
                                && all.stream().anyMatch(each -> each.start() < outage.start()));
    }

    /** In a group with fixed roles, the first broker is the master. */
    static boolean isOfFixedMaster(Outage outage) {
        return outage.server.endsWith("-1");
    }

    /** Whether a fixed master acknowledges only what its slave has too. */
    boolean needsSlave(String group) {
        return has(group, "sync");
    }

    boolean hasFixedSlave(String group) {
        return has(group, "slaved");
    }

    boolean flushesBeforeResponding(String group) {
        return scenario.all(Verb.SET)
                .anyMatch(step -> step.word(0).equals(group) && step.arguments().contains("flushDiskType=SYNC_FLUSH"));
    }

    boolean isMember(String group, double time) {
        return !has(group, "spare")
                || history.commands("broker add " + group)
                        .anyMatch(command -> command.hasSucceeded() && command.end() < time);
    }

    boolean isElected(String group) {
        return has(group, "elected");
    }

    private boolean has(String group, String word) {
        return groups.stream()
                .anyMatch(step -> step.word(0).equals(group) && step.arguments().contains(word));
    }

    /** Whether some group serves and accepts writes. A restart stops the writes of one more. */
    boolean acceptsSends(double from, double to) {
        double since = from - SETTLING_SECONDS;
        long writable = groups().filter(group -> serves(group, since, to) && !mayBeFenced(group, since, to))
                .count();
        return writable > (isInForce("restart", "restart", since, to) ? 1 : 0);
    }

    boolean mayBeFenced(String group, double from, double to) {
        return mayBeDrained(group, from, to)
                || Step.WRITE_STOPS.entrySet().stream()
                        .anyMatch(stop -> isInForce(
                                stop.getKey().formatted(group), stop.getValue().formatted(group), from, to));
    }

    /** Whether a group without keys has been down for longer than a restart takes, and since before a reading began. */
    boolean countsAsRetired(Outage outage, Reading reading, double time) {
        return outage.isTotal()
                && outage.start() < reading.start()
                && outage.start() + RESTART_SECONDS < time
                && mayBeFenced(outage.group, outage.start(), outage.start());
    }

    static boolean stopsWrites(Command command, String group) {
        return command.is("drain " + group)
                || Step.WRITE_STOPS.keySet().stream().anyMatch(stop -> command.is(stop.formatted(group)));
    }

    boolean mayBeDrained(String group, double from, double to) {
        return isInForce("drain " + group, "undrain " + group, from, to)
                || history.commands("broker remove " + group).anyMatch(removal -> removal.start() <= to);
    }

    /** Whether a command has begun, and the one that ends its effect has not succeeded before this period. */
    private boolean isInForce(String beginning, String ending, double from, double to) {
        return history.commands(beginning)
                .filter(command -> command.mayHaveActed() && command.start() <= to)
                .anyMatch(command -> history.commands(ending)
                        .filter(Command::hasSucceeded)
                        .noneMatch(end -> (end == command || end.start() >= command.end()) && end.end() < from));
    }

    /** Whether a broker group can reach neither a name server that knows of a change, nor another group. */
    boolean isAloneWith(String group, Command change, double from, double to) {
        long uninformed = history.outages.stream()
                .filter(outage -> outage.group == null)
                .filter(outage -> outage.overlaps(from, to)
                        || outage.overlaps(change.start(), change.end())
                        || (outage.kind == Verb.WIPE && outage.overlaps(change.start(), to)))
                .map(outage -> outage.server)
                .distinct()
                .count();
        // The name servers have no note for a group that has had the change.
        boolean isRestored = history.hadOutage(
                change.start(), to, outage -> outage.kind == Verb.RESTORE && group.equals(outage.group));
        return (uninformed == nameServers || isRestored)
                && groups().noneMatch(other ->
                        !other.equals(group) && serves(other, from, to) && serves(other, change.start(), change.end()));
    }
}
