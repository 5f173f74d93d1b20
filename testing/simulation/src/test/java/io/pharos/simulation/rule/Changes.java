package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Period;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Names;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The changes of the ordered topic's writable queues, and what each means for the producers that follow routes. */
public final class Changes {
    private static final Pattern MOVES_KEYS = Pattern.compile("(drain|undrain|broker (add|remove)|fence (set|lift)"
            + "|restart|config set brokerPermission|topic update " + Names.ORDERS + " --(write-)?queues).*");
    private static final Pattern FENCE_SECONDS = Pattern.compile("--for (\\d+)s");
    private static final String GATHER = "order.gather=";

    /** A process counts as a producer for this long after its last send, and each step of gathering lasts as long. */
    private static final double GRACE_SECONDS = 35;

    /** The masters finish the steps of a command that has returned or was interrupted. */
    private static final double GATHERING_SECONDS = 3 * GRACE_SECONDS + 15;

    private final History history;
    private final List<Send> followerSends;
    private final double firstNamedKey;
    private final List<Command> gatherers;

    public Changes(History history) {
        this.history = history;
        followerSends = history.sends.stream()
                .filter(send -> send.topic.equals(Names.ORDERS) && send.followsRoutes())
                .toList();
        firstNamedKey = history.sends.stream()
                .filter(Send::namesKey)
                .mapToDouble(Send::start)
                .min()
                .orElse(Double.POSITIVE_INFINITY);
        gatherers = byPharos().filter(this::mayGather).toList();
    }

    /** When the fences with a time limit end at the latest. */
    public static DoubleStream fenceExpiries(History history) {
        return history.commands("fence set")
                .flatMapToDouble(fence -> limitOf(fence).map(limit -> fence.end() + limit));
    }

    private static DoubleStream limitOf(Command fence) {
        return FENCE_SECONDS.matcher(fence.line).results().mapToDouble(found -> Integer.parseInt(found.group(1)));
    }

    /** Pharos's commands that can move keys. */
    Stream<Command> byPharos() {
        return history.commands.stream()
                .filter(command -> MOVES_KEYS.matcher(command.line).matches() && command.mayHaveActed());
    }

    boolean mayMoveKeys(Command command) {
        return MOVES_KEYS.matcher(command.line).matches() || command.is("mqadmin") || command.is("group reset");
    }

    /** Whether {@code mqadmin} or the end of a fence may have changed the queues. */
    boolean hadForeignChange(double from, double to) {
        return history.commands("mqadmin").anyMatch(command -> command.overlaps(from, to))
                || history.commands("fence set")
                        .anyMatch(fence -> limitOf(fence).anyMatch(limit -> fence.overlaps(from - limit, to - limit)));
    }

    /** The time until which the changes that began before a time may have moved keys. */
    double lastEndBefore(double time) {
        return Stream.of(
                        Stream.concat(byPharos(), history.commands("mqadmin"))
                                .filter(command -> command.start() < time)
                                .mapToDouble(command -> gatherers.contains(command)
                                        ? endOfGathering(command)
                                        // The keys return if an interrupted command has not closed the queues.
                                        : command.end() + (command.hasSucceeded() ? 0 : GRACE_SECONDS)),
                        history.commands("fence set")
                                .flatMapToDouble(fence -> limitOf(fence)
                                        .filter(limit -> fence.start() + limit < time)
                                        .map(limit -> fence.end() + limit)))
                .flatMapToDouble(ends -> ends)
                .max()
                .orElse(0);
    }

    /** Infinite if no send has named its key. */
    double firstNamedKey() {
        return firstNamedKey;
    }

    /** Whether keys may be on their way through the steps of a command. */
    public boolean mayGatherAt(double time) {
        return gatherers(time, time).findAny().isPresent();
    }

    /** The commands for which it may be right that keys gather in a period. */
    Stream<Command> gatherers(double from, double to) {
        return gatherers.stream().filter(command -> command.start() <= to && endOfGathering(command) >= from);
    }

    /** An outage holds the steps up, and a further change gives them another target. */
    double endOfGathering(Command command) {
        double end = command.end() + GATHERING_SECONDS;
        for (Period later : Stream.<Period>concat(history.outages.stream(), history.commands("mqadmin"))
                .sorted(Comparator.comparingDouble(Period::start))
                .toList()) {
            if (later.overlaps(command.start(), end)) {
                end = Math.max(end, later.end() + GATHERING_SECONDS);
            }
        }
        return end;
    }

    /** Open transactions send the keys through one queue too. */
    private boolean mayGather(Command command) {
        if (history.hadChecker(command.start(), command.start())) {
            return true;
        }
        if (command.warnsRouteFollowers() && !command.promisesRouteFollowers()) {
            return false;
        }
        return switch (setting(command.end())) {
            case "always" -> true;
            case "never" -> !setting(command.start()).equals("never");
            default -> processes(command.start() - 2 * GRACE_SECONDS, command.end()) > 0 && !hasSeveral(command);
        };
    }

    /** The topic's attribute {@code order.gather}. */
    String setting(double time) {
        return history.commands("topic update " + Names.ORDERS)
                .filter(update -> update.line.contains(GATHER) && update.mayHaveActed() && update.start() < time)
                .max(Comparator.comparingDouble(Command::start))
                .map(update -> update.line.split(GATHER, -1)[1].split(" ", -1)[0])
                .orElse("auto");
    }

    /** Whether the brokers knew of several processes that follow routes during all of a command. */
    boolean hasSeveral(Command command) {
        return DoubleStream.iterate(command.start(), time -> time <= command.end(), time -> time + 5)
                .allMatch(time -> count(followerSends.stream()
                                .filter(send -> send.isAcknowledged()
                                        && send.start() > time - GRACE_SECONDS / 2
                                        && send.end() < time))
                        > 1);
    }

    /** Whether exactly one process that follows routes has sent, before a command and during it. */
    boolean hasOne(Command command) {
        return processes(command.start() - 2 * GRACE_SECONDS, command.end()) == 1
                && processes(command.start() - GRACE_SECONDS / 2, command.start() - 1) == 1;
    }

    /** How many processes that follow routes have tried to send in a period. */
    long processes(double from, double to) {
        return count(followerSends.stream().filter(send -> send.start() >= from && send.start() <= to));
    }

    boolean isShared(String key) {
        return count(followerSends.stream().filter(send -> key.equals(send.key))) > 1;
    }

    private static long count(Stream<Send> sends) {
        return sends.map(send -> send.process).distinct().count();
    }
}
