package io.pharos.interop.program;

import io.pharos.interop.peer.ApplicationHost;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.program.Violation.Rule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Runs the {@link Step.Incident}s of one program. Each begins when all is consumed, and leaves no pending dead letter. */
record Incidents(String name, Cluster cluster, Hosts hosts, History history, Traffic traffic, Observer observer) {
    /** The agents know this number. */
    private static final int CRASHING_MEMBER = 4;

    private static final int MAX_CRASHES = 8;
    private static final Pattern BODY = Pattern.compile("\"body\":\"(\\d+) ");

    void outage(Set<Integer> running) {
        Path script = newScript("hang");
        traffic.queues().forEach(queue -> traffic.sendScripted(queue, script));
        traffic.queues().forEach(queue -> traffic.sendScripted(queue, script));
        observer.pause();
        cluster.mustRun("group pause " + name);
        write(script, "fail");
        observer.pause();
        Lab.remove(script);
        observer.pause();
        cluster.mustRun("group resume " + name);
        requireNoLetter();
        observer.awaitDeliveries(running);
    }

    void resend(Set<Integer> running) {
        Path script = newScript("fail");
        int first = traffic.end().number();
        int bad = traffic.sendScripted(traffic.queues().get(0), script);
        int readers = history.program().way().keepsOwnOffsets() ? running.size() : 1;
        observer.await(
                "the dead letters of " + bad,
                () -> running.stream().allMatch(member -> history.model().failures(member, bad) > 0)
                        && Collections.frequency(letters(first, bad), bad) >= readers);
        Lab.remove(script);
        cluster.mustRun("dlq resend " + name + " --yes");
        observer.awaitDeliveries(running);
        observer.pause();
        for (int member : running) {
            int copies = history.model().successes(member, bad);
            if (copies > 1 && observer.trustsCommits()) {
                throw new Observer.Failure(
                        Rule.REPEATED, "member " + member + " got " + copies + " copies of the resent " + bad);
            }
        }
    }

    /** No other member may run. */
    void crash() {
        // The long polls of the stopped members end meanwhile.
        IntStream.range(0, 5).forEach(round -> observer.pause());
        Path script = newScript("crash");
        int first = traffic.end().number();
        int bad = traffic.sendScripted(traffic.queues().get(0), script);
        history.add("message " + bad + " crashes its consumer", model -> model.givenUp(bad));
        traffic.sendToAll(10);
        for (int crashes = 0; !runsToTheEnd(first, bad); crashes++) {
            if (crashes == MAX_CRASHES) {
                throw new Observer.Failure(Rule.STUCK, "message " + bad + " does not become a dead letter");
            }
        }
        Lab.remove(script);
        cluster.mustRun("dlq drop " + name + " --topic " + name + " --yes");
    }

    /** Returns false if the new process crashes. */
    private boolean runsToTheEnd(int first, int bad) {
        Program program = history.program();
        ApplicationHost host = hosts.start(program.library());
        try {
            // It may crash before it responds.
            var unused = BatchRun.inBackground(
                    () -> host.run("start", name, CRASHING_MEMBER, program.way(), program.from(), 0));
            observer.await(
                    "a crash, or the end of the backlog",
                    () -> !host.process().isAlive()
                            || (letters(first, bad).contains(bad)
                                    && history.model().awaited(CRASHING_MEMBER).isEmpty()));
            return host.process().isAlive();
        } finally {
            host.process().kill();
        }
    }

    void requireNoLetter() {
        List<Integer> unused = letters(0, -1);
    }

    /** The numbers of the pending dead letters, which must be in a range. A send that was repeated has several numbers. */
    private List<Integer> letters(int firstBad, int lastBad) {
        List<Integer> all = BODY.matcher(cluster.mustRun("dlq export " + name))
                .results()
                .map(body -> Integer.valueOf(body.group(1)))
                .toList();
        List<Integer> good = all.stream()
                .filter(number -> number < firstBad || number > lastBad)
                .toList();
        if (!good.isEmpty()) {
            throw new Observer.Failure(Rule.GOOD_DEAD_LETTER, "the dead letters have " + good);
        }
        return all;
    }

    private Path newScript(String action) {
        Path script = hosts.newDirectory().resolve(name);
        write(script, action);
        return script;
    }

    private static void write(Path script, String action) {
        try {
            Files.writeString(script, action);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
