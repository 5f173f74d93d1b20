package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.message.TransactionAdmin;
import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.client.JavaClient;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Member;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.MachineSteps.LoseMessages;
import io.pharos.app.generated.step.ProducerSteps.SendBatch;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The choice of a program's client, and what only one client does. */
public final class ClientSteps {

    private ClientSteps() {}

    /** The later sends and pops use this client where it can express them. It comes before the first send. */
    public record UseClient(Clients.Kind kind) implements Step {
        @Override
        public String sentence() {
            return "The applications use the client " + kind;
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.sends().isEmpty();
        }

        @Override
        public void run(World world) {
            world.clients.use(kind);
        }
    }

    /** A polling consumer of the Java client starts, reads all queues of the route, commits and stops. */
    public record PollAll(String group, String topic) implements Step {
        @Override
        public String sentence() {
            return "Stop the consumers of " + group + ", and let a Java consumer poll all of " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            // The pull that ends a reset runs in the background, and nothing shows when it has arrived.
            return world.hasGroup(group)
                    && world.hasTopic(topic)
                    && world.areAllUp()
                    && !world.model.group(group).waitsForMoves(world.model.topic(topic))
                    && world.model.topic(topic).queues().stream()
                            .map(world.model.group(group)::position)
                            .noneMatch(position -> position != null && position.isResetPending());
        }

        @Override
        public void run(World world) {
            try (JavaClient.Polling consumer = start(world, world.clients.java())) {
                commitAll(world, consumer);
            }
        }

        private List<Queue> queues(World world) {
            return world.clients.route(topic).stream().map(world.model::queue).toList();
        }

        /** Starts the consumer, and checks what it reads up to the end. */
        private JavaClient.Polling start(World world, JavaClient client) {
            Group reader = world.model.group(group);
            boolean fromLatest = reader.application().fromLatest();
            world.stopMembers(reader);
            world.endPops(reader);
            world.endInheritedPops(reader);
            Member member = reader.join(1);
            reader.subscribed(world.model.topic(topic), List.of(), true, world.model.now());
            JavaClient.Polling consumer = client.startPolling(group, topic, fromLatest);
            for (Queue queue : queues(world)) {
                long start = consumer.position(queue.ref());
                reader.checkStart(world.model.topic(topic), queue, fromLatest, start, world.model.now());
                member.takeOver(queue, start);
            }
            List<Delivery> deliveries = pollToEnd(world, consumer);
            world.note(deliveries.size() + " messages");
            deliveries.forEach(delivery ->
                    member.pulled(world.model.queue(delivery.queue()), delivery.offset(), List.of(delivery), 1, false));
            queues(world).forEach(queue -> member.pulled(queue, queue.end(), List.of(), 1, false));
            reader.leave(1);
            return consumer;
        }

        private List<Delivery> pollToEnd(World world, JavaClient.Polling consumer) {
            List<Delivery> deliveries = new ArrayList<>();
            world.eventually(() -> {
                for (Queue queue : queues(world)) {
                    while (consumer.position(queue.ref()) < queue.end()) {
                        Rule.PULL.check(
                                deliveries.addAll(consumer.poll()), () -> "nothing before the end of " + queue.ref());
                    }
                }
            });
            return deliveries;
        }

        /** After a break, a commit counts only once the consumer has pulled again. */
        private void commitAll(World world, JavaClient.Polling consumer) {
            for (Queue queue : queues(world)) {
                world.eventually(() -> {
                    pollToEnd(world, consumer);
                    consumer.commit(queue.ref());
                    Rule.COMMIT.expect(
                            "the offset in " + queue.ref(), world.tool().offset(group, queue.ref()), queue.end());
                });
                world.model.group(group).committed(queue, queue.end(), true, world.model.now());
            }
        }
    }

    /** A polling consumer of the Java client keeps running through another step. It may receive old messages again, and must skip no new one. */
    public record WhileJavaPolls(String group, QueueRef queue, Step meanwhile, int count) implements Step.InQueue {
        @Override
        public String sentence() {
            return "A Java consumer of " + group + " polls all of " + topic() + ", and then " + count
                    + " new messages in " + queue + ". Meanwhile: "
                    + (meanwhile instanceof LoseMessages
                            ? "A disaster loses messages that it has read"
                            : meanwhile.sentence())
                    + (meanwhile instanceof DeleteTopic ? ", and create it again" : "");
        }

        @Override
        public boolean isPossible(World world) {
            return new PollAll(group, topic()).isPossible(world)
                    && world.isRouted(queue)
                    && world.model.topic(topic()).brokers().containsAll(world.cluster.brokers())
                    && meanwhile.isPossible(world);
        }

        @Override
        public void run(World world) {
            PollAll polling = new PollAll(group, topic());
            try (JavaClient client = world.clients.newJava()) {
                JavaClient.Polling consumer = polling.start(world, client);
                polling.commitAll(world, consumer);
                disturb(world, () -> polling.pollToEnd(world, consumer));
                new SendBatch(queue, count).run(world);
                Set<Message> missing = new TreeSet<>(world.model.sends().get(0).messages());
                world.eventually(() -> {
                    consumer.poll().forEach(delivery -> missing.remove(delivery.message()));
                    Rule.PULL.check(missing.isEmpty(), () -> missing + " did not arrive");
                });
                polling.commitAll(world, consumer);
            }
        }

        private void disturb(World world, Runnable reading) {
            Topic.Settings settings = world.model.topic(topic()).settings();
            if (meanwhile instanceof LoseMessages loss) {
                loss.lose(world, reading);
            } else {
                meanwhile.run(world);
            }
            if (!world.hasTopic(topic())) {
                new CreateTopic(topic(), settings).run(world);
            }
        }
    }

    /** A producer of the Java client connects, and its checker decides all open transactions. */
    public record AnswerChecks(boolean commit) implements Step {
        @Override
        public String sentence() {
            return "A producer connects, 1 min passes, and the producer answers all transaction checks with "
                    + (commit ? "commit" : "rollback");
        }

        @Override
        public boolean isPossible(World world) {
            // A check that must read tiered storage is repeated only after the clock has moved.
            return world.areAllUp() && !open(world).isEmpty() && !world.cluster.has(Settings.TIER);
        }

        @Override
        public void run(World world) {
            List<Deferred> open = open(world);
            try (JavaClient client = world.clients.newJava()) {
                client.answerChecks(
                        commit,
                        open.stream()
                                .map(half -> half.topic().name())
                                .distinct()
                                .toList());
                awaitProducer(world, open, true);
                world.model.advance(Model.minutes(1));
                world.cluster.settle();
                world.eventually(() -> Rule.TRANSACTION.expect(
                        "the open transactions",
                        World.complete(new TransactionAdmin(world.admin()).list(Scope.ALL, null, null, 1)),
                        List.of()));
                open.forEach(half -> half.decided(commit, true, world.model.now()));
            }
            awaitProducer(world, open, false);
        }

        private static List<Deferred> open(World world) {
            return world.model.deferred().of(Send.Timing.HALF).stream()
                    .filter(Deferred::isPending)
                    .toList();
        }

        private static void awaitProducer(World world, List<Deferred> open, boolean isConnected) {
            open.forEach(half -> Patience.until(
                    "the producer has come or gone",
                    () -> world.tool().hasProducer(half.send().queue().broker()) == isConnected));
        }
    }
}
