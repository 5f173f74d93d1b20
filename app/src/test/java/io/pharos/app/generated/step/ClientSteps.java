package io.pharos.app.generated.step;

import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.client.JavaClient;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Member;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.Rule;
import java.util.ArrayList;
import java.util.List;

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
            return world.clients.kind() == Clients.Kind.JAVA
                    && world.hasGroup(group)
                    && world.hasTopic(topic)
                    && world.areAllUp()
                    && world.model.topic(topic).queues().stream()
                            .map(world.model.group(group)::position)
                            .noneMatch(position -> position != null && position.isResetPending());
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            List<Queue> queues =
                    world.clients.route(topic).stream().map(world.model::queue).toList();
            boolean fromLatest = reader.application().fromLatest();
            world.stopMembers(reader);
            Member member = reader.join(1);
            try (JavaClient.Polling consumer = world.clients.java().startPolling(group, topic, fromLatest)) {
                for (Queue queue : queues) {
                    long start = consumer.position(queue.ref());
                    reader.checkStart(world.model.topic(topic), queue, fromLatest, start);
                    member.startAt(queue.ref(), start);
                }
                pollToEnd(world, consumer, member, queues);
                for (Queue queue : queues) {
                    consumer.commit(queue.ref());
                    reader.committed(
                            queue,
                            queue.end(),
                            world.tool().offset(group, queue.ref()) == queue.end(),
                            world.model.now());
                }
            }
            reader.leave(1);
        }

        private static void pollToEnd(World world, JavaClient.Polling consumer, Member member, List<Queue> queues) {
            List<Delivery> deliveries = new ArrayList<>();
            world.eventually(() -> {
                for (Queue queue : queues) {
                    while (consumer.position(queue.ref()) < queue.end()) {
                        Rule.PULL.check(
                                deliveries.addAll(consumer.poll()), () -> "nothing before the end of " + queue.ref());
                    }
                }
            });
            world.note(deliveries.size() + " messages");
            deliveries.forEach(delivery ->
                    member.pulled(world.model.queue(delivery.queue()), delivery.offset(), List.of(delivery), 1));
            queues.forEach(queue -> member.pulled(queue, queue.end(), List.of(), 1));
        }
    }
}
