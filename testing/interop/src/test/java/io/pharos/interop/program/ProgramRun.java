package io.pharos.interop.program;

import io.pharos.app.InProcessCommand;
import io.pharos.interop.program.Message.Queue;
import io.pharos.interop.program.Program.From;
import io.pharos.interop.program.Step.Fault;
import io.pharos.interop.program.Step.Outcome;
import io.pharos.interop.program.Step.Simple;
import io.pharos.interop.program.Step.Target;
import io.pharos.interop.program.Step.Tool;
import io.pharos.interop.program.Traffic.Mark;
import io.pharos.interop.program.Violation.Rule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the steps of one program. Its topic and its group have its name. One thread uses it at a time. */
final class ProgramRun {
    private static final int MAX_STARTS = 4;
    private static final Pattern SKIPPED_OFFSET = Pattern.compile("offset (\\d+) skipped");

    private final String name;
    private final Program program;
    private final Way way;
    private final Cluster cluster;
    private final Hosts hosts;
    private final History history;
    private final Traffic traffic;
    private final Observer observer;
    private final Canary canary;
    private final Incidents incidents;
    private final SortedSet<Integer> running = new TreeSet<>();
    private final SortedSet<Integer> startsInOutage = new TreeSet<>();

    /** Whether the consumers may not have followed a move yet. A new message in each queue shows that they have. */
    private boolean isMoving;

    private boolean isResetPending;
    private boolean hasExposedMemberRun;
    private boolean wasFrozen;

    private Optional<Violation> violation = Optional.empty();

    ProgramRun(String name, History history, Cluster cluster, Hosts hosts) {
        this.name = name;
        this.history = history;
        program = history.program();
        this.cluster = cluster;
        this.hosts = hosts;
        way = program.way();
        traffic = new Traffic(name, program, cluster, hosts, history);
        observer = new Observer(name, way, cluster, hosts, history);
        canary = new Canary(name, cluster, hosts, history);
        incidents = new Incidents(name, cluster, hosts, history, traffic, observer);
    }

    /** Thread-safe. */
    void delivered(int member, long nanos, int number, boolean success) {
        history.add(
                nanos,
                "member " + member + (success ? " processed " : " failed ") + number,
                model -> model.delivered(member, number, success));
    }

    Result result() {
        Model model = history.model();
        return new Result(
                name, program, violation.or(() -> model.violations().stream().findFirst()), model.repeats(), history);
    }

    /** Does something, unless the program has already failed. */
    void attempt(String what, Runnable action) {
        if (result().violation().isEmpty()) {
            history.add("--- " + what, model -> {});
            try {
                action.run();
            } catch (Observer.Failure failure) {
                violation = Optional.of(failure.violation());
            } catch (RuntimeException failure) {
                violation = Optional.of(new Violation(Rule.STEP_FAILED, what + ": " + failure));
            }
        }
    }

    void begin() {
        attempt("begin", traffic::declare);
    }

    void run(Step step) {
        attempt(step.toString(), () -> {
            history.reached(step);
            switch (step) {
                case Step.Send send -> traffic.sendToAll(send.count());
                case Step.SendKeys send -> traffic.sendKeys(send.count());
                case Step.SendToOneQueue send -> {
                    // A bad message that the group may get or not would leave open whether it is blocked.
                    boolean isKnown = send.first() != Outcome.BAD
                            || program.from() == From.FIRST
                            || history.model().hasStarted(0);
                    traffic.sendToFirstQueue(isKnown ? send.first() : Outcome.GOOD);
                }
                case Step.Start start -> start(start.member());
                case Step.StartInOutage start -> startsInOutage.add(start.member());
                case Step.StartPopping start -> startPopping(start.member());
                case Step.Stop stop -> stop(stop.member());
                case Step.Lane change -> {
                    // The group's start is fixed by a member of its own, and an ordered canary waits for that member.
                    if (running.isEmpty()) {
                        start(0);
                    }
                    observer.expectDelay();
                    canary.run(change, traffic);
                }
                case Step.ShareQueues share -> {
                    history.add("the queues are assigned anew", Model::disturbed);
                    observer.expectDelay();
                    traffic.shareQueues(share.members());
                }
                case Step.Incident incident -> run(incident);
                case Step.Reset reset -> {
                    canary.close();
                    reset(reset.tool(), reset.to());
                }
                default -> run((Simple) step);
            }
        });
    }

    private void run(Simple step) {
        switch (step) {
            case SETTLE -> settle();
            case SEEK -> {
                // As in Apache RocketMQ, a reset that no pull has followed yet would override the seek.
                if (isResetPending) {
                    settle();
                }
                running.forEach(this::seek);
            }
            case STOP_POLLING ->
                running.forEach(member -> hosts.of(program.library(), member).run("stopPolling", name, member));
            case WAIT -> observer.pause();
            case PAUSE -> pause();
            case PURGE -> purge(traffic.end());
            case EXPIRE -> purge(traffic.lastSend());
            case SKIP -> skip();
            case RECREATE -> recreate();
            case ADD_QUEUE -> {
                history.add("a queue is added", Model::disturbed);
                observer.expectDelay();
                traffic.changeKeys();
                traffic.addQueue();
            }
            case ASK_DOCTOR -> {
                settle();
                history.model().blocker().filter(any -> !running.isEmpty()).ifPresent(observer::awaitDiagnosis);
            }
        }
    }

    private void run(Step.Incident incident) {
        if (running.isEmpty()) {
            start(0);
        }
        // A message in each queue shows that the members read it.
        isMoving = true;
        settle();
        history.add("an incident begins", Model::disturbed);
        observer.expectDelay();
        switch (incident) {
            case OUTAGE -> incidents.outage(running);
            case RESEND -> incidents.resend(running);
            case CRASH -> {
                List.copyOf(running).forEach(this::stop);
                incidents.crash();
                observer.expectDelay();
            }
        }
    }

    private void start(int member) {
        start(member, true);
    }

    private void start(int member, boolean areAllQueuesUp) {
        if (running.contains(member) || (way == Way.LITE_ASSIGNED && !running.isEmpty())) {
            return;
        }
        boolean isFirst = !history.model().hasStarted(member);
        int queues = way.hasRequestMode()
                ? cluster.groups().size()
                : traffic.queues().size();
        // Apache's broker fixes a broadcasting consumer's start only when that has found its queues.
        boolean awaitsQueues = areAllQueuesUp && (isFirst || (way == Way.BROADCAST && cluster.isApache()));
        history.add("member " + member + " starts", model -> model.started(member));
        if (way.broadcastsByPop() && !isFirst) {
            // The member's earlier client may still be closing.
            observer.distrustCommits();
        }
        running.add(member);
        hasExposedMemberRun |= member == Hosts.EXPOSED_MEMBER;
        for (int attempt = 1; ; attempt++) {
            try {
                hosts.of(program.library(), member)
                        .run(
                                "start",
                                name,
                                member,
                                way,
                                program.from(),
                                awaitsQueues ? queues : 0,
                                program.maxRetries());
                return;
            } catch (CompletionException failure) {
                // After a broker's restart, the Node.js SDK gives up before its shared channel has reconnected.
                if (attempt == MAX_STARTS || !failure.toString().contains("Failed to fetch topic routes")) {
                    throw failure;
                }
                observer.pause();
            }
        }
    }

    private void startPopping(int member) {
        if (!running.isEmpty() && running.add(member)) {
            history.add("member " + member + " starts to pop", model -> model.startedPopping(member));
            observer.expectDelay();
            hosts.operator().run("createGroup", name, Way.POP_KEYS);
            hosts.of(program.library(), member)
                    .run(
                            "start",
                            name,
                            member,
                            Way.POP_KEYS,
                            program.from(),
                            cluster.groups().size());
        }
    }

    private void stop(int member) {
        if (running.remove(member)) {
            history.add("member " + member + " stops", model -> model.stopped(member));
            if (way.pops() || way == Way.ORDERLY) {
                observer.expectDelay();
            }
            hosts.of(program.library(), member).run("stop", name, member);
        }
    }

    private void seek(int member) {
        history.add("member " + member + " seeks", model -> model.seekedToOldest(member));
        isMoving = true;
        hosts.of(program.library(), member).run("seek", name, member);
    }

    private void reset(Tool tool, Target target) {
        Mark mark = switch (target) {
            case EARLIEST -> new Mark(0, 0);
            case LAST_SEND -> traffic.lastSend();
            case LATEST -> traffic.end();
        };
        history.add("the group is reset to " + mark.number(), model -> model.reset(mark.number()));
        if (wasFrozen && program.library() == Library.JAVA_4_9_7 && (way == Way.PUSH || way == Way.ORDERLY)) {
            // It rewinds 10 s after a redirect, although the rebalance at its return has given it the queue again.
            history.add("a member may rewind late", model -> model.mayRewindLate(true));
        }
        isResetPending = true;
        isMoving = true;
        observer.expectDelay();
        if (tool == Tool.MQADMIN || cluster.isApache()) {
            hosts.operator().run("reset", name, mark.millis());
            return;
        }
        String line = "group reset " + name + " --topic " + name + " --yes --to " + Instant.ofEpochMilli(mark.millis());
        InProcessCommand command = cluster.pharos(line);
        // The command refuses a group that it sees broadcasting.
        if (command.exitCode() != 0
                && !(way == Way.BROADCAST && command.output().contains("broadcast"))) {
            throw new IllegalStateException(command.output());
        }
    }

    private void pause() {
        cluster.mustRun("group pause " + name);
        int next = traffic.end().number();
        history.add("the group is paused", model -> model.paused(next));
        traffic.sendToAll(1);
        observer.pause();
        history.add("the group is resumed", Model::resumed);
        cluster.mustRun("group resume " + name);
    }

    private void purge(Mark end) {
        history.add("the messages before " + end.number() + " expire", model -> model.expired(end.number()));
        observer.expectDelay();
        cluster.mustRun("topic purge " + name + " --yes --before " + Instant.ofEpochMilli(end.millis()));
    }

    /** An operator runs this for a queue that seems blocked, which it need not be. */
    private void skip() {
        if (running.isEmpty()) {
            return;
        }
        Queue queue = traffic.queues().get(0);
        if (history.model().blocker().isPresent()) {
            settle();
        } else {
            observer.pause();
        }
        observer.awaitCommitsBefore(history.model().blocker());
        Optional<Message> blocker = history.model().blocker();
        blocker.ifPresent(message -> history.add("skipping " + message, model -> model.skipped(message)));
        observer.expectDelay();
        InProcessCommand command = cluster.pharos("group skip " + name + " --topic " + name + " --broker "
                + queue.broker() + " --queue " + queue.id() + " --yes");
        Matcher skipped = SKIPPED_OFFSET.matcher(command.output());
        if (skipped.find()) {
            Optional<Message> taken = history.model().at(queue, Long.parseLong(skipped.group(1)));
            if (taken.isEmpty() || taken.get().outcome() == Outcome.GOOD) {
                throw new Observer.Failure(Rule.GOOD_MESSAGE_SKIPPED, command.output());
            }
            history.add("skipped " + taken.get(), model -> model.skipped(taken.get()));
        } else if (blocker.isPresent()) {
            throw new IllegalStateException(command.output());
        }
    }

    private void recreate() {
        if (running.isEmpty()) {
            canary.close();
        }
        lose(cluster.groups());
        if (cluster.isApache()) {
            hosts.operator().run("deleteTopic", name);
        } else {
            cluster.mustRun("topic delete " + name + " --yes");
        }
        traffic.declare();
        if (way == Way.POP_BROADCAST || way == Way.POP_KEYS) {
            // The request mode was deleted with the topic, so members pull until their next rebalance.
            observer.pause();
        }
    }

    private void lose(List<String> brokers) {
        traffic.changeKeys();
        boolean isNewGroup = running.isEmpty() && brokers.containsAll(cluster.groups());
        history.add("the messages on " + brokers + " are lost", model -> model.lost(brokers, isNewGroup));
        isMoving = true;
        observer.expectDelay();
        if (way == Way.BROADCAST) {
            // Its file keeps the old offset until it has passed that, so each start moves it back again.
            observer.distrustCommits();
        }
    }

    private void settle() {
        if (running.isEmpty()) {
            return;
        }
        if (isMoving) {
            traffic.sendToAll(1);
        }
        isMoving = false;
        isResetPending = false;
        observer.awaitDeliveries(running);
        if (canary.hasCommitted()) {
            observer.noteCommits(running);
        }
        history.add("settled", model -> model.mayRewindLate(false));
    }

    /** Starts a member for each reader that has none, and skips what blocks the group. */
    private void consumeEverything() {
        for (int member = 0; member < 3 && way.keepsOwnOffsets(); member++) {
            if (history.model().hasStarted(member)) {
                start(member);
            }
        }
        if (running.isEmpty()) {
            start(0);
        }
        while (history.model().blocker().isPresent()) {
            skip();
        }
    }

    /** Runs before a fault, while the other programs still run their steps. */
    void prepareFor(Fault fault) {
        attempt("before " + fault, () -> {
            history.reached(fault);
            canary.prepareFor(fault);
            // A broker knows that a group asks for order once it has read the topic, and of an orderly one only while
            // it runs.
            if (!history.model().hasStarted(0) || (way == Way.ORDERLY && running.isEmpty())) {
                traffic.changeKeys();
            }
            if (fault == Fault.DRAIN) {
                consumeEverything();
                traffic.sendToAll(1);
                // A drain cannot see consumers that keep their own offsets.
                if (way.keepsOwnOffsets()) {
                    settle();
                }
            }
        });
    }

    /** Whether a drain must not wait for it, because it has failed or the group's offsets are not its own. */
    boolean isInvisibleToDrain() {
        return way.keepsOwnOffsets() || result().violation().isPresent();
    }

    /** Tells the model of a fault that is about to happen. */
    void expect(Fault fault) {
        String broker = cluster.lastGroup();
        history.add("--- " + fault, Model::disturbed);
        observer.expectDelay();
        boolean losesCommits = switch (fault) {
            case KILL_BROKER, REPLACE_BROKER -> !way.keepsOwnOffsets();
            case KILL_CONSUMERS -> running.remove(Hosts.EXPOSED_MEMBER) && way == Way.BROADCAST;
            default -> false;
        };
        if (fault == Fault.KILL_CONSUMERS) {
            canary.killed();
            history.add("member 1 is gone", model -> model.stopped(Hosts.EXPOSED_MEMBER));
        }
        if (losesCommits) {
            history.add("commits may be lost", model -> model.commitsLost(Hosts.EXPOSED_MEMBER));
        }
        if (forgetsOffsetsAt(fault)) {
            running.forEach(member ->
                    history.add("member " + member + " may forget its offsets", model -> model.commitsLost(member)));
            observer.distrustCommits();
        }
        if (fault == Fault.REPLACE_BROKER && cluster.losesReplacedStore()) {
            lose(List.of(broker));
        } else if (fault == Fault.DRAIN) {
            history.add(broker + " is drained", model -> model.retired(broker));
        } else if (fault == Fault.FREEZE_CONSUMERS
                && (running.contains(Hosts.EXPOSED_MEMBER)
                        || canary.exists()
                        || (way.isGrpc() && hasExposedMemberRun))) {
            wasFrozen = true;
            // The last receive of a gRPC member outlasts its stop.
            // It resumes with what it has fetched, whatever the others have committed.
            observer.distrustCommits();
        }
    }

    /** A broadcasting consumer of 4.9 drops the offsets of a broker group that leaves the route, and then reads it from the start. */
    private boolean forgetsOffsetsAt(Fault fault) {
        return way == Way.BROADCAST
                && program.library() == Library.JAVA_4_9_7
                && program.from() == From.FIRST
                && cluster.groups().size() > 1
                && (fault == Fault.RESTART_BROKER || fault == Fault.KILL_BROKER);
    }

    /** Runs while a broker is down. */
    void duringOutage() {
        startsInOutage.forEach(member -> attempt("during the outage", () -> start(member, false)));
    }

    void recoverFrom(Fault fault) {
        startsInOutage.clear();
        if (fault == Fault.REPLACE_BROKER || fault == Fault.ADD_GROUP) {
            if (way.hasRequestMode()) {
                // A request mode needs its topic.
                attempt("the topic after " + fault, traffic::declare);
            }
            attempt("the lane after " + fault, canary::declare);
            attempt("after " + fault, traffic::declare);
        }
    }

    /** The liveness phase: a new message in each queue reaches the running consumers, with all that they are still owed. */
    void finish() {
        attempt("finish", () -> {
            consumeEverything();
            isMoving = true;
            settle();
            if (program.maxRetries() >= 0) {
                incidents.requireNoLetter();
            }
        });
    }

    /** Checks {@code doctor}'s output from the end of the batch. */
    void checkDiagnosis(String doctor) {
        attempt("doctor", () -> observer.requireNoFinding(doctor));
    }
}
