package io.pharos.app.generated;

import static io.pharos.app.generated.cluster.Topology.TWO_GROUPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.GroupSteps.CreateGroup;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.MachineSteps.StopBroker;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.StopConsumer;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ExtendTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** The shortest program for each known disagreement. Once its fault is fixed, it becomes a regression case. */
final class Examples {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final QueueRef QUEUE = new QueueRef(TOPIC, "a", 1);
    private static final Step CREATE_TOPIC = new CreateTopic(TOPIC, new Topic.Settings(2, false, 0));
    private static final Step DELETE_TOPIC = new DeleteTopic(TOPIC);
    private static final Step PUSH = new CreateGroup(GROUP, new Group.Application(false, false), 1);
    private static final Step FROM_LATEST = new CreateGroup(GROUP, new Group.Application(false, true), 1);
    private static final Step PULL = new Pull(GROUP, 1, QUEUE, 32, true);

    private Examples() {}

    private static Program program(Topology topology, Step createGroup, Step... steps) {
        return new Program(
                topology,
                Program.SMALL_FILES,
                Stream.concat(Stream.of(CREATE_TOPIC, createGroup), Stream.of(steps))
                        .toList());
    }

    static Program of(KnownDisagreement known) {
        return switch (known) {
            case DELETION_MISSES_STOPPED_BROKER_GROUP ->
                program(
                        TWO_GROUPS,
                        PUSH,
                        new StartBroker("b"),
                        new ExtendTopic(TOPIC, true),
                        new StopBroker("b"),
                        DELETE_TOPIC,
                        new StartBroker("b"));
            case GROUP_STARTS_AT_END_ON_ADDED_BROKER_GROUP ->
                program(
                        TWO_GROUPS,
                        FROM_LATEST,
                        PULL,
                        new StopConsumer(GROUP, 1),
                        new StartBroker("b"),
                        new ExtendTopic(TOPIC, true),
                        new SendSingly(new QueueRef(TOPIC, "b", 1), 3),
                        PULL);
            case EXTENDED_TOPIC_GETS_DEFAULT_SETTINGS ->
                program(TWO_GROUPS, PUSH, new StartBroker("b"), new ExtendTopic(TOPIC, false));
        };
    }

    /** A test for each example on these topologies: it must still disagree, and in the way that its name says. */
    static Stream<DynamicTest> tests(Path directory, Topology... topologies) {
        return Stream.of(KnownDisagreement.values())
                .filter(known -> List.of(topologies).contains(of(known).topology()))
                .map(known -> DynamicTest.dynamicTest(known.name(), () -> {
                    Run run = Run.of(of(known), directory, Patience.LONG);
                    assertThat(run.known())
                            .as("If the fault is fixed, remove its entry.%n%s", run.report())
                            .contains(known);
                }));
    }
}
