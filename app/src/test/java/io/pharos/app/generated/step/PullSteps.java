package io.pharos.app.generated.step;

import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Disagreement;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Member;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Position;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.List;

/** What consumers do that pull. A consumer starts with its first step, and takes a queue over when it pulls it. */
public final class PullSteps {
    private PullSteps() {}

    /** A running consumer. One that starts at the end stores that start, as clients do. */
    static Member member(World world, Group group, int number) {
        if (group.members().containsKey(number)) {
            return group.members().get(number);
        }
        boolean isFirst = group.members().isEmpty();
        Member member = world.start(group, number);
        if (isFirst && group.application().fromLatest()) {
            for (Topic topic : world.model.topics()) {
                List<Queue> queues = topic.queues().stream()
                        .filter(queue -> world.isRouted(queue.ref()))
                        .toList();
                queues.forEach(queue -> takeOver(world, group, member, queue, true));
                queues.forEach(queue -> commit(world, group, member, queue));
            }
        }
        return member;
    }

    private static void takeOver(World world, Group group, Member member, Queue queue, boolean atEndIfNew) {
        group.subscribed(world.model.topic(queue.ref().topic()), List.of(), true, world.model.now());
        long offset = world.client(member).takeOver(queue.ref(), atEndIfNew);
        group.checkStart(world.model.topic(queue.ref().topic()), queue, atEndIfNew, offset, world.model.now());
        member.takeOver(queue, offset);
    }

    /** Gives a queue to a consumer. Another one that has yet to hear of lost messages has not heard of this either. */
    static Member owner(World world, Group group, int number, Queue queue) {
        Member member = member(world, group, number);
        world.endInheritedPops(group);
        group.members().values().stream()
                .filter(other -> !other.equals(member) && !other.isDoubted(queue.ref()))
                .forEach(other -> other.release(queue.ref()));
        if (!member.reads(queue.ref())) {
            takeOver(world, group, member, queue, false);
        }
        return member;
    }

    /** Returns the number of messages. */
    static int pull(World world, Group group, int number, Queue queue, int max) {
        Member member = owner(world, group, number, queue);
        RawPullConsumer.Pulled pulled = pullPastBarrier(world, group, member, queue, max);
        world.note(pulled.deliveries());
        member.pulled(queue, pulled.from(), pulled.deliveries(), max, mayWait(world, group, queue, pulled));
        return pulled.deliveries().size();
    }

    private static boolean mayWait(World world, Group group, Queue queue, RawPullConsumer.Pulled pulled) {
        return group.mayWaitAt(world.model.topic(queue.ref().topic()), queue, pulled.from(), world.model.now())
                || (group.waitsForMoves(world.model.topic(queue.ref().topic())) && !world.areAllUp());
    }

    /** A broker that has just restarted does not know which groups are orderly, so any may wait briefly for moved keys. */
    private static RawPullConsumer.Pulled pullPastBarrier(
            World world, Group group, Member member, Queue queue, int max) {
        boolean hasMovedKeys = world.model.topic(queue.ref().topic()).hasMovedKeys();
        return Patience.retry(failure -> failure instanceof Disagreement ? Patience.LONG : Duration.ZERO, () -> {
            RawPullConsumer.Pulled pulled = world.client(member).pull(queue.ref(), max);
            Rule.PULL.check(
                    !hasMovedKeys
                            || !pulled.deliveries().isEmpty()
                            || pulled.from() >= queue.end()
                            || mayWait(world, group, queue, pulled),
                    () -> "it still waits for moved keys");
            return pulled;
        });
    }

    static void commit(World world, Group group, Member member, Queue queue) {
        boolean taken = world.client(member).commit(queue.ref());
        if (member.isDoubted(queue.ref())) {
            member.committedInDoubt(queue, world.tool().offset(group.name(), queue.ref()), world.model.now());
        } else {
            member.committed(queue, taken, world.model.now());
        }
    }

    private static String who(String group, int member) {
        return "Consumer " + member + " of " + group;
    }

    /** One pull, with or without a commit after it. */
    public record Pull(String group, int member, QueueRef queue, int max, boolean commit) implements Step.Reading {
        @Override
        public String sentence() {
            return who(group, member) + " pulls up to " + max + " from " + queue + (commit ? " and commits" : "");
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            pull(world, reader, member, world.model.queue(queue), max);
            if (commit) {
                PullSteps.commit(world, reader, reader.members().get(member), world.model.queue(queue));
            }
        }
    }

    /** A commit that other steps have come before. */
    public record CommitLate(String group, int member, QueueRef queue) implements Step.InQueue {
        @Override
        public String sentence() {
            return who(group, member) + " commits its offset in " + queue;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.isRouted(queue)
                    && world.model.group(group).members().containsKey(member)
                    && world.model.group(group).members().get(member).reads(queue);
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            commit(world, reader, reader.members().get(member), world.model.queue(queue));
        }
    }

    /** A polling consumer moves to a share of its queue, and pulls there. */
    public record Seek(String group, int member, QueueRef queue, int percent) implements Step.InQueue {
        @Override
        public String sentence() {
            return who(group, member) + " seeks to " + percent + "% of " + queue + " and pulls";
        }

        @Override
        public boolean isPossible(World world) {
            if (!world.hasGroup(group) || !world.isRouted(queue)) {
                return false;
            }
            Position position = world.model.group(group).position(world.model.queue(queue));
            return world.model.group(group).application().polling()
                    && (position == null || (!position.isResetPending() && !position.hasLeases()));
        }

        @Override
        public void run(World world) {
            Queue target = world.model.queue(queue);
            Member owner = owner(world, world.model.group(group), member, target);
            long offset = target.end() * percent / 100;
            world.client(owner).seek(queue, offset);
            owner.seek(queue, offset);
            pull(world, world.model.group(group), member, target, 1);
        }
    }

    /** A consumer leaves without a commit. */
    public record StopConsumer(String group, int member) implements Step {
        @Override
        public String sentence() {
            return who(group, member) + " stops";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.model.group(group).members().containsKey(member);
        }

        @Override
        public void run(World world) {
            world.stop(world.model.group(group), member);
        }
    }

    /** A push consumer sends a message back, for a retry or as a dead letter. */
    public record Fail(String group, int age, boolean giveUp) implements Step {
        @Override
        public String sentence() {
            return "A consumer of " + group + (giveUp ? " gives up on " : " sends back ")
                    + Picks.text(age, "pulled message");
        }

        private List<Group.Received> candidates(World world) {
            return world.model.group(group).received().stream()
                    .filter(message -> world.isUp(message.origin().ref().broker()))
                    .toList();
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && !world.model.group(group).application().polling()
                    && !candidates(world).isEmpty();
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            Group.Received message = Picks.pick(candidates(world), age);
            world.note(message.delivery());
            world.client(reader.members().get(reader.members().firstKey())).sendBack(message.delivery(), giveUp);
            reader.sentBack(message, giveUp, world.model.now());
        }
    }

    /** A push consumer reads its group's retry topic to the end. */
    public record PullRetries(String group) implements Step {
        @Override
        public String sentence() {
            return who(group, 1) + " pulls all retries";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && !world.model.group(group).application().polling();
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            RawPullConsumer client = world.client(member(world, reader, 1));
            for (String broker : world.cluster.running()) {
                QueueRef queue = new QueueRef(Names.RETRY + group, broker, 0);
                client.takeOver(queue, false);
                // A pull makes the broker move the retries that waited for pops.
                world.tool().read(world.cluster.masterAddress(broker), queue, Long.MAX_VALUE);
                world.settle();
                for (List<Delivery> retries = client.pull(queue, 32).deliveries();
                        !retries.isEmpty();
                        retries = client.pull(queue, 32).deliveries()) {
                    world.note(retries);
                    reader.pulledRetries(retries, world.model::exists, world.model.now());
                    Rule.COMMIT.check(client.commit(queue), () -> "the commit in " + queue + " was not taken");
                }
            }
            List<Message> missing = reader.retries().due(origin -> world.isUp(origin.broker()), world.model.now());
            Rule.RETRY.check(missing.isEmpty(), () -> missing + " did not arrive");
        }
    }
}
