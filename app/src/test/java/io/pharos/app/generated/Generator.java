package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.step.GroupSteps.DeleteGroup;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Makes a program from a seed. Each seed has its own half of the kinds of step, and its own weights and settings. */
final class Generator {
    private static final int STEPS = 100;

    private Generator() {}

    static Program generate(Topology topology, long seed) {
        Dice dice = new Dice(seed, topology);
        Map<String, String> settings = new TreeMap<>(Program.SMALL_FILES);
        settings.put("flushDiskType", dice.chance(20) ? "SYNC_FLUSH" : "ASYNC_FLUSH");
        settings.put("flushConsumerOffsetInterval", Integer.toString(dice.oneOf(200, 5_000)));
        List<StepKind> urn = urn(topology, dice);
        List<Step> steps = new ArrayList<>();
        World.TOPICS.forEach(topic -> steps.add(StepKinds.createTopic(dice, topic)));
        World.GROUPS.forEach(group -> steps.add(StepKinds.createGroup(dice, group)));
        while (steps.size() < STEPS) {
            Step step = dice.any(urn).draw().apply(dice);
            steps.add(step);
            // A name is soon used again, or most later steps would be impossible.
            if (step instanceof DeleteTopic && dice.chance(90)) {
                steps.add(StepKinds.createTopic(dice, step.topic()));
            } else if (step instanceof DeleteGroup && dice.chance(90)) {
                steps.add(StepKinds.createGroup(dice, step.group()));
            }
        }
        return new Program(topology, settings, List.copyOf(steps));
    }

    /** Each kind as often as its weight. Without sends, or without a topology's own steps, a program would show little. */
    private static List<StepKind> urn(Topology topology, Dice dice) {
        List<StepKind> urn = new ArrayList<>();
        for (StepKind kind : StepKinds.ALL) {
            boolean essential = kind.type() == SendSingly.class
                    || (topology != Topology.SINGLE && kind.topologies().size() < Topology.values().length);
            if (kind.topologies().contains(topology) && (essential || dice.chance(60))) {
                urn.addAll(Collections.nCopies(kind.weight() * dice.between(1, 3), kind));
            }
        }
        return urn;
    }
}
