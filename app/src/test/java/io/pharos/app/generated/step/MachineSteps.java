package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.app.generated.cluster.Outage;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import java.util.HashMap;
import java.util.Map;

/** What happens to clocks and servers. */
public final class MachineSteps {
    private MachineSteps() {}

    /** Time passes. */
    public record Advance(int minutes) implements Step {
        @Override
        public String sentence() {
            return minutes + " min pass";
        }

        @Override
        public boolean isPossible(World world) {
            return true;
        }

        @Override
        public void run(World world) {
            world.model.advance(Model.minutes(minutes));
        }
    }

    /** A master stops and starts again, while its consumers keep running. */
    public record Restart(String broker, boolean crash) implements Step {
        @Override
        public String sentence() {
            return "The master of " + broker + (crash ? " crashes and starts again" : " restarts");
        }

        @Override
        public boolean isPossible(World world) {
            return world.isUp(broker);
        }

        @Override
        public void run(World world) {
            world.cluster.restart(broker, crash);
            if (crash) {
                world.crashed();
            }
            world.reconnect();
        }
    }

    /** {@code pharos broker elect}, or {@code pharos mirror switch}. */
    public record MoveMaster() implements Step {
        @Override
        public String sentence() {
            return "The other replica becomes the master";
        }

        @Override
        public boolean isPossible(World world) {
            return true;
        }

        @Override
        public void run(World world) {
            world.cluster.moveMaster();
            world.reconnect();
        }
    }

    /** A broker group joins or returns. The operator creates the consumer groups on a new one. */
    public record StartBroker(String broker) implements Step {
        @Override
        public String sentence() {
            return "Broker group " + broker + " starts";
        }

        @Override
        public boolean isPossible(World world) {
            return !world.isUp(broker);
        }

        @Override
        public void run(World world) {
            boolean isNew = !world.cluster.brokers().contains(broker);
            world.cluster.start(broker);
            if (isNew) {
                CatalogSteps.copyUsersAndQuotas(world, broker);
            }
            afterStart(world);
        }

        static void afterStart(World world) {
            CatalogSteps.awaitCatchUp(world);
            world.repeatMissedCommands();
            for (Group group : world.model.groups()) {
                Map<String, String> attributes = new HashMap<>(KeySteps.attributesOf(group.keyLimit(), group.maxRun()));
                if (!group.retries().backoff().isEmpty()) {
                    attributes.put(
                            RetryBackoff.ATTRIBUTE,
                            GroupSteps.delaysOf(group.retries().backoff()));
                }
                World.succeed(
                        new GroupAdmin(world.admin()).create(Scope.ALL, group.name(), group.maxRetries(), attributes));
            }
            world.reconnect();
            world.settle();
            World.TOPICS.forEach(topic -> new ViewSteps.DescribeTopic(topic).run(world));
        }
    }

    /** A broker group stops, and stays down. */
    public record StopBroker(String broker) implements Step {
        @Override
        public String sentence() {
            return "Broker group " + broker + " stops";
        }

        @Override
        public boolean isPossible(World world) {
            return world.isUp(broker);
        }

        @Override
        public void run(World world) {
            // With a name server down, a group that has not reached its peer since that one's restart counts as cut
            // off.
            if (world.cluster.outage() == Outage.NAME_SERVER) {
                CatalogSteps.awaitCatchUp(world);
            }
            world.cluster.stop(broker);
        }
    }

    /** A promotion loses a send-back of a message that the standby has. The consumer keeps running. */
    public record RecoverSendBack(PullSteps.Fail fail) implements Step {
        @Override
        public String sentence() {
            return fail.sentence() + ", a promotion loses that, and the operator resends the saved messages";
        }

        @Override
        public boolean isPossible(World world) {
            return fail.isPossible(world) && world.model.groups().stream().noneMatch(Group::hasUnacknowledged);
        }

        @Override
        public void run(World world) {
            String broker = world.cluster.brokers().get(0);
            world.settle();
            if (world.cluster.has(Settings.TIER)) {
                world.cluster.upload(broker);
            }
            world.cluster.losing(broker, () -> fail.run(world));
            world.reconnect();
            world.cluster.recover();
        }
    }

    /**
     * A power failure, a forced election or the promotion of a standby loses messages that a running consumer has read.
     *
     * @param uncommitted the group gets no offset in the queue if it has none
     */
    public record LoseMessages(String group, QueueRef queue, int count, boolean uncommitted) implements Step.InQueue {
        public LoseMessages(String group, QueueRef queue, int count) {
            this(group, queue, count, false);
        }

        @Override
        public String sentence() {
            return "Consumer 1 of " + group + " pulls all of " + queue + (uncommitted ? " without a first commit" : "")
                    + ", and then " + count + " more that a disaster loses";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.cluster.brokers().size() == 1
                    && world.isRouted(queue)
                    && world.model.topic(queue.topic()).settings().dedupMinutes() == 0
                    && !(world.cluster.hasStandby()
                            && world.model.groups().stream().anyMatch(Group::hasUnacknowledged));
        }

        @Override
        public void run(World world) {
            Queue target = world.model.queue(queue);
            Group reader = world.model.group(group);
            PullSteps.member(world, reader, 1);
            if (!uncommitted || reader.position(target) != null) {
                FinalSteps.pullAll(world, reader, target);
            }
            lose(world, () -> FinalSteps.pullToEnd(world, reader, target));
        }

        /** Sends the messages, lets a consumer read them, and loses them. */
        void lose(World world, Runnable reading) {
            world.settle();
            if (world.cluster.has(Settings.TIER)) {
                // An upload flushes the log, so none may be due before the disaster.
                world.cluster.upload(queue.broker());
            }
            Queue target = world.model.queue(queue);
            long end = target.end();
            world.cluster.losing(queue.broker(), () -> {
                new ProducerSteps.SendSingly(queue, count).run(world);
                world.settle();
                reading.run();
            });
            world.model.lose(target, end);
            world.reconnect();
        }
    }
}
