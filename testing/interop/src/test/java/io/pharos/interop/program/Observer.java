package io.pharos.interop.program;

import io.pharos.interop.program.Message.Queue;
import io.pharos.interop.program.Violation.Rule;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for what a program is promised, and throws {@link Failure} if it does not come. */
final class Observer {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The clients' own timers decide after some steps: a lock or a lease runs out, or gRPC refreshes a route. */
    private static final Duration TIMEOUT_AFTER_DELAY = Duration.ofMinutes(2);

    /** A commit that takes longer only leaves repeats allowed. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(12);

    /** Several times the interval at which the applications store their offsets. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(300);
    private static final Duration LAG_POLL = Duration.ofMillis(1_500);

    private final String name;
    private final Way way;
    private final Cluster cluster;
    private final Hosts hosts;
    private final History history;
    private long delayedUntilNanos = System.nanoTime();
    private boolean trustsCommits = true;

    /** Ends a program with a violation. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final Rule rule;

        Failure(Rule rule, String detail) {
            super(detail);
            this.rule = rule;
        }

        Violation violation() {
            return new Violation(rule, getMessage());
        }
    }

    Observer(String name, Way way, Cluster cluster, Hosts hosts, History history) {
        this.name = name;
        this.way = way;
        this.cluster = cluster;
        this.hosts = hosts;
        this.history = history;
    }

    void expectDelay() {
        delayedUntilNanos = System.nanoTime() + TIMEOUT_AFTER_DELAY.toNanos();
    }

    /** From now on, a commit does not rule out a repeat. */
    void distrustCommits() {
        trustsCommits = false;
    }

    /** Whether no step so far explains a repeat of a finished message. */
    boolean trustsCommits() {
        return trustsCommits;
    }

    /** Waits for something that takes retries or a lease's end. */
    void await(String what, BooleanSupplier condition) {
        if (!within(TIMEOUT_AFTER_DELAY, LAG_POLL, condition)) {
            throw new Failure(Rule.STUCK, "waited in vain for " + what);
        }
    }

    void pause() {
        LockSupport.parkNanos(PAUSE.toNanos());
    }

    private static boolean within(Duration timeout, Duration interval, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(interval.toNanos());
        }
        return true;
    }

    void awaitDeliveries(Set<Integer> members) {
        for (int member : members) {
            Duration timeout = Duration.ofNanos(Math.max(TIMEOUT.toNanos(), delayedUntilNanos - System.nanoTime()));
            if (!within(timeout, POLL, () -> isServed(member))) {
                throw missing(member);
            }
        }
    }

    private boolean isServed(int member) {
        Model model = history.model();
        return model.awaited(member).isEmpty() || !model.violations().isEmpty();
    }

    private Failure missing(int member) {
        Model model = history.model();
        List<Message> missing = model.awaited(member);
        String detail = "member " + member + " lacks " + missing;
        boolean hasNoLag = !way.keepsOwnOffsets() && lags().values().stream().allMatch(lag -> lag == 0);
        if (hasNoLag || missing.stream().allMatch(message -> model.hasPassed(member, message))) {
            return new Failure(Rule.SKIPPED, detail);
        }
        return new Failure(
                Rule.STUCK, cluster.isApache() ? detail : detail + "; doctor: " + findings(cluster.doctor()));
    }

    /** Tells the model once the offsets of the delivered messages are stored. */
    void noteCommits(Set<Integer> members) {
        if (way.keepsOwnOffsets()) {
            pause();
        }
        if (trustsCommits
                && history.model().blocker().isEmpty()
                && (way.keepsOwnOffsets() || within(COMMIT_TIMEOUT, LAG_POLL, this::hasCommitted))) {
            if (way.pops()) {
                // An acknowledgement that came late may have crossed a redelivery.
                pause();
            }
            members.forEach(member -> history.add("committed", model -> model.committed(member)));
        }
    }

    private boolean hasCommitted() {
        Map<Queue, Long> lags = lags();
        return !lags.isEmpty()
                && history.model().queuesRead().stream()
                        .allMatch(queue -> queue.equals(Queue.UNKNOWN)
                                ? lags.values().stream().allMatch(lag -> lag == 0)
                                : lags.getOrDefault(queue, -1L) == 0);
    }

    /** Waits until the group's offset has reached a blocking message, or else the end of its queues. */
    void awaitCommitsBefore(Optional<Message> blocker) {
        if (blocker.isPresent()) {
            pause();
            if (way == Way.ORDERLY) {
                // A new client sends its first periodic commit only after 10 s, whatever its interval.
                long unfinished = history.model().later(blocker.get()).size() + 1L;
                within(
                        COMMIT_TIMEOUT,
                        LAG_POLL,
                        () -> lags().getOrDefault(blocker.get().queue(), 0L) <= unfinished);
            }
        } else {
            within(TIMEOUT, LAG_POLL, () -> lags().values().stream().allMatch(lag -> lag == 0));
        }
    }

    private Map<Queue, Long> lags() {
        Map<Queue, Long> lags = new HashMap<>();
        try {
            for (String queue : hosts.operator().run("offsets", name).split(" ", -1)) {
                String[] parts = queue.split("/", -1);
                if (parts.length == 3) {
                    lags.put(new Queue(parts[0], Integer.parseInt(parts[1])), Long.parseLong(parts[2]));
                }
            }
        } catch (CompletionException unavailable) {
            history.add("no lag: " + unavailable, model -> {});
        }
        return lags;
    }

    /** {@code doctor} must name the group, the queue and the message. */
    void awaitDiagnosis(Message blocker) {
        String place = "queue[" + blocker.queue().id() + "] of topic[" + name + "]";
        BooleanSupplier isNamed = () -> findings(cluster.doctor()).stream()
                .anyMatch(line -> line.contains(place) && line.contains("offset[" + blocker.offset() + "]"));
        LockSupport.parkNanos(Cluster.STUCK_AFTER.toNanos());
        if (!within(TIMEOUT_AFTER_DELAY, PAUSE, isNamed)) {
            throw new Failure(Rule.WRONG_DIAGNOSIS, "doctor does not name " + blocker);
        }
    }

    /** A finding lasts until the broker's next scan, so one that has ended by then does not count. */
    void requireNoFinding(String doctor) {
        if (!findings(doctor).isEmpty()
                && !within(TIMEOUT, PAUSE, () -> findings(cluster.doctor()).isEmpty())) {
            throw new Failure(Rule.WRONG_DIAGNOSIS, "doctor blames a healthy group: " + findings(doctor));
        }
    }

    private List<String> findings(String doctor) {
        return doctor.lines()
                .filter(line -> line.contains("of topic[" + name + "]"))
                .toList();
    }
}
