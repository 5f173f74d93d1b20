package io.pharos.interop.program;

import static io.pharos.interop.program.Library.GRPC_JAVA;
import static io.pharos.interop.program.Library.JAVA_4_9_7;
import static io.pharos.interop.program.Library.JAVA_5_5_0;
import static io.pharos.interop.program.Library.JAVA_5_5_1;
import static io.pharos.interop.program.Program.From.FIRST;
import static io.pharos.interop.program.Program.From.LAST;
import static io.pharos.interop.program.Step.Fault.ELECT;
import static io.pharos.interop.program.Step.Fault.KILL_BROKER;
import static io.pharos.interop.program.Step.Fault.RESTART_BROKER;
import static io.pharos.interop.program.Step.Outcome.BAD;
import static io.pharos.interop.program.Step.Outcome.FAILS_ONCE;
import static io.pharos.interop.program.Step.Outcome.GOOD;
import static io.pharos.interop.program.Step.Simple.ASK_DOCTOR;
import static io.pharos.interop.program.Step.Simple.EXPIRE;
import static io.pharos.interop.program.Step.Simple.PURGE;
import static io.pharos.interop.program.Step.Simple.RECREATE;
import static io.pharos.interop.program.Step.Simple.SETTLE;
import static io.pharos.interop.program.Step.Simple.SKIP;
import static io.pharos.interop.program.Step.Target.EARLIEST;
import static io.pharos.interop.program.Step.Target.LATEST;
import static io.pharos.interop.program.Step.Tool.MQADMIN;
import static io.pharos.interop.program.Step.Tool.PHAROS;
import static io.pharos.interop.program.Way.BROADCAST;
import static io.pharos.interop.program.Way.GRPC_PUSH;
import static io.pharos.interop.program.Way.GRPC_SIMPLE;
import static io.pharos.interop.program.Way.LITE_PULL;
import static io.pharos.interop.program.Way.ORDERLY;
import static io.pharos.interop.program.Way.PULL;
import static io.pharos.interop.program.Way.PULL_RANGES;

import io.pharos.interop.program.Step.Fault;
import io.pharos.interop.program.Step.Reset;
import io.pharos.interop.program.Step.Send;
import io.pharos.interop.program.Step.SendToOneQueue;
import io.pharos.interop.program.Step.Start;
import io.pharos.interop.program.Step.StartPopping;
import io.pharos.interop.program.Step.Stop;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The programs of an ordinary run: the faults that searches have found, and each way to consume through each recovery. */
final class FixedPrograms {
    private FixedPrograms() {}

    /** A crash that loses nothing. */
    static Batch afterAKill() {
        List<Program> programs = new ArrayList<>(List.of(
                Program.of(JAVA_5_5_0, PULL_RANGES, LAST, new Send(2), KILL_BROKER, new Send(3), new Start(0)),
                Program.of(
                        JAVA_4_9_7,
                        PULL,
                        FIRST,
                        new Send(2),
                        new Start(0),
                        SETTLE,
                        new Stop(0),
                        KILL_BROKER,
                        new Send(2),
                        new Start(0),
                        SETTLE,
                        new Stop(0)),
                Program.of(JAVA_5_5_1, PULL_RANGES, LAST, KILL_BROKER, RECREATE, new Send(3), new Start(0)),
                Program.of(
                        JAVA_4_9_7,
                        BROADCAST,
                        FIRST,
                        KILL_BROKER,
                        new Send(2),
                        new Start(0),
                        SETTLE,
                        new Reset(MQADMIN, EARLIEST)),
                Program.of(
                        JAVA_4_9_7,
                        BROADCAST,
                        FIRST,
                        new Send(2),
                        new Start(0),
                        SETTLE,
                        new Stop(0),
                        new Reset(PHAROS, EARLIEST),
                        KILL_BROKER),
                Program.of(
                        JAVA_5_5_0,
                        PULL_RANGES,
                        FIRST,
                        new Send(2),
                        new Start(0),
                        SETTLE,
                        new Reset(MQADMIN, EARLIEST),
                        KILL_BROKER),
                Program.of(
                        JAVA_5_5_0,
                        ORDERLY,
                        FIRST,
                        KILL_BROKER,
                        new Start(0),
                        new SendToOneQueue(BAD),
                        SETTLE,
                        PURGE,
                        new SendToOneQueue(GOOD),
                        SKIP),
                Program.of(
                        JAVA_4_9_7, ORDERLY, FIRST, KILL_BROKER, new Start(0), new SendToOneQueue(BAD), SETTLE, PURGE),
                Program.of(
                        JAVA_5_5_1,
                        ORDERLY,
                        FIRST,
                        KILL_BROKER,
                        new Start(0),
                        new SendToOneQueue(BAD),
                        SETTLE,
                        new Reset(MQADMIN, LATEST)),
                Program.of(
                        JAVA_5_5_0,
                        ORDERLY,
                        FIRST,
                        KILL_BROKER,
                        new Start(0),
                        new SendToOneQueue(BAD),
                        ASK_DOCTOR,
                        SKIP),
                Program.of(
                        JAVA_5_5_0,
                        ORDERLY,
                        FIRST,
                        new Start(0),
                        new StartPopping(2),
                        new Send(5),
                        SETTLE,
                        new Stop(0),
                        new Send(2),
                        KILL_BROKER),
                Program.of(GRPC_JAVA, GRPC_SIMPLE, LAST, KILL_BROKER, new Start(0), new SendToOneQueue(GOOD), SETTLE)));
        return new Batch(Topology.TWO_GROUPS, programs);
    }

    static Batch behindABalancer() {
        List<Program> programs = new ArrayList<>(List.of(
                Program.of(
                        JAVA_5_5_0,
                        LITE_PULL,
                        LAST,
                        new Send(2),
                        new Send(2),
                        EXPIRE,
                        new Start(0),
                        new SendToOneQueue(GOOD),
                        SETTLE,
                        RESTART_BROKER,
                        new Stop(0),
                        new Start(0)),
                Program.of(
                        GRPC_JAVA,
                        GRPC_SIMPLE,
                        LAST,
                        new Send(2),
                        new Send(2),
                        EXPIRE,
                        new Start(0),
                        new Send(3),
                        SETTLE,
                        RESTART_BROKER),
                Program.of(
                        GRPC_JAVA,
                        GRPC_PUSH,
                        LAST,
                        new Send(2),
                        new Send(2),
                        EXPIRE,
                        new Start(0),
                        new Send(3),
                        SETTLE,
                        RESTART_BROKER)));
        for (Way way : List.of(LITE_PULL, Way.LITE_ASSIGNED)) {
            programs.add(Program.of(
                    JAVA_5_5_0,
                    way,
                    LAST,
                    new Send(2),
                    new Send(2),
                    EXPIRE,
                    new Start(0),
                    new Stop(0),
                    new Send(1),
                    RESTART_BROKER));
        }
        programs.add(Program.of(
                JAVA_5_5_0,
                Way.POP_BROADCAST,
                LAST,
                new Step.ShareQueues(1),
                new Start(0),
                new Step.StartInOutage(2),
                RESTART_BROKER,
                new Send(1)));
        programs.addAll(everyWayThrough(RESTART_BROKER, JAVA_4_9_7));
        return new Batch(Topology.TWO_GROUPS_BEHIND_BALANCER, programs);
    }

    /** Running consumers that start at the end get the first messages of a new broker group, and of a new store. */
    static Batch withNewStores() {
        return new Batch(
                Topology.ONE_GROUP,
                Stream.of(JAVA_4_9_7, JAVA_5_5_0, GRPC_JAVA, Library.GRPC_NODE)
                        .map(library -> Program.of(
                                library,
                                library == JAVA_4_9_7 || library == JAVA_5_5_0 ? BROADCAST : Way.GRPC_BROADCAST,
                                LAST,
                                new Start(0),
                                new Start(2),
                                new Send(2),
                                SETTLE,
                                Fault.REPLACE_BROKER,
                                new Send(2),
                                SETTLE,
                                Fault.ADD_GROUP,
                                new Send(2),
                                SETTLE,
                                Fault.REPLACE_BROKER,
                                new Send(3)))
                        .toList());
    }

    /** The first canary leaks a telemetry stream, which joins the lane again after the kill. */
    static Batch withAStoppedNodeCanary() {
        List<Step> canary = List.of(
                Step.Lane.START_CANARY, new SendToOneQueue(FAILS_ONCE), Step.Lane.STOP_CANARY, new Send(4), SETTLE);
        List<Step> steps =
                new ArrayList<>(List.of(Step.Lane.START_CANARY, new Send(2), RESTART_BROKER, SETTLE, Fault.DRAIN));
        steps.addAll(canary);
        steps.add(KILL_BROKER);
        steps.addAll(canary);
        return new Batch(
                Topology.TWO_GROUPS,
                List.of(Program.of(Library.GRPC_NODE, Way.GRPC_FIFO, LAST, steps.toArray(Step[]::new))));
    }

    /** Each notice of a reset would suspend the new member for 30 s. */
    static Batch withAStartAfterResets() {
        Step reset = new Step.Reset(Step.Tool.MQADMIN, Step.Target.LATEST);
        return new Batch(
                Topology.TWO_GROUPS,
                List.of(Program.of(
                        JAVA_5_5_0,
                        Way.ORDERLY,
                        LAST,
                        new Start(1),
                        new Send(2),
                        SETTLE,
                        Fault.KILL_CONSUMERS,
                        reset,
                        reset,
                        reset)));
    }

    /** Each incident with each way to consume, and a broadcast whose members would share their queues. */
    static Batch withIncidents() {
        List<Program> programs = new ArrayList<>(List.of(Program.of(
                JAVA_5_5_0,
                Way.POP_BROADCAST,
                LAST,
                new Step.ShareQueues(1),
                new Start(0),
                new Start(1),
                new Start(2),
                Step.Simple.WAIT,
                new Send(2),
                SETTLE,
                new Send(2))));
        for (Way way : Way.values()) {
            Library library = way.isGrpc() ? Library.GRPC_JAVA_5_0_7 : JAVA_5_5_0;
            if (way.retries()) {
                programs.add(Program.of(
                        library, way, LAST, new Start(0), new Start(2), Step.Incident.OUTAGE, Step.Incident.RESEND));
            }
            if (way == GRPC_PUSH || way == GRPC_SIMPLE || way == Way.POP) {
                programs.add(Program.of(library, way, LAST, Step.Incident.CRASH));
            }
        }
        return new Batch(Topology.TWO_GROUPS, programs);
    }

    static Batch throughAnElection() {
        List<Program> programs = new ArrayList<>(everyWayThrough(ELECT, JAVA_5_5_0));
        // Its pulls still wait at the former master.
        programs.add(Program.of(
                JAVA_5_5_0, Way.PUSH, LAST, new Start(0), new Send(1), SETTLE, ELECT, RECREATE, new Send(1)));
        return new Batch(Topology.ELECTED, programs);
    }

    /** A broadcasting consumer of 4.9 forgets its offsets at each timeout, so {@code PositionsInteropTest} controls its timing. */
    private static List<Program> everyWayThrough(Fault fault, Library remoting) {
        return Stream.of(Way.values())
                .filter(way -> way.isGrpc() || (remoting.supports(way) && way.isPortable()))
                .map(way -> Program.of(
                        way.isGrpc() ? GRPC_JAVA : way == BROADCAST ? JAVA_5_5_0 : remoting,
                        way,
                        LAST,
                        new Start(0),
                        new Start(2),
                        new Send(2),
                        Step.Simple.PAUSE,
                        SETTLE,
                        fault,
                        new SendToOneQueue(way.retries() ? FAILS_ONCE : GOOD)))
                .toList();
    }

    /** Each way to consume in a lane that opens, grows, closes, opens again and loses its canary. */
    static Batch withLanes() {
        // An ordered canary must not wait for the messages before its base group's start.
        List<Program> programs = new ArrayList<>(List.of(Program.of(
                JAVA_5_5_0,
                LITE_PULL,
                LAST,
                new Send(2),
                new Send(2),
                EXPIRE,
                Step.Lane.START_CANARY,
                Step.Lane.GROW_CANARY,
                Fault.KILL_CONSUMERS)));
        for (Library library : List.of(JAVA_4_9_7, JAVA_5_5_0, GRPC_JAVA)) {
            for (Way way : Way.values()) {
                if (library.supports(way) && !way.keepsOwnOffsets() && !way.hasKeys()) {
                    programs.add(Program.of(
                            library,
                            way,
                            LAST,
                            new Start(0),
                            new Send(2),
                            Step.Lane.START_CANARY,
                            new Send(3),
                            Step.Lane.GROW_CANARY,
                            Step.Lane.CLOSE_LANE,
                            new Send(2),
                            SETTLE,
                            Step.Lane.START_CANARY,
                            new SendToOneQueue(way.retries() ? Step.Outcome.FAILS_ONCE : GOOD),
                            Fault.KILL_CONSUMERS,
                            new Send(3)));
                }
            }
        }
        return new Batch(Topology.TWO_GROUPS, programs);
    }

    /** A backlog is in the old queues when the keys' next messages reach a new broker group. */
    static Batch withMovedKeys() {
        List<Step> steps = List.of(
                new Start(0),
                new Send(1),
                SETTLE,
                new Stop(0),
                new Step.SendKeys(25),
                Fault.ADD_GROUP,
                new Step.SendKeys(1));
        return new Batch(
                Topology.ONE_GROUP,
                Stream.of(Way.GRPC_FIFO, Way.GRPC_KEYS)
                        .map(way -> new Program(GRPC_JAVA, way, LAST, steps))
                        .toList());
    }
}
