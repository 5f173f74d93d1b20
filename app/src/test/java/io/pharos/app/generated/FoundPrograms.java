package io.pharos.app.generated;

import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.ClientSteps.UseClient;
import io.pharos.app.generated.step.GroupSteps.CreateGroup;
import io.pharos.app.generated.step.GroupSteps.Reset;
import io.pharos.app.generated.step.GroupSteps.SetOffset;
import io.pharos.app.generated.step.GroupSteps.SetRetryPolicy;
import io.pharos.app.generated.step.KeySteps;
import io.pharos.app.generated.step.KeySteps.SetKeyLimit;
import io.pharos.app.generated.step.LaneSteps;
import io.pharos.app.generated.step.LiteSteps;
import io.pharos.app.generated.step.MachineSteps;
import io.pharos.app.generated.step.MachineSteps.Advance;
import io.pharos.app.generated.step.MachineSteps.LoseMessages;
import io.pharos.app.generated.step.MachineSteps.Restart;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.MachineSteps.StopBroker;
import io.pharos.app.generated.step.MessageSteps.Trace;
import io.pharos.app.generated.step.PopSteps.Pop;
import io.pharos.app.generated.step.ProducerSteps.Recall;
import io.pharos.app.generated.step.ProducerSteps.RepeatSend;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.ProducerSteps.SendTimed;
import io.pharos.app.generated.step.ProducerSteps.SendWithKey;
import io.pharos.app.generated.step.PullSteps;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.StopConsumer;
import io.pharos.app.generated.step.QuotaSteps.SetQuotas;
import io.pharos.app.generated.step.RepairSteps.DropLetter;
import io.pharos.app.generated.step.RepairSteps.Purge;
import io.pharos.app.generated.step.RepairSteps.ResendByKey;
import io.pharos.app.generated.step.RepairSteps.Skip;
import io.pharos.app.generated.step.RetentionSteps.PassLongTime;
import io.pharos.app.generated.step.RetentionSteps.SetRetention;
import io.pharos.app.generated.step.ReturnAfterAbsence;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ExtendTopic;
import io.pharos.app.generated.step.TopicSteps.ResizeTopic;
import io.pharos.app.generated.step.TopicSteps.SetDedupWindow;
import io.pharos.app.generated.step.ViewSteps.DescribeGroup;
import io.pharos.app.generated.step.ViewSteps.QueryOffset;
import io.pharos.app.generated.step.ViewSteps.RunDoctor;
import java.util.List;
import java.util.Map;

/** Programs that searches have found and shrunk, and whose faults, in the product or in the model, are fixed. */
final class FoundPrograms {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final QueueRef QUEUE = new QueueRef(TOPIC, "a", 1);
    private static final Step SEND = new SendSingly(QUEUE, 3);
    private static final Step PULL = new Pull(GROUP, 1, QUEUE, 32, true);
    private static final Step POP = new Pop(GROUP, QUEUE, false, 32, false);
    private static final Step POP_ONE = new Pop(GROUP, QUEUE, false, 1, true);

    static final Map<String, Program> ALL = Map.ofEntries(
            Map.entry(
                    "a backoff and its waiting retry outlast a change of the master",
                    Regressions.program(
                            Topology.ELECTED,
                            new SetRetryPolicy(GROUP, 2),
                            SEND,
                            PULL,
                            new PullSteps.Fail(GROUP, 0, false),
                            new MachineSteps.MoveMaster(),
                            new PullSteps.PullRetries(GROUP),
                            new Advance(1),
                            new PullSteps.PullRetries(GROUP),
                            new PullSteps.Fail(GROUP, 0, false),
                            new Advance(6),
                            new PullSteps.PullRetries(GROUP),
                            new Advance(1),
                            new PullSteps.PullRetries(GROUP))),
            single(
                    "a commit in another queue ends the runs of a topic",
                    new SetKeyLimit(GROUP, 1, 3),
                    new SendSingly(new QueueRef(TOPIC, "a", 0), 3),
                    new Pop(GROUP, QUEUE, true, 100, false),
                    SEND,
                    PULL,
                    new Pop(GROUP, QUEUE, false, 100, false)),
            single(
                    "a late recall over gRPC is no server error",
                    new UseClient(Clients.Kind.GRPC),
                    new SendTimed(QUEUE, 1),
                    new Advance(2),
                    new Recall(0)),
            single(
                    "a group that has popped before it pulled skips nothing after a power failure",
                    POP,
                    new LoseMessages(GROUP, QUEUE, 3),
                    SEND),
            single(
                    "a longer window does not bring back the receipt of an expired id",
                    new SetDedupWindow(TOPIC, 10),
                    new SendWithKey(QUEUE, "k"),
                    new Advance(5),
                    new SetDedupWindow(TOPIC, 3),
                    new SendWithKey(QUEUE, "k"),
                    new SetDedupWindow(TOPIC, 10),
                    new SendWithKey(QUEUE, "k")),
            single(
                    "a trace shows the state of a message that was purged and sent again",
                    SEND,
                    PULL,
                    new Purge(TOPIC, false),
                    new RepeatSend(0),
                    new Trace(TOPIC, 0)),
            single(
                    "a purge frees the idempotency keys of its messages",
                    new SetDedupWindow(TOPIC, 10),
                    new SendWithKey(QUEUE, "k"),
                    new Purge(TOPIC, false),
                    new SendWithKey(QUEUE, "k"),
                    new SendWithKey(QUEUE, "k")),
            single(
                    "a reset does not hide that a topic is new",
                    SEND,
                    PULL,
                    new Reset(GROUP, TOPIC, Reset.Target.EARLIEST),
                    new DeleteTopic(TOPIC),
                    new CreateTopic(TOPIC, new Topic.Settings(2, false, 0)),
                    SEND),
            single(
                    "messages that a reset skips become no dead letters",
                    new SetRetryPolicy(GROUP, 0),
                    SEND,
                    POP,
                    new Reset(GROUP, TOPIC, Reset.Target.LATEST),
                    SEND,
                    new Pull(GROUP, 1, QUEUE, 1, false),
                    POP_ONE),
            single(
                    "a commit moves a group back behind its last pop",
                    SEND,
                    POP_ONE,
                    PULL,
                    new SetOffset(GROUP, QUEUE, 0),
                    POP),
            single(
                    "a commit after the last pop ends its receipts for good",
                    SEND,
                    POP,
                    SEND,
                    PULL,
                    new SetOffset(GROUP, QUEUE, 0),
                    POP),
            single(
                    "receipts that a commit has ended keep no message from expiring",
                    new SetRetention(TOPIC, 1),
                    SEND,
                    new PassLongTime(35, false),
                    POP,
                    SEND,
                    PULL,
                    new PassLongTime(35, false)),
            Map.entry(
                    "expired messages that waited for their key are no lag",
                    new Program(
                            Topology.SINGLE,
                            Program.SMALL_FILES,
                            List.of(
                                    new CreateTopic(TOPIC, new Topic.Settings(4, true, 0, false, 1)),
                                    new CreateGroup(GROUP, new Group.Application(true, true), 0),
                                    new SetRetention(TOPIC, 2),
                                    new SendSingly(QUEUE, 1),
                                    new SendSingly(new QueueRef(TOPIC, "a", 0), 4),
                                    new Pop(GROUP, QUEUE, true, 32, false),
                                    new KeySteps.SetKeyLimit(GROUP, 1, 1),
                                    new SendSingly(QUEUE, 2),
                                    new PassLongTime(65, false),
                                    new Pop(GROUP, QUEUE, true, 32, true),
                                    new SendSingly(QUEUE, 4),
                                    new PassLongTime(65, false),
                                    new Pop(GROUP, QUEUE, false, 3, true),
                                    new DescribeGroup(GROUP)))),
            single(
                    "the id of a message that was skipped twice also names its resent letter",
                    SEND,
                    new Skip(GROUP, QUEUE),
                    new Skip(GROUP, QUEUE),
                    new ResendByKey(GROUP, 0),
                    new SetOffset(GROUP, QUEUE, 40),
                    new Skip(GROUP, QUEUE),
                    new DropLetter(GROUP, 0)),
            twoGroups(
                    "a quota from before the catalog reaches a stopped group when its command is repeated",
                    new StartBroker("b"),
                    new StopBroker("b"),
                    new Restart("a", false),
                    new SetQuotas(GROUP, TOPIC),
                    new StartBroker("b"),
                    new RunDoctor()),
            single(
                    "receipts of expired messages do not hold the offset",
                    new SetRetention(TOPIC, 1),
                    SEND,
                    POP,
                    new PassLongTime(65, false),
                    new DescribeGroup(GROUP),
                    SEND,
                    POP_ONE,
                    new QueryOffset(GROUP, QUEUE),
                    new DescribeGroup(GROUP)),
            single(
                    "a lite consumer that has stopped uses no last attempt",
                    new LiteSteps.CreateLite(false, true, 0),
                    new LiteSteps.SendLite(LiteSteps.NAMES.get(0), 2),
                    new LiteSteps.Subscribe(1, LiteSteps.NAMES.get(0)),
                    new LiteSteps.PopLite(1, 3, false),
                    new Advance(2),
                    new LiteSteps.LiteConsumerIdles(),
                    new LiteSteps.PopLite(1, 3, false)),
            single(
                    "a Java consumer that has closed uses no last attempt",
                    new UseClient(Clients.Kind.JAVA),
                    new SetRetryPolicy(GROUP, 0),
                    SEND,
                    new Pop(GROUP, QUEUE, true, 32, false)),
            single(
                    "an added queue delivers once the group has finished the earlier messages",
                    new KeySteps.SetKeyLimit(GROUP, 1, 0),
                    SEND,
                    POP,
                    new ResizeTopic(TOPIC, 3),
                    new SendSingly(new QueueRef(TOPIC, "a", 2), 2),
                    SEND),
            single(
                    "a running consumer starts its group in a topic that is created again",
                    new CreateGroup("audit", new Group.Application(false, true), 1),
                    new Pull("audit", 1, QUEUE, 32, true),
                    new DeleteTopic(TOPIC),
                    new CreateTopic(TOPIC, new Topic.Settings(2, false, 0)),
                    SEND,
                    new Pull("audit", 1, new QueueRef(TOPIC, "a", 0), 32, true),
                    SEND,
                    new StopConsumer("audit", 1),
                    new Pull("audit", 1, QUEUE, 32, true)),
            twoGroups(
                    "a lost pop consumer uses no last attempt, although its group has pulled meanwhile",
                    new UseClient(Clients.Kind.GRPC),
                    new SetRetryPolicy(GROUP, 0),
                    SEND,
                    new Pop(GROUP, QUEUE, true, 32, false),
                    new Pull(GROUP, 1, new QueueRef(TOPIC, "a", 0), 32, false),
                    POP,
                    new StartBroker("b")),
            twoGroups(
                    "deduplication follows the keys of a topic that is created on a further broker group",
                    new SetDedupWindow(TOPIC, 10),
                    SEND,
                    new StartBroker("b"),
                    new ExtendTopic(TOPIC, true),
                    new SendWithKey(QUEUE, "k"),
                    new SendWithKey(new QueueRef(TOPIC, "b", 1), "k")),
            single(
                    "a lane that closes after a restart repeats nothing of a base group with priorities",
                    new TopicSteps.DeleteTopic(TOPIC),
                    new TopicSteps.CreateTopic(TOPIC, new Topic.Settings(3, false, 0, true, 0)),
                    new LaneSteps.OpenLane("shipping-tagged", TOPIC, 0, true),
                    new SendSingly(QUEUE, 6),
                    new LaneSteps.ReadInLane("shipping", QUEUE, 3, LaneSteps.Handling.FAILS_THE_FIRST),
                    new Restart("a", false)),
            single(
                    "a pop gets its messages after a crash that has missed the end of a pull consumer",
                    new CreateGroup("audit", new Group.Application(true, false), 1),
                    new Pull("audit", 1, QUEUE, 3, false),
                    new Restart("a", false),
                    new Pop("audit", QUEUE, false, 32, true),
                    new Restart("a", true),
                    SEND),
            twoGroups(
                    "a skip behind a barrier is not refused as unreadable",
                    new CreateGroup("audit", new Group.Application(true, true), 0),
                    new KeySteps.SetKeyLimit(GROUP, 1, 0),
                    new Pull("audit", 1, QUEUE, 3, false),
                    new StartBroker("b"),
                    PULL,
                    new ReturnAfterAbsence(TOPIC, ReturnAfterAbsence.Change.ENLARGED),
                    new SendSingly(new QueueRef(TOPIC, "b", 1), 1),
                    new Skip("audit", new QueueRef(TOPIC, "b", 1))),
            twoGroups(
                    "a group with order per key gets all messages of a topic whose slots have moved",
                    new UseClient(Clients.Kind.JAVA),
                    new KeySteps.SetKeyLimit(GROUP, 1, 0),
                    SEND,
                    POP,
                    new StartBroker("b"),
                    new ExtendTopic(TOPIC, true),
                    new SendSingly(new QueueRef(TOPIC, "b", 1), 1),
                    new SendSingly(new QueueRef(TOPIC, "b", 0), 1),
                    new Pop(GROUP, new QueueRef(TOPIC, "b", 0), true, 32, false)),
            twoGroups(
                    "a group with order per key that pulls gets all messages of a topic whose slots have moved",
                    new KeySteps.SetKeyLimit(GROUP, 1, 0),
                    SEND,
                    POP_ONE,
                    new StartBroker("b"),
                    new ExtendTopic(TOPIC, true),
                    new SendSingly(new QueueRef(TOPIC, "b", 1), 1),
                    new Pull(GROUP, 1, new QueueRef(TOPIC, "b", 1), 32, true)));

    private FoundPrograms() {}

    private static Map.Entry<String, Program> twoGroups(String name, Step... steps) {
        return Map.entry(name, Regressions.program(Topology.TWO_GROUPS, steps));
    }

    private static Map.Entry<String, Program> single(String name, Step... steps) {
        return Map.entry(name, Regressions.program(Topology.SINGLE, steps));
    }
}
