package io.pharos.simulation.run;

import io.pharos.simulation.client.Applications;
import io.pharos.simulation.cluster.Faults;
import io.pharos.simulation.cluster.Operator;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.Code;
import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.rule.Changes;
import io.pharos.simulation.rule.Conditions;
import io.pharos.simulation.rule.Finding;
import io.pharos.simulation.rule.LossRule;
import io.pharos.simulation.rule.SendRule;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Ends a run as an operator would: heals everything, repeats what has failed, and follows the remedies of {@code doctor}. */
final class Recovery {
    /** The first command of a remedy. That for quotas only shows them, and its last one repairs them. */
    private static final Pattern REMEDY =
            Pattern.compile("Remedy: (?:see 'pharos quota list'.*|[^'\n]*)'pharos ([^']+)'");

    private static final Pattern FINDING = Pattern.compile("(?m)^\\[(\\w+)] ");
    private static final Pattern DIVERGED = Pattern.compile("\\[replication] (\\w+)/1 .* has diverged");
    private static final Pattern LAG = Pattern.compile("\"lag\":[1-9]");
    private static final int SETTLING_SECONDS = 45;
    private static final int REMEDY_ROUNDS = 6;

    /** The masters finish a move after its command, or after an outage. */
    private static final int MOVE_SECONDS = 15;

    /** The same if the keys gather. */
    private static final int GATHERING_SECONDS = 80;

    /** Longer than the latest timed message waits, on the slowest clock. */
    private static final int DELIVERY_SECONDS = 300;

    private final LossRule loss;
    private final Faults faults;
    private final Operator operator;
    private final Applications applications;
    private final History history;
    private final List<Finding> findings = new ArrayList<>();

    Recovery(Conditions conditions, History history, Faults faults, Operator operator, Applications applications) {
        loss = new LossRule(history, conditions);
        this.faults = faults;
        this.operator = operator;
        this.applications = applications;
        this.history = history;
    }

    /** Returns what has not recovered. */
    List<Finding> run() {
        history.note("heal");
        faults.repairAll();
        applications.resumeConsumers();
        Time.await(1_000, operator::isIdle);
        if (history.hadOutage(history.now() - SETTLING_SECONDS, history.now(), any -> true)) {
            Time.sleep(SETTLING_SECONDS);
        }
        boolean isFinished = operator.retryFinally();
        Time.sleep(10);
        applications.stopProducers();
        if (isFinished && history.sends.stream().anyMatch(send -> send.key != null)) {
            checkShares();
        }
        auditCodes();
        followRemedies();
        audit();
        auditDeadlines();
        applications.stopAll();
        return findings;
    }

    private void checkShares() {
        boolean mayGather = new Changes(history).mayGatherAt(history.now());
        Time.sleep(secondsUntilFencesExpire() + (mayGather ? GATHERING_SECONDS : MOVE_SECONDS));
        applications.start(Applications.SAMPLE);
        applications.stop(Applications.SAMPLE);
        SendRule.checkShares(
                        history.sends.stream()
                                .filter(send -> send.client.equals(Applications.SAMPLE))
                                .toList(),
                        applications.writableQueues(Names.ORDERS))
                .forEach(findings::add);
    }

    /** The end of a fence moves keys again. */
    private double secondsUntilFencesExpire() {
        return Changes.fenceExpiries(history).map(end -> end - history.now()).reduce(0, Math::max);
    }

    /** {@code doctor} also compares the groups' topics, consumer groups, users, quotas and settings. */
    private void followRemedies() {
        Command doctor = operator.run("doctor");
        for (int round = 0; round < REMEDY_ROUNDS && !isClean(doctor); round++) {
            REMEDY.matcher(doctor.output)
                    .results()
                    .map(remedy -> remedy.group(1))
                    .distinct()
                    .forEach(this::follow);
            DIVERGED.matcher(doctor.output).results().forEach(slave -> replaceSlave(slave.group(1)));
            Time.sleep(10 * (round + 1));
            doctor = operator.run("doctor");
        }
        String report = doctor.output.toString();
        if (!isClean(doctor)) {
            String kind = problemsOf(doctor).findFirst().orElse("doctor");
            findings.add(new Finding(Finding.Kind.NOT_RECOVERED, kind, report.strip()));
        }
    }

    private boolean isClean(Command doctor) {
        return doctor.hasSucceeded()
                || (FINDING.matcher(doctor.output).find()
                        && problemsOf(doctor).findAny().isEmpty());
    }

    /** A group whose listeners fail makes dead letters until it has caught up, and {@code RepeatRule} judges each of them. So does expiry. */
    private Stream<String> problemsOf(Command doctor) {
        boolean hasFailingListeners =
                !history.codes.isEmpty() || history.readings.stream().anyMatch(reading -> reading.fails);
        return FINDING.matcher(doctor.output)
                .results()
                .map(finding -> finding.group(1))
                .filter(check -> !(hasFailingListeners && check.equals("dead_letters")));
    }

    /** The manual's remedy for a fixed slave whose master has lost the end of its log. */
    private void replaceSlave(String group) {
        if (loss.mayHaveLostData(group, history.now())) {
            faults.begin(Step.parse("wipe " + group + "-2 1"));
        }
    }

    private void follow(String remedy) {
        if (operator.run(remedy).output.indexOf("--yes") >= 0) {
            operator.run(remedy + " --yes");
        }
    }

    /** The workers have stopped with the producers. A message that was stored while its clock was ahead lives that much longer. */
    private void auditCodes() {
        if (!history.codes.isEmpty()) {
            applications.start("code-workers");
            applications.start("code-letters");
            Time.await(2 * DELIVERY_SECONDS, () -> history.codes.stream().noneMatch(Code::isOutstanding));
        }
    }

    /** New groups read each topic from its start, and all groups finish. */
    private void audit() {
        history.sends.stream()
                .map(send -> send.topic)
                .distinct()
                .toList()
                .forEach(topic -> applications.start("audit-" + topic));
        if (history.sends.stream().anyMatch(Send::isTransactional)) {
            applications.start("checker");
        }
        if (history.readings.stream().anyMatch(reading -> reading.fails)) {
            applications.start("dead-letters");
        }
        Time.sleep(10);
        for (int waited = 0; waited < DELIVERY_SECONDS && loss.isAnyMissing(); waited += 10) {
            Time.sleep(10);
        }
        if (!loss.isAnyMissing()) {
            checkLag();
        }
    }

    /** A drain gives a timer its due time on another clock, so this waits for the timers that the brokers list. */
    private void auditDeadlines() {
        if (history.deadlines.isEmpty()) {
            return;
        }
        applications.start("deadline-audit");
        for (int waited = 0; waited < 4 * DELIVERY_SECONDS; waited += 30) {
            Time.sleep(30);
            if (operator.run("timer list " + Names.DEADLINES + " --limit 1 -o json")
                            .output
                            .indexOf("\"timers\":[]")
                    >= 0) {
                break;
            }
        }
        Time.sleep(30);
    }

    private void checkLag() {
        for (int waited = 0; waited < DELIVERY_SECONDS; waited += 10) {
            if (!LAG.matcher(operator.run("group list -o json").output).find()) {
                return;
            }
            Time.sleep(10);
        }
        findings.add(new Finding(
                Finding.Kind.NOT_RECOVERED,
                "lag",
                operator.run("group list").output.toString()));
    }
}
