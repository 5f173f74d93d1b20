package io.pharos.app.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.GroupSteps.CreateGroup;
import io.pharos.app.generated.step.GroupSteps.SetOffset;
import io.pharos.app.generated.step.MachineSteps.LoseMessages;
import io.pharos.app.generated.step.MachineSteps.RecoverSendBack;
import io.pharos.app.generated.step.PopSteps.Acknowledge;
import io.pharos.app.generated.step.PopSteps.Pop;
import io.pharos.app.generated.step.ProducerSteps.SendDelayed;
import io.pharos.app.generated.step.ProducerSteps.SendHalf;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.ProducerSteps.SendTimed;
import io.pharos.app.generated.step.PullSteps.Fail;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.StopConsumer;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.ResizeTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Short programs that must agree with the manual, such as those of fixed faults. */
final class Regressions {
    private static final QueueRef QUEUE = new QueueRef("orders", "a", 1);
    private static final Step CREATE_TOPIC = new CreateTopic("orders", new Topic.Settings(2, false, 0));
    private static final Step CREATE_GROUP = new CreateGroup("billing", new Group.Application(false, false), 1);

    private static final Map<String, Program> ALL = Map.of(
            "a group that has popped before it pulled skips nothing after a promotion",
            program(
                    Topology.TWO_REGIONS,
                    new CreateGroup("audit", new Group.Application(true, false), 1),
                    new SendSingly(QUEUE, 1),
                    new Pop("audit", QUEUE, false, 32, true),
                    new SendSingly(QUEUE, 1),
                    new LoseMessages("audit", QUEUE, 2),
                    new SendSingly(QUEUE, 3)),
            "a recovery brings back the retry of a message that the standby had",
            program(
                    Topology.TWO_REGIONS,
                    new SendSingly(QUEUE, 1),
                    new Pull("billing", 1, QUEUE, 1, true),
                    new RecoverSendBack(new Fail("billing", 0, false))),
            "a group that starts at the end reads an added queue whole",
            program(
                    Topology.SINGLE,
                    new CreateGroup("audit", new Group.Application(false, true), 1),
                    new Pull("audit", 1, QUEUE, 1, true),
                    new StopConsumer("audit", 1),
                    new ResizeTopic("orders", 3),
                    new SendSingly(new QueueRef("orders", "a", 2), 2)),
            "waiting messages of a removed queue arrive in a remaining one",
            program(
                    Topology.SINGLE,
                    new SendHalf(QUEUE),
                    new SendTimed(QUEUE, 2),
                    new SendDelayed(QUEUE, 1),
                    new ResizeTopic("orders", 1)),
            "a commit of the current offset keeps the receipts",
            program(
                    Topology.SINGLE,
                    new SendSingly(QUEUE, 2),
                    new Pop("billing", QUEUE, false, 1, false),
                    new SetOffset("billing", QUEUE, 0),
                    new Pop("billing", QUEUE, false, 32, false),
                    new Acknowledge("billing", 1)));

    private Regressions() {}

    private static Map<String, Program> programs() {
        Map<String, Program> all = new TreeMap<>(ALL);
        all.putAll(MembershipPrograms.ALL);
        all.putAll(AbsencePrograms.all());
        all.putAll(PositionPrograms.ALL);
        all.putAll(FoundPrograms.ALL);
        all.putAll(OwedPrograms.all());
        all.putAll(LifetimePrograms.all());
        return all;
    }

    static Program program(Topology topology, Step... steps) {
        return new Program(
                topology,
                Program.SMALL_FILES,
                Stream.concat(Stream.of(CREATE_TOPIC, CREATE_GROUP), Stream.of(steps))
                        .toList());
    }

    /** A test for each program on these topologies. */
    static Stream<DynamicTest> tests(Path directory, Topology... topologies) {
        return programs().entrySet().stream()
                .filter(entry -> List.of(topologies).contains(entry.getValue().topology()))
                .map(entry -> DynamicTest.dynamicTest(entry.getKey(), () -> {
                    Run run = Run.of(entry.getValue(), directory, Run.PATIENCE);
                    assertThat(run.disagreement()).as("%s", run.report()).isNull();
                }));
    }
}
