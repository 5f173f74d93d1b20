package io.pharos.app.generated;

import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.client.KeyedApplication;
import io.pharos.app.generated.cluster.Outage;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.step.ClientSteps.UseClient;
import io.pharos.app.generated.step.GroupSteps.DeleteGroup;
import io.pharos.app.generated.step.GroupSteps.DeleteGroupAsRelease49;
import io.pharos.app.generated.step.LaneSteps;
import io.pharos.app.generated.step.LiteSteps.CreateLite;
import io.pharos.app.generated.step.MachineSteps;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.MachineSteps.StopBroker;
import io.pharos.app.generated.step.MembershipSteps.AddBroker;
import io.pharos.app.generated.step.MembershipSteps.RemoveBroker;
import io.pharos.app.generated.step.MembershipSteps.SendAcrossOutage;
import io.pharos.app.generated.step.MoveSteps;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ResizeTopic;
import io.pharos.app.generated.step.UserSteps.CreateUser;
import io.pharos.app.generated.step.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Makes a program from a seed. Each seed has its own features, kinds of step, weights and settings. */
final class Generator {
    /** Long enough that starting and stopping the servers is not most of the cost. */
    private static final int STEPS = 150;

    private static final int CROSSINGS = 10;
    private static final int MOVE_STEPS = 45;

    private static final Set<Class<?>> END_AN_OUTAGE =
            Set.of(StartBroker.class, RemoveBroker.class, SendAcrossOutage.class);

    private final Dice dice;
    private final Outage outage;
    private final int chainPercent;

    /** Each kind as often as its weight. */
    private final List<StepKind> urn = new ArrayList<>();

    private final List<Step> steps = new ArrayList<>();

    private Generator(Topology topology, long seed) {
        dice = new Dice(seed, topology);
        outage = Outage.of(topology, seed);
        chainPercent = dice.oneOf(20, 50, 80);
        for (StepKind kind : StepKinds.ALL) {
            // Without sends and consumers, or without a topology's own steps, a program would show little.
            boolean isOwn = topology != Topology.SINGLE
                    && kind.feature() != Feature.LITE_TOPICS
                    && kind.topologies().size() < Topology.values().length;
            boolean isEssential = kind.type() == SendSingly.class || Step.Reading.class.isAssignableFrom(kind.type());
            if (kind.topologies().contains(topology)
                    && !(outage == Outage.GROUP && END_AN_OUTAGE.contains(kind.type()))
                    && (isOwn || (dice.has(kind.feature()) && (isEssential || dice.chance(70))))) {
                urn.addAll(Collections.nCopies(kind.weight() * dice.between(1, 3), kind));
            }
        }
    }

    static Program generate(Topology topology, long seed) {
        Generator generator = new Generator(topology, seed);
        return new Program(topology, generator.outage, generator.settings(), generator.steps());
    }

    /** A program of crossings alone, which reaches their combinations sooner. */
    static Program crossings(Topology topology, long seed) {
        Dice dice = new Dice(seed, topology);
        List<Step> steps = new ArrayList<>(List.of(new AddBroker("b")));
        while (steps.size() <= CROSSINGS) {
            dice.chooseNames();
            steps.add(FeatureKinds.crossing(dice));
        }
        return new Program(topology, Program.SMALL_FILES, steps);
    }

    /** A program of {@link MoveSteps}, on up to three broker groups. */
    static Program moves(Topology topology, long seed) {
        Dice dice = new Dice(seed, topology);
        KeyedApplication.Kind[] kinds = KeyedApplication.Kind.values();
        KeyedApplication.Kind kind = kinds[Math.floorMod(seed, kinds.length)];
        List<Step> steps = new ArrayList<>(List.of(
                new MoveSteps.StartApplication(kind, dice.between(1, 3), false),
                new MoveSteps.SendKeys(),
                new MoveSteps.Join("b")));
        if (kind != KeyedApplication.Kind.LITE && seed % 4 == 1) {
            // The keys pass through b without a message, so no reader ever passes its barriers.
            steps.addAll(List.of(
                    new MoveSteps.ToggleDrain("a"),
                    new MoveSteps.Join("c"),
                    new MoveSteps.ToggleDrain("b"),
                    new MoveSteps.SendKeys(),
                    new MoveSteps.FinishAll(),
                    new MoveSteps.Replay(),
                    new MoveSteps.Receive("c", 32),
                    new MoveSteps.Receive("c", 32),
                    new MoveSteps.UndrainAll()));
        }
        while (steps.size() < MOVE_STEPS) {
            String broker = dice.any(List.of("a", "b", "c"));
            steps.addAll(
                    switch (dice.between(0, 11)) {
                        case 0, 1 -> List.of(new MoveSteps.ToggleDrain(broker), new MoveSteps.SendKeys());
                        case 2 -> List.of(new MoveSteps.ChangeQueues(dice.between(1, 4)), new MoveSteps.SendKeys());
                        case 3 -> List.of(new MoveSteps.Join("c"), new MoveSteps.SendKeys());
                        case 4 -> List.of(new MachineSteps.Restart(broker, dice.flip()));
                        case 5 -> List.of(dice.flip() ? new MoveSteps.SendKeys() : new MoveSteps.FinishAll());
                        case 6, 7 -> List.of(new MoveSteps.Finish(dice.flip()));
                        case 8 -> List.of(new MoveSteps.SendWhileStopped(broker, dice.flip()));
                        default ->
                            kind == KeyedApplication.Kind.LITE || dice.flip()
                                    ? List.of(new MoveSteps.Receive(broker, dice.oneOf(1, 4, 32)))
                                    : List.of(
                                            new MoveSteps.Receive(broker, 32),
                                            new MoveSteps.Finish(true),
                                            new MoveSteps.PullOnce(broker));
                    });
        }
        steps.addAll(List.of(
                new MoveSteps.RouteDuringOutage(dice.any(List.of("a", "b"))),
                new MoveSteps.FinishAll(),
                new MoveSteps.UndrainAll()));
        if (kind != KeyedApplication.Kind.LITE) {
            steps.addAll(List.of(new MoveSteps.Replay(), new MoveSteps.FinishAll()));
        }
        return new Program(topology, Program.SMALL_FILES, steps);
    }

    /** A program of {@link MoveSteps} in which HTTP and the other clients take turns, on an elected group and a second one. */
    static Program overHttp(Topology topology, long seed) {
        Dice dice = new Dice(seed, topology);
        KeyedApplication.Kind kind = seed % 2 == 0 ? KeyedApplication.Kind.KEYS : KeyedApplication.Kind.ORDERED;
        List<Step> steps = new ArrayList<>(List.of(
                new MoveSteps.StartApplication(kind, dice.between(1, 3), true),
                new MoveSteps.SendKeys(),
                new MoveSteps.Join("b")));
        List<List<Step>> events = new ArrayList<>(List.of(
                List.of(new MachineSteps.MoveMaster()),
                List.of(new MachineSteps.Restart("b", dice.flip())),
                List.of(new MoveSteps.ChangeQueues(dice.between(1, 4))),
                List.of(new MoveSteps.ToggleDrain("a"), new MoveSteps.SendKeys(), new MoveSteps.ToggleDrain("a")),
                List.of(new MoveSteps.ToggleDrain("b"), new MoveSteps.SendKeys(), new MoveSteps.ToggleDrain("b"))));
        while (!events.isEmpty()) {
            // The consumer holds receipts through each event.
            steps.addAll(List.of(
                    new MoveSteps.SendKeys(),
                    new MoveSteps.Receive(dice.any(List.of("a", "b")), dice.oneOf(1, 4, 32))));
            steps.addAll(events.remove(dice.between(0, events.size() - 1)));
            steps.addAll(List.of(
                    new MoveSteps.SendKeys(),
                    new MoveSteps.Receive(dice.any(List.of("a", "b")), 32),
                    dice.flip() ? new MoveSteps.Finish(dice.flip()) : new MoveSteps.FinishAll()));
        }
        steps.add(new MoveSteps.FinishAll());
        return new Program(topology, Program.SMALL_FILES, steps);
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(Program.SMALL_FILES);
        settings.put("flushDiskType", dice.chance(10) ? "SYNC_FLUSH" : "ASYNC_FLUSH");
        settings.put("flushConsumerOffsetInterval", Integer.toString(dice.oneOf(200, 5_000)));
        if (dice.has(Feature.USERS)) {
            settings.putAll(Settings.USERS);
        }
        if (dice.has(Feature.TIER)) {
            settings.putAll(Settings.TIER);
        }
        return settings;
    }

    private List<Step> steps() {
        World.TOPICS.forEach(topic -> steps.add(StepKinds.createTopic(dice, topic)));
        World.GROUPS.forEach(group -> steps.add(StepKinds.createGroup(dice, group)));
        steps.add(new UseClient(
                dice.any(List.of(Clients.Kind.RAW, Clients.Kind.HTTP, Clients.Kind.JAVA, Clients.Kind.GRPC))));
        if (dice.has(Feature.USERS)) {
            add(kindOf(CreateUser.class));
        }
        if (dice.has(Feature.LITE_TOPICS)) {
            add(kindOf(CreateLite.class));
        }
        if (dice.has(Feature.LANES)) {
            add(kindOf(LaneSteps.OpenLane.class));
        }
        if (outage == Outage.GROUP) {
            steps.add(new AddBroker("b"));
            steps.add(new SendSingly(new QueueRef(dice.topic(), "b", 1), 3));
            steps.add(new StopBroker("b"));
        }
        while (steps.size() < STEPS) {
            dice.chooseNames();
            StepKind kind = dice.any(urn);
            addPrepared(kind);
            if (dice.chance(chainPercent)) {
                kind.after().forEach(type -> add(kindOf(type)));
            }
        }
        return List.copyOf(steps);
    }

    private void addPrepared(StepKind kind) {
        if (!kind.before().isEmpty() && dice.chance(chainPercent)) {
            kind.before().forEach(type -> addPrepared(kindOf(type)));
        }
        add(kind);
    }

    /** A deleted name is soon used again, or most later steps would be impossible. A resize shows in the last queue. */
    private void add(StepKind kind) {
        Step step = kind.draw().apply(dice);
        steps.add(step);
        if (step instanceof ResizeTopic resize) {
            dice.chooseQueue(resize.queues() - 1);
        } else if (step instanceof DeleteTopic && dice.chance(95)) {
            steps.add(StepKinds.createTopic(dice, step.topic()));
        } else if ((step instanceof DeleteGroup || step instanceof DeleteGroupAsRelease49) && dice.chance(95)) {
            steps.add(StepKinds.createGroup(dice, step.group()));
        }
    }

    /** A kind of that type, if possible one that the program has anyway. */
    private StepKind kindOf(Class<?> type) {
        Predicate<StepKind> fits = kind -> type.isAssignableFrom(kind.type());
        List<StepKind> own = urn.stream().filter(fits).toList();
        return dice.any(own.isEmpty() ? StepKinds.ALL.stream().filter(fits).toList() : own);
    }
}
