package io.pharos.app.generated.step;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.generated.client.JavaClient;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Broker groups that join and leave the cluster, and what holds while one is down. */
public final class MembershipSteps {
    private MembershipSteps() {}

    /** {@code pharos broker add}, which also gives the group its share of the slots. */
    static void add(World world, Roster members, BrokerClient broker) {
        CatchUp plan = CatchUp.of(members, broker, Set.of(CatchUp.Flag.ADD_ALL, CatchUp.Flag.EQUAL_USERS));
        World.complete(new KeyMoves(world.admin())
                .joining(plan.broker(), plan.preview().topics(), plan::run));
        world.model.topics().forEach(world.model::keysMoved);
    }

    /** {@code pharos broker add}, for a group that has just started if it was not running. */
    public record AddBroker(String broker) implements Step {
        @Override
        public String sentence() {
            return "Add broker group " + broker;
        }

        @Override
        public boolean isPossible(World world) {
            return world.areAllUp();
        }

        @Override
        public void run(World world) {
            if (!world.isUp(broker)) {
                world.cluster.start(broker);
            }
            Roster members = Roster.read(world.admin());
            add(world, members, members.broker(broker));
            world.model.topics().forEach(topic -> world.model.extend(topic, broker));
            world.reconnect();
            World.TOPICS.forEach(topic -> new ViewSteps.DescribeTopic(topic).run(world));
        }
    }

    /**
     * {@code pharos broker remove}, for a group that is down.
     *
     * @param returns it starts again at once, and so rejoins with its messages. Otherwise its store is lost, and a later group
     *     of that name is a new one
     */
    public record RemoveBroker(String broker, boolean returns) implements Step {
        @Override
        public String sentence() {
            return "Remove broker group " + broker
                    + (returns ? ", which then starts again" : ", and discard its store");
        }

        @Override
        public boolean isPossible(World world) {
            return world.cluster.brokers().contains(broker) && !world.isUp(broker);
        }

        @Override
        public void run(World world) {
            new KeyMoves(world.admin()).retire(broker);
            Roster.read(world.admin()).set(broker, RosterEntry.State.RETIRED);
            if (returns) {
                new StartBroker(broker).run(world);
                Patience.until(
                        "the keys have returned",
                        () -> new KeyMoves(world.admin())
                                .stepToReturn(Set.of(broker))
                                .isEmpty());
                return;
            }
            world.cluster.discard(broker);
            world.awaitedTopics.clear();
            world.model.removeBroker(broker);
            World.TOPICS.forEach(topic -> new ViewSteps.DescribeTopic(topic).run(world));
        }
    }

    /**
     * A Java producer sends with an ordering key whose group is down, and the group returns.
     *
     * @param startsDuring the producer has never seen the group, unless that was running before this step
     */
    public record SendAcrossOutage(QueueRef queue, boolean startsDuring) implements Step.InQueue {
        @Override
        public String sentence() {
            return "While " + queue.broker() + " is down, a " + (startsDuring ? "new" : "running")
                    + " Java producer sends with a key of " + queue + ", and the group returns";
        }

        /** A waiting message that is due would race with the send. */
        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic())
                    && !world.model.topic(topic()).hasSlots()
                    && world.clients.keyLayout(topic()).contains(queue)
                    && world.model.deferred().dueQueues(world.model.now()).isEmpty();
        }

        @Override
        public void run(World world) {
            try (JavaClient client = world.clients.newJava()) {
                if (world.isUp(queue.broker())) {
                    if (!startsDuring) {
                        send(world, client, queue);
                    }
                    world.cluster.stop(queue.broker());
                }
                Send waiting = newSend(world, queue);
                CompletableFuture<Send.Receipt> receipt = client.sendAsync(waiting, world.model.now());
                // The producer has chosen the queue of the first message once this one is stored.
                send(world, client, new QueueRef(topic(), "a", queue.id()));
                Rule.KEYS.check(!receipt.isDone(), () -> "the send has ended with " + receipt.join());
                world.cluster.start(queue.broker());
                sent(world, waiting, receipt.join());
            }
            StartBroker.afterStart(world);
        }

        private static Send newSend(World world, QueueRef to) {
            return new Send(to, List.of(world.model.newMessage()), Send.Timing.NOW, 0, null);
        }

        private static void send(World world, JavaClient client, QueueRef to) {
            Send send = newSend(world, to);
            sent(world, send, client.send(send, world.model.now()));
        }

        /** The Java client has chosen the message's id, so no later step can repeat the send. */
        private static void sent(World world, Send send, Send.Receipt receipt) {
            world.model.sent(send, receipt);
            world.model.sends().remove(send);
        }
    }

    /** A purge or a change of offsets while a group is down. It is refused, and later steps show that it had no effect. */
    public record AttemptWhileDown(Step change) implements Step {
        @Override
        public String sentence() {
            return "While a broker group is down, try this: " + change.sentence();
        }

        @Override
        public String topic() {
            return change.topic();
        }

        @Override
        public String group() {
            return change.group();
        }

        @Override
        public boolean isPossible(World world) {
            return !world.areAllUp()
                    && (topic() == null || world.hasTopic(topic()))
                    && (group() == null || world.hasGroup(group()));
        }

        @Override
        public void run(World world) {
            try {
                change.run(world);
            } catch (AdminException refused) {
                world.note("refused");
                return;
            }
            throw Rule.MEMBERS.broken("the change was not refused");
        }
    }
}
