package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A change for the whole cluster works while servers are down, and one that has failed works once they are repaired. */
public final class CommandRule {
    private static final Pattern CHANGES_CATALOG = Pattern.compile("(user|acl|quota|group create|topic (create|delete)"
            + "|topic update " + Names.ARCHIVE + " --queues \\d+$|config set fileReservedTime).*");

    /** A broker that is frozen or cut off counts as down once its registration has expired. */
    private static final double EXPIRY_SECONDS = 120 + 10;

    private final History history;
    private final Conditions conditions;
    private final Excuses excuses;

    public CommandRule(History history, Conditions conditions, Excuses excuses) {
        this.history = history;
        this.conditions = conditions;
        this.excuses = excuses;
    }

    public Stream<Finding> check() {
        return history.commands.stream()
                .filter(command -> CHANGES_CATALOG.matcher(command.line).matches())
                .filter(command -> !command.hasSucceeded() && command.exitCode() != Command.INTERRUPTED)
                .filter(command -> isValid(command) && excuses.isMissing(excuseFor(command)))
                .map(command -> Finding.of(
                        command.isFinalRepeat ? Finding.Kind.REPEAT_FAILED : Finding.Kind.CHANGE_FAILED,
                        command.line.replaceAll("(\\S+ \\S+).*", "$1"),
                        "'%s' at %.1f s: %s",
                        command.line,
                        command.start(),
                        command.output.toString().strip()));
    }

    /** A scenario may name what another of its commands has removed, or ask for something that needs a confirmation. */
    private boolean isValid(Command command) {
        String name = command.line.split(" ", -1)[2];
        return command.output.indexOf("--yes") < 0
                && history.commands.stream()
                        .filter(other -> other != command && other.start() <= command.end())
                        .filter(other -> other.line.matches("(user delete|acl revoke|topic delete) " + name + " .*"))
                        .noneMatch(removal -> hasRemovedSubject(removal, command));
    }

    /** An earlier attempt that has failed is no reason for its repeat to fail. */
    private boolean hasRemovedSubject(Command removal, Command command) {
        if (!removal.line.equals(command.line)) {
            return !isUndone(removal, command);
        }
        return removal.overlaps(command.start(), command.end())
                || ((removal.hasSucceeded() || removal.hasCompleted) && !isUndone(removal, command));
    }

    private boolean isUndone(Command removal, Command command) {
        return removal.is("topic delete")
                && (command.is("topic create")
                        || history.commands("topic create " + Names.SCRATCH)
                                .anyMatch(creation -> creation.hasSucceeded()
                                        && creation.start() >= removal.end()
                                        && creation.end() <= command.start()));
    }

    private Excuse excuseFor(Command command) {
        double from = command.start();
        double to = command.end();
        Excuse disturbance = conditions.disturbance(any -> true, Conditions.NOTICE_SECONDS, from, to);
        if (disturbance != null) {
            return disturbance;
        }
        if (history.hadOutage(from, to, outage -> isSilent(outage) && outage.start() > from - EXPIRY_SECONDS)) {
            return Excuse.FAULT_IS_RECENT;
        }
        if (history.commands(command.line)
                .anyMatch(first -> first.end() < from
                        && !first.hasSucceeded()
                        && conditions.hasLostAllNameServers(first.start(), from))) {
            return Excuse.NAME_SERVERS_DOWN;
        }
        if (conditions.groups().noneMatch(group -> conditions.serves(group, from, to))) {
            return Excuse.GROUP_DOWN;
        }
        return command.output.indexOf("has changed") >= 0 && history.hadOutage(from, to, any -> true)
                ? Excuse.CHANGE_MISSED
                : null;
    }

    private static boolean isSilent(Outage outage) {
        return outage.group != null && (outage.kind == Verb.FREEZE || outage.kind == Verb.ISOLATE);
    }
}
