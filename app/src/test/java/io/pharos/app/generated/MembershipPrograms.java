package io.pharos.app.generated;

import static io.pharos.app.generated.cluster.Topology.TWO_GROUPS;

import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.ClientSteps.UseClient;
import io.pharos.app.generated.step.GroupSteps.CreateGroup;
import io.pharos.app.generated.step.GroupSteps.Resend;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.MachineSteps.StopBroker;
import io.pharos.app.generated.step.MembershipSteps.AddBroker;
import io.pharos.app.generated.step.MembershipSteps.RemoveBroker;
import io.pharos.app.generated.step.MembershipSteps.SendAcrossOutage;
import io.pharos.app.generated.step.PopSteps.Pop;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.PullSteps.Fail;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.StopConsumer;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.StoreSteps;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ExtendTopic;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Regression cases in which a broker group joins, or is down. */
final class MembershipPrograms {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final QueueRef QUEUE = new QueueRef(TOPIC, "a", 1);
    private static final Step CREATE_TOPIC = new CreateTopic(TOPIC, new Topic.Settings(2, false, 0));
    private static final Step PUSH = new CreateGroup(GROUP, new Group.Application(false, false), 1);
    private static final Step FROM_LATEST = new CreateGroup(GROUP, new Group.Application(false, true), 1);
    private static final Step PULL = new Pull(GROUP, 1, QUEUE, 32, true);

    static final Map<String, Program> ALL = Map.of(
            "a deletion does not miss a stopped broker group",
            program(
                    PUSH,
                    new StartBroker("b"),
                    new ExtendTopic(TOPIC, true),
                    new StopBroker("b"),
                    new DeleteTopic(TOPIC),
                    new StartBroker("b")),
            "a group that starts at the end reads an added broker group whole",
            program(
                    FROM_LATEST,
                    PULL,
                    new StopConsumer(GROUP, 1),
                    new StartBroker("b"),
                    new ExtendTopic(TOPIC, true),
                    new SendSingly(new QueueRef(TOPIC, "b", 1), 3),
                    PULL),
            "keys wait for their broker group, and move when it is removed",
            program(
                    PUSH,
                    new UseClient(Clients.Kind.JAVA),
                    new AddBroker("b"),
                    new SendAcrossOutage(new QueueRef(TOPIC, "b", 0), false),
                    new SendAcrossOutage(new QueueRef(TOPIC, "b", 1), true),
                    new StopBroker("b"),
                    new SendSingly(QUEUE, 1),
                    new RemoveBroker("b", false),
                    new SendSingly(QUEUE, 1),
                    new AddBroker("b")),
            "a running consumer reads the store that replaces a lost one whole",
            program(
                    PUSH,
                    new AddBroker("b"),
                    new SendSingly(new QueueRef(TOPIC, "b", 1), 2),
                    new Pull(GROUP, 1, new QueueRef(TOPIC, "b", 1), 32, true),
                    new StopBroker("b"),
                    new RemoveBroker("b", false),
                    new AddBroker("b"),
                    new SendSingly(new QueueRef(TOPIC, "b", 1), 3),
                    new Pull(GROUP, 1, new QueueRef(TOPIC, "b", 1), 32, true)),
            "a broker group can be added after a pop has claimed a retry",
            program(
                    PUSH,
                    new SendSingly(QUEUE, 1),
                    PULL,
                    new Fail(GROUP, 0, true),
                    new Resend(GROUP),
                    new Pop(GROUP, QUEUE, false, 1, false),
                    new AddBroker("b")),
            "a store keeps its messages and its secrets through a rename, a clone and a missing disk",
            new Program(
                    Topology.SINGLE,
                    Stream.of(Program.SMALL_FILES, Settings.USERS)
                            .flatMap(settings -> settings.entrySet().stream())
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)),
                    List.of(
                            CREATE_TOPIC,
                            PUSH,
                            new SendSingly(QUEUE, 6),
                            new StoreSteps.RenameStore("a"),
                            new StoreSteps.CloneStore("a"),
                            new StoreSteps.StartWithoutDisk(GROUP, QUEUE, 4),
                            new StoreSteps.StartWithoutDisk(GROUP, QUEUE, 1),
                            new StoreSteps.StartWithRevokedSecret())),
            "an extended topic keeps its settings",
            program(PUSH, new StartBroker("b"), new ExtendTopic(TOPIC, false)));

    private MembershipPrograms() {}

    private static Program program(Step createGroup, Step... steps) {
        return new Program(
                TWO_GROUPS,
                Program.SMALL_FILES,
                Stream.concat(Stream.of(CREATE_TOPIC, createGroup), Stream.of(steps))
                        .toList());
    }
}
