package io.pharos.simulation.run;

import io.pharos.simulation.client.Applications;
import io.pharos.simulation.cluster.Disks;
import io.pharos.simulation.cluster.Faults;
import io.pharos.simulation.cluster.Operator;
import io.pharos.simulation.cluster.Site;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.History;
import io.pharos.simulation.internal.network.Network;
import io.pharos.simulation.internal.runtime.Simulator;
import io.pharos.simulation.rule.AccessRule;
import io.pharos.simulation.rule.Changes;
import io.pharos.simulation.rule.CommandRule;
import io.pharos.simulation.rule.Conditions;
import io.pharos.simulation.rule.DelayRule;
import io.pharos.simulation.rule.DoctorRule;
import io.pharos.simulation.rule.Excuses;
import io.pharos.simulation.rule.ExpiryRule;
import io.pharos.simulation.rule.Finding;
import io.pharos.simulation.rule.LossRule;
import io.pharos.simulation.rule.OrderRule;
import io.pharos.simulation.rule.RepeatRule;
import io.pharos.simulation.rule.ReplicaRule;
import io.pharos.simulation.rule.SendRule;
import io.pharos.simulation.rule.TimerRule;
import io.pharos.simulation.scenario.Names;
import io.pharos.simulation.scenario.Scenario;
import io.pharos.simulation.scenario.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/** Plays one scenario on a new cluster, and judges it. */
public final class Run {
    /** A distant operator leaves more time for a failure between two requests, and polls less often. */
    private static final Duration OPERATOR_DELAY = Duration.ofMillis(150);

    private static final Duration MAX_DURATION = Duration.ofHours(2);

    private final Scenario scenario;
    private final History history;
    private final Site site;
    private final Faults faults;
    private final Operator operator;
    private final Applications applications;

    /** The findings have one example for each signature. */
    public record Result(
            Scenario scenario, long seed, List<Finding> findings, Excuses excuses, History history, double seconds) {}

    private Run(Scenario scenario, History history, Path directory) {
        this.scenario = scenario;
        this.history = history;
        site = new Site(scenario, history, directory);
        faults = new Faults(site);
        operator = new Operator(site, faults);
        applications = new Applications(site, operator);
    }

    /** The seed decides about the order of threads, the delays of packets and the programs' random numbers. */
    public static Result play(Scenario scenario, long seed) throws IOException {
        Path directory = Files.createTempDirectory("pharos-simulation");
        Network.get().clear();
        try {
            return Simulator.get().run(seed, () -> {
                History history = new History();
                Excuses excuses = new Excuses();
                try (ProcessLogs logs = new ProcessLogs(history)) {
                    List<Finding> findings = new ArrayList<>(new Run(scenario, history, directory).playInTime(excuses));
                    findings.addAll(logs.uncaughtExceptions());
                    Map<String, Finding> examples = new LinkedHashMap<>();
                    findings.forEach(finding -> examples.putIfAbsent(finding.signature(), finding));
                    return new Result(scenario, seed, List.copyOf(examples.values()), excuses, history, history.now());
                }
            });
        } finally {
            Disks.delete(directory);
        }
    }

    /** The servers' periodic tasks would keep a scenario going for good whose step never returns. */
    private List<Finding> playInTime(Excuses excuses) throws Exception {
        FutureTask<List<Finding>> playing = new FutureTask<>(() -> play(excuses));
        Time.spawn(playing);
        try {
            return playing.get(MAX_DURATION.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException endless) {
            return List.of(new Finding(Finding.Kind.NOT_RECOVERED, "scenario", "it has not ended in " + MAX_DURATION));
        }
    }

    private List<Finding> play(Excuses excuses) throws Exception {
        site.start();
        provision();
        Network.get().slowDown(site.operator, OPERATOR_DELAY);
        scenario.steps().stream().filter(step -> !step.verb().isSetup()).forEach(this::take);
        Conditions conditions = new Conditions(scenario, history);
        List<Finding> unrecovered = new Recovery(conditions, history, faults, operator, applications).run();
        Changes changes = new Changes(history);
        return Stream.of(
                        new LossRule(history, conditions).check(excuses),
                        new TimerRule(history, conditions, excuses).check(),
                        new ReplicaRule(history, conditions).check(),
                        new ExpiryRule(history, conditions, excuses).check(),
                        new RepeatRule(history, conditions, excuses).check(),
                        new OrderRule(history, conditions, changes, excuses).check(),
                        new AccessRule(history, conditions, excuses).check(),
                        new SendRule(history, conditions, changes, excuses).check(),
                        new DelayRule(history, conditions, changes, excuses).check(),
                        new CommandRule(history, conditions, excuses).check(),
                        scenario.all(Step.Verb.LIMIT).flatMap(limit -> DelayRule.checkLimit(history, limit)),
                        new DoctorRule(history, conditions).check(),
                        unrecovered.stream())
                .flatMap(Function.identity())
                .toList();
    }

    private void provision() {
        Time.sleep(5);
        operator.require("topic create " + Names.ORDERS + " --queues 4");
        operator.require("topic create " + Names.ARCHIVE + " --queues 8");
        operator.require("topic create " + Names.SCRATCH + " --queues 2");
        operator.require("topic create " + Names.PROBE + " --queues 1");
        createUser(Names.APPLICATION_USER, "Pub,Sub Topic:* Group:*");
        Names.REVOCABLE_USERS.forEach(user -> createUser(user, "Pub Topic:" + Names.PROBE));
        createUser(Names.FORMER_OWNER, "Pub Topic:" + Names.SCRATCH);
    }

    private void createUser(String user, String rights) {
        operator.require("user create " + user + " --secret-file " + operator.write(user, user + "-secret"));
        operator.require("acl grant " + user + " " + rights + " --yes");
    }

    private void take(Step step) {
        history.note("step: " + step);
        switch (step.verb()) {
            case START -> applications.start(step.word(0), step.arguments());
            case STOP -> applications.stop(step.word(0));
            case CRASH -> applications.crash(step.word(0), step.number(1));
            case HANG -> applications.hang(step.word(0), step.number(1));
            case RELOCATE -> applications.restartAround(() -> faults.relocate(step.number(0)));
            case REPLAY -> applications.replay(step.word(0));
            case WAIT -> Time.sleep(step.number(0));
            case RUN -> operator.change(step.rest(0));
            case SPAWN -> Time.spawn(() -> operator.change(step.rest(0)));
            case AT -> operator.arm(step.number(0), step.word(1), () -> take(Step.parse(step.rest(2))));
            case INTERRUPT -> operator.interrupt();
            case RETRY -> operator.retry();
            case JUMP -> faults.jumpClocks(step.word(0), step.number(1));
            case SNAPSHOT -> faults.snapshot(step.word(0));
            case STAGING -> faults.stage(step, operator);
            case POWERCUT -> faults.cutPower(step.number(0));
            default -> faults.begin(step);
        }
    }
}
