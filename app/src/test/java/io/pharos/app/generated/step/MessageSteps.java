package io.pharos.app.generated.step;

import io.pharos.admin.internal.message.MessageTrace;
import io.pharos.admin.internal.message.MessageTracer;
import io.pharos.app.generated.client.Messages;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Position;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.protocol.broker.Subscription;
import java.util.List;

/** Views that select or follow single messages. */
public final class MessageSteps {

    private MessageSteps() {}

    /** A tool reads a queue with a filter for the tag of the odd messages. */
    public record ReadFiltered(QueueRef queue, boolean sql) implements ViewSteps.View, Step.InQueue {
        @Override
        public String sentence() {
            return "Read " + queue + " with " + (sql ? "an SQL" : "a tag") + " filter";
        }

        @Override
        public boolean isPossible(World world) {
            return world.isRouted(queue);
        }

        @Override
        public void check(World world) {
            String master = world.cluster.masterAddress(queue.broker());
            List<Message> seen = sql
                    ? world.tool().read(master, queue, 0, Subscription.SQL92, "TAGS = 'odd'")
                    : world.tool().read(master, queue, 0, Subscription.TAG, "odd");
            Rule.FILTER.expect(
                    "the messages",
                    seen,
                    world.model.queue(queue).messages().stream()
                            .filter(message -> Messages.tagOf(message).equals("odd"))
                            .toList());
        }
    }

    /** {@code pharos message trace --key}, for any message that was sent, also one that is deleted or has expired. */
    public record Trace(String topic, int age) implements ViewSteps.View {
        @Override
        public String sentence() {
            return "Trace in " + topic + " the key of " + Picks.text(age, "send");
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic) && !world.model.sends().isEmpty() && world.areAllUp();
        }

        @Override
        public void check(World world) {
            Message wanted = Picks.pick(Picks.pick(world.model.sends(), age).messages(), age);
            List<MessageTrace.Step> events = World.complete(
                            new MessageTracer(world.admin(), null).trace(topic, Messages.keyOf(wanted), false))
                    .stream()
                    .flatMap(trace -> trace.steps().stream())
                    .toList();
            List<Queue> copies = world.model.topic(topic).queues().stream()
                    .flatMap(queue ->
                            queue.messages().stream().filter(wanted::equals).map(copy -> queue))
                    .toList();
            // The record in which a message has waited can outlast it, and keeps its timeline.
            if (!copies.isEmpty()
                    || events.stream().noneMatch(event -> event.event().equals("waiting"))) {
                Rule.TRACE.expect(
                        "whether " + wanted + " is stored",
                        events.stream().anyMatch(event -> event.event().equals("stored")),
                        !copies.isEmpty());
            }
            if (copies.size() == 1) {
                // A timeline also has the expired copies of a repeated send. Each has a state, and they come first.
                boolean hasExpiredCopies = events.stream()
                                .filter(event -> event.event().equals("stored"))
                                .count()
                        > 1;
                for (Group group : world.model.groups()) {
                    check(
                            group,
                            copies.get(0),
                            wanted,
                            events.stream()
                                    .filter(event -> group.name().equals(event.group()))
                                    .map(MessageTrace.Step::event)
                                    .toList(),
                            hasExpiredCopies);
                }
            }
        }

        /** The state of a message that the group has never failed. */
        private static void check(
                Group group, Queue queue, Message message, List<String> all, boolean hasExpiredCopies) {
            Position position = group.position(queue);
            if (position == null || all.contains("retried") || all.contains("dead")) {
                return;
            }
            List<String> events = hasExpiredCopies ? all.subList(Math.max(0, all.size() - 1), all.size()) : all;
            Rule.TRACE.expect(
                    "whether " + group.name() + " has passed " + message + " by " + events,
                    events.contains("consumed") || events.contains("passed"),
                    position.hasPassed(queue.first() + queue.messages().indexOf(message)));
            Rule.TRACE.check(
                    !events.contains("consumed")
                            || group.hasPulled(message)
                            || group.application().polling(),
                    () -> group.name() + " has never received " + message + ", which is shown as consumed");
        }
    }
}
