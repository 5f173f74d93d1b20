package io.pharos.interop.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.regex.Pattern;

/** The lane of one program, and its member. To the model, a group and its lane are one reader. */
final class Canary {
    /** The agents know this number. */
    static final int MEMBER = 3;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofSeconds(2);

    private final String name;
    private final String lane;
    private final Program program;
    private final Cluster cluster;
    private final Hosts hosts;
    private final History history;
    private boolean exists;
    private boolean isRunning;
    private boolean isClosed = true;

    Canary(String name, Cluster cluster, Hosts hosts, History history) {
        this.name = name;
        lane = name + "-lane";
        program = history.program();
        this.cluster = cluster;
        this.hosts = hosts;
        this.history = history;
    }

    void run(Step.Lane step, Traffic traffic) {
        switch (step) {
            case START_CANARY -> start();
            case GROW_CANARY -> grow(traffic);
            case STOP_CANARY -> stop();
            case CLOSE_LANE -> close();
        }
    }

    private void start() {
        exists = true;
        isClosed = false;
        declare();
        history.add("the canary starts", Model::laneOpened);
        if (!isRunning) {
            eventually(() ->
                    hosts.of(program.library(), MEMBER).run("start", name, MEMBER, program.way(), program.from(), 0));
        }
        isRunning = true;
        eventually(() -> assertThat(describe()).containsPattern("% +open"));
    }

    /** Creates the lane on the broker groups that lack it. */
    void declare() {
        if (exists) {
            eventually(() -> {
                hosts.operator().run("createLane", name, program.way());
                cluster.mustRun("group update " + lane + " --attribute lane.of=" + name
                        + " --attribute lane.percent=50 --attribute lane.idle.seconds=8 --attribute lane.closed="
                        + isClosed + (program.way().isOrdered() ? " --ordered" : ""));
            });
        }
    }

    private void grow(Traffic traffic) {
        if (isRunning && !isClosed) {
            eventually(() -> cluster.mustRun("group update " + lane + " --attribute lane.percent=100"));
            int before = history.model().canaryDeliveries();
            eventually(() -> {
                traffic.sendToAll(1);
                assertThat(history.model().canaryDeliveries())
                        .as("the canary's messages")
                        .isGreaterThan(before);
            });
        }
    }

    private void stop() {
        if (isRunning) {
            isRunning = false;
            history.add("the canary stops", Model::disturbed);
            hosts.of(program.library(), MEMBER).run("stop", name, MEMBER);
        }
    }

    /** After this, an operator's reset of the group concerns all messages. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            eventually(() -> cluster.mustRun("group close " + lane));
        }
    }

    /** A running canary would create its group on a new store, as an ordinary one. */
    void prepareFor(Step.Fault fault) {
        if (fault == Step.Fault.REPLACE_BROKER || fault == Step.Fault.ADD_GROUP) {
            close();
            stop();
        }
    }

    void killed() {
        isRunning = false;
    }

    boolean exists() {
        return exists;
    }

    /** Whether the lane has committed all that it has got. */
    boolean hasCommitted() {
        return !exists
                || Pattern.compile("% +(open|idle|closed) +0 ")
                        .matcher(describe())
                        .find();
    }

    private String describe() {
        return cluster.pharos("group describe " + lane).output();
    }

    private static void eventually(Runnable attempt) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(attempt::run);
    }
}
