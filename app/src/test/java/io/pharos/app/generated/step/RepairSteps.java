package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.group.TopicForgetting;
import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.message.DeadLetterResend;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.LetterFilter;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.topic.TopicPurge;
import io.pharos.app.generated.client.Messages;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What somebody on call does to messages. Each step checks the preview, and then applies it. */
public final class RepairSteps {
    private RepairSteps() {}

    private static Scope brokerOf(QueueRef queue) {
        return new Scope(null, List.of(queue.broker()));
    }

    /** The Java client chooses the ids itself, and a new one for each send. */
    private static List<String> idsOfDeadLetter(World world, String group, Message message) {
        return World.complete(new DeadLetters(world.admin()).list(group, 1_000)).stream()
                .filter(stored -> Messages.parse(stored.body()).equals(message))
                .map(StoredMessage::id)
                .distinct()
                .toList();
    }

    /** {@code pharos topic purge}, while the consumers run. */
    public record Purge(String topic, boolean keepsTwoMinutes) implements Step {
        @Override
        public String sentence() {
            return "Purge " + topic + (keepsTwoMinutes ? " up to two minutes ago" : "");
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic) && world.areAllUp();
        }

        @Override
        public void run(World world) {
            long time = keepsTwoMinutes ? world.model.now() - Model.minutes(2) : Long.MAX_VALUE;
            List<Queue> queues = world.model.topic(topic).queues();
            TopicPurge purge = new TopicPurge(
                    world.admin(), Scope.ALL, topic, keepsTwoMinutes ? Instant.ofEpochMilli(time) : null);
            Rule.REPAIR.expect(
                    "the purged messages",
                    purge.messages(),
                    queues.stream()
                            .mapToLong(queue -> queue.offsetAt(time) - queue.first())
                            .sum());
            World.succeed(purge.apply());
            queues.forEach(queue -> world.model.purge(queue, queue.offsetAt(time)));
        }
    }

    /** {@code pharos group reset --queue --offset}, at a share of the queue's messages. */
    public record ResetQueue(String group, QueueRef queue, int percent) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Reset " + group + " to " + percent + "% of " + queue;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Queue target = world.model.queue(queue);
            long offset = target.first() + (target.end() - target.first()) * percent / 100;
            OffsetReset.OneQueue only = new OffsetReset.OneQueue(queue.id(), offset);
            World.succeed(new OffsetReset(world.admin(), brokerOf(queue), group, queue.topic(), null, only).apply());
            world.model.group(group).reset(target, offset, world.model.now());
        }
    }

    /** {@code pharos group skip}, while the consumers run. */
    public record Skip(String group, QueueRef queue) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Make " + group + " skip its oldest message in " + queue;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.isRouted(queue)
                    && world.model.group(group).position(world.model.queue(queue)) != null
                    && world.model.group(group).lag(world.model.queue(queue)) > 0;
        }

        @Override
        public void run(World world) {
            MessageSkip skip;
            try {
                skip = plan(world);
            } catch (AdminException refusal) {
                // The model does not know when a barrier opens.
                if (!world.model.topic(queue.topic()).hasSlots()
                        || !refusal.getMessage().contains("is held back")) {
                    throw refusal;
                }
                world.note("held back");
                return;
            }
            World.succeed(skip.apply());
            Message skipped = world.model.group(group).skip(world.model.queue(queue), world.model.now());
            world.note(skipped);
            new ViewSteps.ListDeadLetters(group).run(world);
            Rule.REPAIR.check(
                    idsOfDeadLetter(world, group, skipped)
                            .contains(skip.message().id()),
                    () -> "the preview has named " + skip.message());
        }

        /** A message that nobody has received is skipped only by its offset, which the refusal names. */
        private MessageSkip plan(World world) {
            GroupTopic target = new GroupTopic(group, queue.topic());
            try {
                return new MessageSkip(world.admin(), brokerOf(queue), target, queue.id(), null);
            } catch (AdminException refusal) {
                Matcher offset = Pattern.compile("--offset (\\d+)").matcher(refusal.getMessage());
                if (!offset.find()) {
                    throw refusal;
                }
                return new MessageSkip(
                        world.admin(), brokerOf(queue), target, queue.id(), Long.parseLong(offset.group(1)));
            }
        }
    }

    /** {@code pharos dlq drop}. */
    public record DropLetter(String group, int age) implements Step {
        @Override
        public String sentence() {
            return "Drop " + Picks.text(age, "dead letter") + " of " + group;
        }

        private List<Message> letters(World world) {
            return world.model.group(group).retries().deadLetters(world::isUp);
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.areAllUp() && !letters(world).isEmpty();
        }

        @Override
        public void run(World world) {
            Message letter = Picks.pick(letters(world), age);
            world.note(letter);
            DeadLetterDrop drop = new DeadLetterDrop(world.admin(), group, idsOfDeadLetter(world, group, letter));
            int pending = Collections.frequency(letters(world), letter);
            int resent = world.model.group(group).retries().resentAhead(letter);
            Rule.REPAIR.check(
                    drop.messages() >= pending && drop.messages() <= pending + resent,
                    () -> "the dropped letters: " + drop.messages() + ", but the model has " + pending + ", and "
                            + resent + " resent ones");
            World.succeed(drop.apply());
            world.model.group(group).retries().drop(letter);
            new ViewSteps.ListDeadLetters(group).run(world);
        }
    }

    /** {@code pharos dlq resend --key}. */
    public record ResendByKey(String group, int age) implements Step {
        @Override
        public String sentence() {
            return "Resend " + Picks.text(age, "dead letter") + " of " + group + " by its key";
        }

        @Override
        public boolean isPossible(World world) {
            return new DropLetter(group, age).isPossible(world);
        }

        @Override
        public void run(World world) {
            Message letter = Picks.pick(new DropLetter(group, age).letters(world), age);
            world.note(letter);
            LetterFilter filter = new LetterFilter(null, null, null, null, Messages.keyOf(letter), null);
            world.stopPollingMembers(world.model.group(group));
            World.succeed(new DeadLetterResend(world.admin(), group, false)
                    .plan(filter, DeadLetterResend.UNLIMITED)
                    .apply());
            world.model.group(group).retries().resend(letter, world.model::exists, world.model.now());
            new ViewSteps.ListDeadLetters(group).run(world);
        }
    }

    /** {@code pharos group pause} and {@code resume}. The read in between must leave no trace in the one after them. */
    public record ReadAroundPause(String group, QueueRef queue) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Pause " + group + ", let it read " + queue + ", resume it, and let it read again";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue) && world.areAllUp();
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            if (reader.pops()) {
                PopSteps.Popping popping = new PopSteps.Popping(world, group, queue, false);
                whilePaused(
                        world,
                        () -> world.popConsumer(group, queue.topic(), queue.broker())
                                .pop(queue.id(), 1, 2));
                popping.pop(1, 2);
            } else {
                Queue target = world.model.queue(queue);
                whilePaused(
                        world,
                        () -> world.client(PullSteps.owner(world, reader, 1, target))
                                .pull(queue, 1)
                                .deliveries());
                PullSteps.pull(world, reader, 1, target, 1);
            }
        }

        private void whilePaused(World world, Supplier<List<?>> read) {
            World.succeed(new GroupPauses(world.admin()).set(Scope.ALL, group, true));
            List<?> received = read.get();
            Rule.PAUSE.check(received.isEmpty(), () -> "it has received " + received);
            World.succeed(new GroupPauses(world.admin()).set(Scope.ALL, group, false));
        }
    }

    /** {@code pharos group forget}. */
    public record Forget(String group, String topic) implements Step {
        @Override
        public String sentence() {
            return "Stop the consumers of " + group + ", and make it forget " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.hasTopic(topic)
                    && world.areAllUp()
                    && world.model.topic(topic).queues().stream()
                            .map(world.model.group(group)::position)
                            .noneMatch(position -> position != null && position.isHeld(world.model.now()));
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            Topic left = world.model.topic(topic);
            world.stopMembers(reader);
            World.succeed(new TopicForgetting(world.admin(), Scope.ALL, new GroupTopic(group, topic)).apply());
            reader.forget(left);
            world.eventually(() -> Rule.REPAIR.check(
                    World.complete(new GroupAdmin(world.admin()).describe(Scope.ALL, group)).queues().stream()
                            .noneMatch(queue -> queue.topic().equals(topic)),
                    () -> "the group still has offsets in " + topic));
        }
    }
}
