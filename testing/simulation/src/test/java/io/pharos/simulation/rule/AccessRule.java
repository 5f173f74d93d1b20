package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.History.Admission;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.List;
import java.util.stream.Stream;

/**
 * No revoked user gets in, outside the limits in {@code docs/cluster/catalog.md}. Nor does the owner of a new topic read
 * the messages of a deleted one with its name, unless an operator has kept them. A broker group waits for that decision only if it
 * could not know of the deletion.
 */
public final class AccessRule {
    /** Two comparisons of the catalog, and the connections that they need. */
    private static final double CATCH_UP_SECONDS = 15;

    /** A broker notices a freeze of 15 s, at its next tick. */
    private static final double NOTICED_FREEZE_SECONDS = 18;

    private final History history;
    private final Conditions conditions;
    private final Excuses excuses;

    public AccessRule(History history, Conditions conditions, Excuses excuses) {
        this.excuses = excuses;
        this.history = history;
        this.conditions = conditions;
    }

    public Stream<Finding> check() {
        Stream<Finding> users = history.admissions.stream()
                .filter(admission -> excuses.isMissing(excuseFor(admission)))
                .map(admission -> Finding.of(
                        Finding.Kind.REVOKED_USER_ADMITTED,
                        "after " + lastFault(admission),
                        "%s accepted a send at %.1f s, although '%s' had succeeded at %.1f s",
                        admission.server(),
                        admission.time(),
                        admission.revocation().line,
                        admission.revocation().end()));
        return Stream.of(users, history.readings.stream().flatMap(this::deletedMessages), needlessDecisions())
                .flatMap(findings -> findings);
    }

    private Stream<Finding> needlessDecisions() {
        return history.commands("broker resolve")
                .filter(decision -> decision.output.indexOf("the deletion of") >= 0)
                .filter(decision ->
                        excuses.isMissing(excuseForDecision(decision.line.split(" ", -1)[2])))
                .map(decision -> Finding.of(Finding.Kind.NEEDLESS_DECISION, "deletion", "%s", decision.output));
    }

    private Excuse excuseForDecision(String group) {
        boolean mayBeUninformed = history.commands("broker remove").findAny().isPresent()
                || history.commands("topic delete")
                        .anyMatch(deletion -> !deletion.hasSucceeded()
                                || hasReturnDuring(deletion)
                                || history.hadOutage(
                                        deletion.start(), history.now(), outage -> hidesNews(outage, group)));
        return mayBeUninformed ? Excuse.BROKER_UNINFORMED : null;
    }

    private static boolean hidesNews(Outage outage, String group) {
        return outage.group == null
                || (outage.concerns(group::equals)
                        && List.of(Verb.CUT, Verb.ISOLATE, Verb.SLOW, Verb.RESTORE)
                                .contains(outage.kind));
    }

    /** A command leaves its notes last, so a group that returns before that may not learn of the deletion. */
    private boolean hasReturnDuring(Command deletion) {
        return history.outages.stream()
                .anyMatch(outage -> outage.end() >= deletion.start() && outage.end() <= deletion.end());
    }

    /** A removed group's deletions end with its removal. During an outage, a send that was repeated may be in another group too. */
    private boolean wasKept(Send send, Command deletion) {
        String group = send.queue().brokerName();
        boolean mayBeElsewhere =
                send.end() - send.start() > 0.5 && history.hadOutage(send.start(), send.end(), any -> true);
        return history.commands("broker resolve " + group + " --topic " + send.topic + " --keep")
                        .anyMatch(Command::hasSucceeded)
                || history.commands("broker remove")
                        .anyMatch(removal -> removal.hasSucceeded()
                                && (mayBeElsewhere || !removal.is("broker remove " + group))
                                && removal.start() >= deletion.end());
    }

    private Excuse excuseFor(Admission admission) {
        double from = admission.time() - CATCH_UP_SECONDS;
        if (history.hadOutage(from, admission.time(), outage -> goesUnnoticed(outage, admission))) {
            return Excuse.BROKER_CUT_OFF;
        }
        if (admission.revocation().is("topic delete")
                && history.commands("broker remove")
                        .anyMatch(removal ->
                                removal.start() >= admission.revocation().end()
                                        && removal.start() < admission.time()
                                        && !removal.is("broker remove " + admission.group()))) {
            return Excuse.TOPIC_KEPT;
        }
        return conditions.isAloneWith(admission.group(), admission.revocation(), from, admission.time())
                ? Excuse.BROKER_UNINFORMED
                : null;
    }

    private static boolean goesUnnoticed(Outage outage, Admission admission) {
        boolean isOwn = outage.concerns(admission.group()::equals);
        return switch (outage.kind) {
            case CUT, SLOW, ISOLATE -> isOwn;
            case FREEZE -> isOwn && outage.end() - outage.start() < NOTICED_FREEZE_SECONDS;
            default -> false;
        };
    }

    private Verb lastFault(Admission admission) {
        return history.outages.stream()
                .filter(outage -> admission.group().equals(outage.group) && outage.start() < admission.time())
                .reduce((first, second) -> second)
                .map(outage -> outage.kind)
                .orElse(Verb.RUN);
    }

    private Stream<Finding> deletedMessages(Reading reading) {
        return reading.processed.keySet().stream()
                .filter(send -> wasDeletedBefore(send, reading))
                .map(send -> Finding.of(
                        Finding.Kind.DELETED_MESSAGE_DELIVERED,
                        send.id % 2 == 0 ? "ordinary" : "timed",
                        "a new consumer group received %s",
                        send));
    }

    private boolean wasDeletedBefore(Send send, Reading reading) {
        return send.isAcknowledged()
                && history.commands("topic delete " + send.topic)
                        .anyMatch(deletion -> deletion.hasSucceeded()
                                && send.end() < deletion.start()
                                && deletion.end() < reading.start()
                                && excuses.isMissing(wasKept(send, deletion) ? Excuse.TOPIC_KEPT : null));
    }
}
