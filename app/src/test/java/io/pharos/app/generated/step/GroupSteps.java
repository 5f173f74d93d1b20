package io.pharos.app.generated.step;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** What operators do with consumer groups, their offsets and their dead letters. */
public final class GroupSteps {
    private GroupSteps() {}

    static String delaysOf(List<Integer> backoff) {
        return backoff.stream().map(minutes -> minutes + "m").collect(Collectors.joining(","));
    }

    /** A change of a group that exists, while all broker groups run. */
    private interface Change extends Step {
        @Override
        default boolean isPossible(World world) {
            return world.hasGroup(group()) && (topic() == null || world.hasTopic(topic())) && world.areAllUp();
        }
    }

    /** {@code pharos group create}. */
    public record CreateGroup(String group, Group.Application application, int maxRetries) implements Step {
        @Override
        public String sentence() {
            return "Create group " + group + " with " + maxRetries + " retries, for " + application;
        }

        @Override
        public boolean isPossible(World world) {
            return !world.hasGroup(group) && world.areAllUp();
        }

        @Override
        public void run(World world) {
            World.succeed(new GroupAdmin(world.admin()).create(Scope.ALL, group, maxRetries));
            world.model.createGroup(group, application, maxRetries);
        }
    }

    /** {@code pharos group update --max-retries --backoff}. The backoff lists minutes, and is empty for the default. */
    public record SetRetryPolicy(String group, int maxRetries, List<Integer> backoff) implements Change {
        /** With one delay for each retry, which is shorter or longer than the default. */
        public SetRetryPolicy(String group, int maxRetries) {
            this(group, maxRetries, List.of(1, 7).subList(0, Math.min(maxRetries, 2)));
        }

        private String delays() {
            return backoff.isEmpty() ? "default" : delaysOf(backoff);
        }

        @Override
        public String sentence() {
            return "Give group " + group + " " + maxRetries + " retries and the backoff " + delays();
        }

        @Override
        public boolean isPossible(World world) {
            return Change.super.isPossible(world) && !world.model.group(group).takesTurns();
        }

        @Override
        public void run(World world) {
            World.succeed(new GroupAdmin(world.admin())
                    .update(Scope.ALL, group, new GroupChange(maxRetries, null, Map.of()).withBackoff(delays())));
            world.model.group(group).setMaxRetries(maxRetries);
            world.model.group(group).retries().setBackoff(backoff);
        }
    }

    /** {@code pharos group delete}. */
    public record DeleteGroup(String group) implements Change {
        @Override
        public String sentence() {
            return "Stop the consumers of " + group + ", and delete the group";
        }

        @Override
        public void run(World world) {
            world.stopMembers(world.model.group(group));
            world.stopPopConsumers();
            world.endPops(world.model.group(group));
            World.succeed(NameCleanup.deleteGroup(world.admin(), null, group));
            world.model.deleteGroup(group);
        }
    }

    /** {@code mqadmin deleteSubGroup --removeOffset} of release 4.9. That leaves the dead letters, so {@link DeleteGroup} follows. */
    public record DeleteGroupAsRelease49(String group) implements Change {
        @Override
        public String sentence() {
            return "Stop the consumers of " + group + ", delete the group with mqadmin 4.9, and query its offsets";
        }

        @Override
        public void run(World world) {
            world.stopMembers(world.model.group(group));
            world.cluster.brokers().forEach(broker -> world.tool().deleteGroupAsRelease49(broker, group));
            World.succeed(new GroupAdmin(world.admin()).create(Scope.ALL, group, 0));
            for (Topic topic : world.model.topics()) {
                topic.queues().stream()
                        .filter(topic::isRouted)
                        .forEach(queue -> Rule.START.check(
                                world.tool().offset(group, queue.ref()) <= queue.first(),
                                () -> "the new group has an offset in " + queue.ref()));
            }
            new DeleteGroup(group).run(world);
        }
    }

    /** {@code pharos group reset}, while the consumers run. */
    public record Reset(String group, String topic, Target target) implements Change {
        /** Where the group continues. */
        public enum Target {
            EARLIEST,
            TWO_MINUTES_AGO,
            LATEST
        }

        @Override
        public String sentence() {
            return "Reset " + group + " in " + topic + " to "
                    + target.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        @Override
        public void run(World world) {
            long now = world.model.now();
            long time = switch (target) {
                case EARLIEST -> 0;
                case TWO_MINUTES_AGO -> now - Model.minutes(2);
                case LATEST -> Long.MAX_VALUE;
            };
            Instant to = target == Target.LATEST ? null : Instant.ofEpochMilli(time);
            World.succeed(new OffsetReset(world.admin(), Scope.ALL, group, topic, to).apply());
            world.model
                    .topic(topic)
                    .queues()
                    .forEach(queue -> world.model.group(group).reset(queue, queue.offsetAt(time), now));
        }
    }

    /** {@code mqadmin cloneGroupOffset}. */
    public record CopyOffsets(String source, String group, String topic) implements Change {
        @Override
        public String sentence() {
            return "Stop the pull consumers of " + group + ", and give it the offsets of " + source + " in " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return Change.super.isPossible(world) && world.hasGroup(source) && !source.equals(group);
        }

        @Override
        public void run(World world) {
            Topic copied = world.model.topic(topic);
            world.stopMembers(world.model.group(group));
            for (String broker : copied.brokers()) {
                world.tool().copyOffsets(broker, source, group, topic);
                world.model
                        .group(group)
                        .copyFrom(world.model.group(source), copied.queuesOn(broker), world.model.now());
            }
        }
    }

    /** A tool commits an offset, at a share of the queue. */
    public record SetOffset(String group, QueueRef queue, int percent) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Stop the pull consumers of " + group + ", and commit for it at " + percent + "% of " + queue;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Queue target = world.model.queue(queue);
            long offset = target.end() * percent / 100;
            world.stopMembers(world.model.group(group));
            boolean taken = world.tool().commit(group, queue, offset);
            world.note((taken ? "offset " : "ignored offset ") + offset);
            world.model.group(group).committed(target, offset, taken, world.model.now());
        }
    }

    /** {@code pharos dlq resend}. */
    public record Resend(String group) implements Change {
        @Override
        public String sentence() {
            return "Resend the dead letters of " + group;
        }

        @Override
        public void run(World world) {
            world.note(world.model.group(group).retries().deadLetters(world::isUp));
            world.stopPollingMembers(world.model.group(group));
            World.succeed(new DeadLetters(world.admin()).resendAll(group));
            world.model.group(group).retries().resend(world.model::exists, world.model.now());
            new ViewSteps.ListDeadLetters(group).run(world);
        }
    }
}
