package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.message.TransactionAdmin;
import io.pharos.app.generated.client.Messages;
import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.MachineSteps.Advance;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.PullSteps.PullRetries;
import io.pharos.app.generated.step.ViewSteps.DescribeGroup;
import io.pharos.app.generated.step.ViewSteps.DescribeTopic;
import io.pharos.app.generated.step.ViewSteps.ListDeadLetters;
import io.pharos.app.generated.step.ViewSteps.ListOpenTransactions;
import io.pharos.app.generated.step.ViewSteps.RunDoctor;
import java.util.ArrayList;
import java.util.List;

/** The end of every program: the faults stop, and every group must receive all that it is owed. */
public final class FinalSteps {
    /** Longer than any delay, timer, retry or invisible time of a step. */
    private static final int LONGEST_WAIT_MINUTES = 15;

    private FinalSteps() {}

    public static List<Step> all() {
        List<Step> steps = new ArrayList<>(List.of(new CommitOpenTransactions(), new Advance(LONGEST_WAIT_MINUTES)));
        World.TOPICS.forEach(topic -> steps.add(new DescribeTopic(topic)));
        for (String group : World.GROUPS) {
            World.TOPICS.forEach(topic -> steps.add(new ConsumeAll(group, topic)));
            steps.addAll(List.of(new DescribeGroup(group), new ListDeadLetters(group)));
        }
        steps.addAll(List.of(
                new LiteSteps.ConsumeAllLite(),
                new LaneSteps.FinishLanes(),
                new ListOpenTransactions(),
                new RunDoctor()));
        return steps;
    }

    static void pullToEnd(World world, Group group, Queue queue) {
        int received;
        do {
            received = PullSteps.pull(world, group, 1, queue, 32);
        } while (received > 0);
    }

    private static long lagOf(Group group, Topic topic) {
        return topic.queues().stream().mapToLong(group::lag).sum();
    }

    /** Pulls to the end, and commits. */
    static void pullAll(World world, Group group, Queue queue) {
        pullToEnd(world, group, queue);
        PullSteps.commit(world, group, group.members().get(1), queue);
    }

    /** {@code pharos transaction commit}, after the broker groups that are down have returned. */
    public record CommitOpenTransactions() implements Step {
        @Override
        public String sentence() {
            return "All broker groups run, and the operator commits the open transactions";
        }

        @Override
        public boolean isPossible(World world) {
            return true;
        }

        @Override
        public void run(World world) {
            world.cluster.brokers().stream()
                    .filter(broker -> !world.isUp(broker))
                    .forEach(broker -> new StartBroker(broker).run(world));
            for (Deferred half : world.model.deferred().of(Send.Timing.HALF)) {
                if (half.isPending()) {
                    World.succeed(new TransactionAdmin(world.admin())
                            .resolve(Scope.ALL, Messages.idOf(half.message()), true));
                    half.decided(true, true, world.model.now());
                }
            }
        }
    }

    /** A group finishes a topic in the way in which it has consumed last. */
    public record ConsumeAll(String group, String topic) implements Step {
        @Override
        public String sentence() {
            return "Group " + group + " consumes the rest of " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.hasTopic(topic);
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            Topic read = world.model.topic(topic);
            long lag;
            do {
                lag = lagOf(reader, read);
                readEachQueue(world, reader, read);
            } while (reader.waitsForMoves(read) && lagOf(reader, read) < lag);
            read.queues().forEach(queue -> Rule.LAG.expect("the final lag in " + queue.ref(), reader.lag(queue), 0L));
        }

        private void readEachQueue(World world, Group reader, Topic read) {
            if (reader.pops()) {
                read.brokers()
                        .forEach(broker ->
                                new PopSteps.Popping(world, group, new QueueRef(topic, broker, 0), true).drain());
            } else {
                read.queues().stream().filter(read::isReadable).forEach(queue -> pullAll(world, reader, queue));
                if (!reader.application().polling()) {
                    new PullRetries(group).run(world);
                }
            }
        }
    }
}
