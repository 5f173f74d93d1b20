package io.pharos.app.generated;

import static io.pharos.app.generated.cluster.Topology.ELECTED;
import static io.pharos.app.generated.cluster.Topology.SINGLE;
import static io.pharos.app.generated.cluster.Topology.TWO_REGIONS;
import static java.util.Map.entry;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.GroupSteps.CreateGroup;
import io.pharos.app.generated.step.GroupSteps.Resend;
import io.pharos.app.generated.step.GroupSteps.Reset;
import io.pharos.app.generated.step.GroupSteps.SetOffset;
import io.pharos.app.generated.step.MachineSteps.Advance;
import io.pharos.app.generated.step.MachineSteps.LoseMessages;
import io.pharos.app.generated.step.MachineSteps.MoveMaster;
import io.pharos.app.generated.step.MachineSteps.Restart;
import io.pharos.app.generated.step.MessageSteps.Trace;
import io.pharos.app.generated.step.OverlapSteps.PopBesidePull;
import io.pharos.app.generated.step.OverlapSteps.PullBesidePop;
import io.pharos.app.generated.step.PopSteps.Acknowledge;
import io.pharos.app.generated.step.PopSteps.Pop;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.PullSteps.CommitLate;
import io.pharos.app.generated.step.PullSteps.Fail;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.StopConsumer;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ResizeTopic;
import io.pharos.app.generated.step.ViewSteps.Peek;
import java.util.Map;
import java.util.stream.Stream;

/** The {@link Regressions} in which a consumer's position meets a break, a reset or another way of consuming. */
final class PositionPrograms {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final QueueRef QUEUE = new QueueRef(TOPIC, "a", 1);
    private static final Step CREATE = new CreateTopic(TOPIC, new Topic.Settings(2, false, 0));
    private static final QueueRef ADDED = new QueueRef(TOPIC, "a", 2);
    private static final Step GROW = new ResizeTopic(TOPIC, 3);
    private static final Step DELETE = new DeleteTopic(TOPIC);
    private static final Step PUSH = new CreateGroup(GROUP, new Group.Application(false, false), 1);
    private static final Step POLLING = new CreateGroup(GROUP, new Group.Application(true, false), 1);
    private static final Step FROM_LATEST = new CreateGroup(GROUP, new Group.Application(false, true), 1);
    private static final Step SEND = new SendSingly(QUEUE, 3);
    private static final Step PULL = new Pull(GROUP, 1, QUEUE, 32, true);
    private static final Step FETCH = new Pull(GROUP, 1, QUEUE, 32, false);
    private static final Step POP = new Pop(GROUP, QUEUE, false, 32, true);
    private static final Step LOSE = new LoseMessages(GROUP, QUEUE, 2);
    private static final Step CRASH = new Restart("a", true);
    private static final Step GIVE_UP = new Fail(GROUP, 0, true);

    static final Map<String, Program> ALL = Map.ofEntries(
            entry("a group of push consumers changes to pop and back", changeOfWay(PUSH)),
            entry("a group of polling consumers changes to pop and back", changeOfWay(POLLING)),
            entry(
                    "a polling consumer reads a recreated topic whole",
                    program(SINGLE, POLLING, SEND, PULL, DELETE, CREATE, SEND, PULL)),
            entry(
                    "a push consumer reads a recreated topic whole under a new master",
                    program(ELECTED, PUSH, SEND, PULL, DELETE, CREATE, SEND, new MoveMaster(), PULL)),
            entry(
                    "a new consumer's start in a recreated topic is stored",
                    program(
                            SINGLE,
                            FROM_LATEST,
                            PULL,
                            SEND,
                            PULL,
                            new StopConsumer(GROUP, 1),
                            DELETE,
                            CREATE,
                            SEND,
                            PULL)),
            entry(
                    "a late commit of lost messages skips nothing",
                    program(SINGLE, POLLING, LOSE, SEND, new CommitLate(GROUP, 1, QUEUE), PULL)),
            entry(
                    "a consumer that returns after three breaks skips nothing",
                    program(SINGLE, PUSH, LOSE, SEND, CRASH, SEND, CRASH, new Restart("a", false), PULL)),
            entry(
                    "a consumer that was checked after a break repeats nothing after the next",
                    program(SINGLE, PUSH, LOSE, SEND, FETCH, CRASH, SEND, FETCH)),
            entry(
                    "another member's progress does not validate the offset of a consumer of lost messages",
                    program(TWO_REGIONS, PUSH, LOSE, SEND, new Pull(GROUP, 2, QUEUE, 1, true), PULL)),
            entry(
                    "the receipts that a reset has ended keep no message from expiring",
                    program(
                            SINGLE,
                            PUSH,
                            DELETE,
                            new CreateTopic(TOPIC, new Topic.Settings(2, false, 0, false, 1)),
                            SEND,
                            new Advance(35),
                            new Pop(GROUP, QUEUE, false, 3, false),
                            new Advance(35),
                            new Reset(GROUP, TOPIC, Reset.Target.LATEST),
                            new Advance(15))),
            entry(
                    "pops follow a reset that a pull has seen first",
                    program(SINGLE, PUSH, SEND, POP, new Reset(GROUP, TOPIC, Reset.Target.EARLIEST), FETCH, POP)),
            entry(
                    "a resend after a promotion sends only new dead letters",
                    program(
                            TWO_REGIONS,
                            PUSH,
                            SEND,
                            PULL,
                            GIVE_UP,
                            new Resend(GROUP),
                            GIVE_UP,
                            LOSE,
                            new Resend(GROUP))),
            entry(
                    "a queue that a recreated topic gets later is read whole",
                    program(
                            SINGLE,
                            FROM_LATEST,
                            GROW,
                            FETCH,
                            DELETE,
                            CREATE,
                            POP,
                            GROW,
                            new SendSingly(ADDED, 1),
                            new Pull(GROUP, 2, ADDED, 32, true))),
            entry(
                    "a message that a reset has skipped is not traced as consumed after a pop",
                    program(
                            SINGLE,
                            PUSH,
                            POP,
                            PULL,
                            SEND,
                            new Reset(GROUP, TOPIC, Reset.Target.LATEST),
                            PULL,
                            new Trace(TOPIC, 1))),
            entry(
                    "a peek follows a committed offset",
                    program(SINGLE, PUSH, POP, SEND, new SetOffset(GROUP, QUEUE, 100), new Peek(GROUP, QUEUE))));

    private PositionPrograms() {}

    private static Program program(Topology topology, Step... steps) {
        return new Program(
                topology,
                Program.SMALL_FILES,
                Stream.concat(Stream.of(CREATE), Stream.of(steps)).toList());
    }

    /** The rollback finds an acknowledged message between two that are not. */
    private static Program changeOfWay(Step group) {
        return program(
                SINGLE,
                group,
                SEND,
                SEND,
                new Pull(GROUP, 1, QUEUE, 1, true),
                new PopBesidePull(GROUP, QUEUE),
                new CommitLate(GROUP, 1, QUEUE),
                new Pop(GROUP, QUEUE, false, 2, false),
                new Acknowledge(GROUP, 0),
                new PullBesidePop(GROUP, QUEUE),
                new Pull(GROUP, 1, QUEUE, 1, true),
                PULL);
    }
}
