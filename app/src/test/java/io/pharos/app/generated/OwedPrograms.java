package io.pharos.app.generated;

import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.ClientSteps.UseClient;
import io.pharos.app.generated.step.Crossing;
import io.pharos.app.generated.step.GroupSteps.CopyOffsets;
import io.pharos.app.generated.step.GroupSteps.CreateGroup;
import io.pharos.app.generated.step.GroupSteps.Resend;
import io.pharos.app.generated.step.GroupSteps.Reset;
import io.pharos.app.generated.step.KeySteps;
import io.pharos.app.generated.step.MachineSteps.Advance;
import io.pharos.app.generated.step.MachineSteps.MoveMaster;
import io.pharos.app.generated.step.MachineSteps.Restart;
import io.pharos.app.generated.step.PopSteps.Acknowledge;
import io.pharos.app.generated.step.PopSteps.Pop;
import io.pharos.app.generated.step.PopSteps.PopWithAcks;
import io.pharos.app.generated.step.ProducerSteps.SendBatch;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.PullSteps.Fail;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.PullRetries;
import io.pharos.app.generated.step.PullSteps.StopConsumer;
import io.pharos.app.generated.step.RepairSteps.DropLetter;
import io.pharos.app.generated.step.RepairSteps.Forget;
import io.pharos.app.generated.step.RepairSteps.Purge;
import io.pharos.app.generated.step.RepairSteps.ReadAroundPause;
import io.pharos.app.generated.step.RepairSteps.ResendByKey;
import io.pharos.app.generated.step.RepairSteps.ResetQueue;
import io.pharos.app.generated.step.RepairSteps.Skip;
import io.pharos.app.generated.step.RetentionSteps;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ResizeTopic;
import io.pharos.app.generated.step.ViewSteps.DescribeGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The {@link Regressions} about what a group is owed: its retries, its lag, and the repairs of operators. */
final class OwedPrograms {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final QueueRef QUEUE = new QueueRef(TOPIC, "a", 1);
    private static final Step CREATE_TOPIC = new CreateTopic(TOPIC, new Topic.Settings(2, false, 0));
    private static final Step CREATE_GROUP = new CreateGroup(GROUP, new Group.Application(false, false), 1);
    private static final Step SEND = new SendSingly(QUEUE, 3);
    private static final Step PULL = new Pull(GROUP, 1, QUEUE, 32, true);
    private static final Step POP = new Pop(GROUP, QUEUE, false, 32, true);
    private static final Step SEND_BACK = new Fail(GROUP, 0, false);
    private static final Step GIVE_UP = new Fail(GROUP, 0, true);
    private static final Step RESEND = new Resend(GROUP);
    private static final Step SKIP = new Skip(GROUP, QUEUE);
    private static final Step DESCRIBE = new DescribeGroup(GROUP);

    private OwedPrograms() {}

    static Map<String, Program> all() {
        Map<String, Program> all = new HashMap<>(retries());
        all.putAll(lagAndRepairs());
        all.putAll(runs());
        all.put(
                "a key continues at once when retention has deleted its message",
                single(
                        new RetentionSteps.SetRetention(TOPIC, 1),
                        new KeySteps.SetKeyLimit(GROUP, 1, 0),
                        SEND,
                        new Pop(GROUP, QUEUE, true, 32, false),
                        new RetentionSteps.PassLongTime(65, false),
                        SEND,
                        POP));
        all.put(
                "a lane keeps the order of a base group that is deleted before the promotion",
                single(new Crossing(
                        Crossing.Kind.ORDERED,
                        Crossing.Way.PULL,
                        Set.of(Crossing.Waiting.TIMED),
                        List.of(
                                Crossing.Operation.ADD_LANE,
                                Crossing.Operation.DELETE_BASE,
                                Crossing.Operation.PROMOTE_LANE),
                        "a")));
        return all;
    }

    /** Each has two runs of three messages. */
    private static Map<String, Program> runs() {
        Step allowRuns = new KeySteps.SetKeyLimit(GROUP, 1, 3);
        Step send = new SendSingly(QUEUE, 8);
        Step hold = new Pop(GROUP, QUEUE, true, 100, false);
        Step acknowledgeLast = new Acknowledge(GROUP, 0);
        return Map.of(
                "a run that has failed returns in order, and only its first message has used an attempt",
                single(new UseClient(Clients.Kind.GRPC), allowRuns, send, hold, acknowledgeLast, new Advance(5), POP),
                "a new master keeps the order of a run",
                single(allowRuns, send, hold, new Restart("a", true), acknowledgeLast, new Advance(5), POP),
                "a pop gets the messages that its own acknowledgements have freed",
                single(allowRuns, send, hold, new PopWithAcks(GROUP, QUEUE, 6, 100)));
    }

    private static Map<String, Program> retries() {
        return Map.of(
                "a resent dead letter reaches a group that has begun to pop",
                single(SEND, PULL, GIVE_UP, RESEND, POP, POP),
                "a retry reaches a group that has begun to pop",
                single(SEND, PULL, SEND_BACK, POP, new Advance(5), POP),
                "a resent dead letter reaches a group that has popped, pulled and stopped",
                single(
                        SEND,
                        POP,
                        SEND,
                        new Pull(GROUP, 1, QUEUE, 32, false),
                        GIVE_UP,
                        new StopConsumer(GROUP, 1),
                        RESEND,
                        new PullRetries(GROUP)),
                "a retry that a pop has claimed returns to a group that pulls again",
                single(
                        new CreateTopic("payments", new Topic.Settings(2, false, 0)),
                        SEND,
                        PULL,
                        GIVE_UP,
                        RESEND,
                        new Pop(GROUP, new QueueRef("payments", "a", 0), true, 32, true),
                        new PullRetries(GROUP)),
                "a resent dead letter reaches a pop group that got copied offsets",
                single(
                        new CreateGroup("audit", new Group.Application(false, false), 1),
                        SEND,
                        new Pop(GROUP, QUEUE, false, 1, false),
                        SKIP,
                        new Pull("audit", 1, QUEUE, 32, true),
                        new CopyOffsets("audit", GROUP, TOPIC),
                        RESEND,
                        POP),
                "a waiting retry ends with its topic",
                single(SEND, PULL, SEND_BACK, new DeleteTopic(TOPIC), CREATE_TOPIC),
                "a due retry ends with its topic",
                single(SEND, PULL, SEND_BACK, new Advance(5), new DeleteTopic(TOPIC), CREATE_TOPIC));
    }

    private static Map<String, Program> lagAndRepairs() {
        Step holdThree = new Pop(GROUP, QUEUE, false, 3, false);
        return Map.of(
                "the lag counts a removed queue",
                single(POP, SEND, new ResizeTopic(TOPIC, 1), DESCRIBE),
                "a reset covers a removed queue",
                single(SEND, POP, new ResizeTopic(TOPIC, 1), new Reset(GROUP, TOPIC, Reset.Target.EARLIEST)),
                "a purge ends the receipts of its messages",
                single(SEND, holdThree, new Advance(5), SEND, new Purge(TOPIC, true), DESCRIBE, POP),
                "a pause uses no retry, and keeps a reset",
                single(
                        SEND,
                        holdThree,
                        new Advance(5),
                        new ReadAroundPause(GROUP, QUEUE),
                        PULL,
                        new Reset(GROUP, TOPIC, Reset.Target.EARLIEST),
                        new ReadAroundPause(GROUP, QUEUE)),
                "a letter that was resent by its key is not resent with the rest",
                single(SEND, PULL, GIVE_UP, GIVE_UP, new ResendByKey(GROUP, 0), RESEND, new PullRetries(GROUP)),
                "a skip keeps the other receipts",
                single(SEND, holdThree, new Acknowledge(GROUP, 0), SKIP, DESCRIBE, new Acknowledge(GROUP, 1), DESCRIBE),
                "a reset ends the receipts that keep a group from forgetting a topic",
                single(SEND, holdThree, new Reset(GROUP, TOPIC, Reset.Target.EARLIEST), new Forget(GROUP, TOPIC)),
                "a group that has forgotten a topic reads it as a new one",
                single(SEND, POP, new Forget(GROUP, TOPIC), PULL),
                "repairs in a batch topic survive a change of master",
                program(
                        Topology.ELECTED,
                        new CreateTopic(TOPIC, new Topic.Settings(2, true, 0)),
                        new SendBatch(QUEUE, 6),
                        new Pull(GROUP, 1, QUEUE, 1, true),
                        SKIP,
                        SKIP,
                        new DropLetter(GROUP, 1),
                        new ResetQueue(GROUP, QUEUE, 70),
                        new MoveMaster(),
                        PULL,
                        RESEND,
                        new Purge(TOPIC, false),
                        new Forget(GROUP, TOPIC),
                        new MoveMaster()));
    }

    private static Program single(Step... steps) {
        return program(Topology.SINGLE, CREATE_TOPIC, steps);
    }

    private static Program program(Topology topology, Step createTopic, Step... steps) {
        return new Program(
                topology,
                Program.SMALL_FILES,
                Stream.concat(Stream.of(createTopic, CREATE_GROUP), Stream.of(steps))
                        .toList());
    }
}
