package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.World;
import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one program. It prefers one topic, group and queue, so that its steps meet there. */
final class Dice {
    private final SplittableRandom random;
    private final Topology topology;
    private final int focusPercent;

    Dice(long seed, Topology topology) {
        random = new SplittableRandom(seed);
        this.topology = topology;
        focusPercent = oneOf(30, 70, 95);
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    boolean flip() {
        return random.nextBoolean();
    }

    /** Both bounds are included. */
    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    int oneOf(int... values) {
        return values[random.nextInt(values.length)];
    }

    <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private <T> T mostlyFirst(List<T> values) {
        return chance(focusPercent) ? values.get(0) : any(values);
    }

    String topic() {
        return mostlyFirst(World.TOPICS);
    }

    String group() {
        return mostlyFirst(World.GROUPS);
    }

    String otherGroup(String group) {
        return World.GROUPS.get(1 - World.GROUPS.indexOf(group));
    }

    String broker() {
        return any(topology.brokers());
    }

    QueueRef queue() {
        return new QueueRef(topic(), broker(), mostlyFirst(List.of(1, 0, 2, 3)));
    }

    int member() {
        return chance(80) ? 1 : 2;
    }

    int age() {
        return oneOf(0, 0, 0, 1, 1, 2, 5);
    }

    int percent() {
        return oneOf(0, 30, 70, 100);
    }

    Topic.Settings topicSettings() {
        return new Topic.Settings(between(2, 4), chance(30), oneOf(0, 0, 3, 10));
    }

    Group.Application application() {
        return new Group.Application(chance(30), chance(25));
    }
}
