package io.pharos.app.generated.step;

import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Send;
import java.util.List;
import java.util.stream.Stream;

/** What producers do. */
public final class ProducerSteps {
    private ProducerSteps() {}

    private static void send(World world, Send send) {
        Send.Receipt receipt = world.clients.producerOf(send).send(send, world.model.now());
        world.note(send.messages());
        world.model.sent(send, receipt);
    }

    private static void sendOne(World world, QueueRef queue, Send.Timing timing, int minutes, String idempotencyKey) {
        send(world, new Send(queue, List.of(world.model.newMessage()), timing, minutes, idempotencyKey));
    }

    /** A step that needs only its queue. */
    private interface ToQueue extends Step.InQueue {
        @Override
        default boolean isPossible(World world) {
            return world.isRouted(queue());
        }
    }

    /** Single sends. */
    public record SendSingly(QueueRef queue, int count) implements ToQueue, Step.Sending {
        @Override
        public String sentence() {
            return "Send " + count + " to " + queue;
        }

        @Override
        public void run(World world) {
            for (int i = 0; i < count; i++) {
                sendOne(world, queue, Send.Timing.NOW, 0, null);
            }
        }
    }

    /** One request with several messages. */
    public record SendBatch(QueueRef queue, int count) implements ToQueue, Step.Sending {
        @Override
        public String sentence() {
            return "Send a batch of " + count + " to " + queue;
        }

        @Override
        public void run(World world) {
            List<Message> messages =
                    Stream.generate(world.model::newMessage).limit(count).toList();
            send(world, new Send(queue, messages, Send.Timing.NOW, 0, null));
        }
    }

    /** A new message under a key that others may have. */
    public record SendWithKey(QueueRef queue, String idempotencyKey) implements ToQueue {
        @Override
        public String sentence() {
            return "Send to " + queue + " with the idempotency key " + idempotencyKey;
        }

        @Override
        public boolean isPossible(World world) {
            return ToQueue.super.isPossible(world) && world.clients.canCompareReceipts(topic());
        }

        @Override
        public void run(World world) {
            sendOne(world, queue, Send.Timing.NOW, 0, idempotencyKey);
        }
    }

    /** A message with a delay level. */
    public record SendDelayed(QueueRef queue, int level) implements ToQueue {
        @Override
        public String sentence() {
            return "Send to " + queue + " with the delay level of " + level + " min";
        }

        @Override
        public void run(World world) {
            sendOne(world, queue, Send.Timing.DELAYED, level, null);
        }
    }

    /** A message with a timer. */
    public record SendTimed(QueueRef queue, int minutes) implements ToQueue {
        @Override
        public String sentence() {
            return "Send to " + queue + " with a timer of " + minutes + " min";
        }

        @Override
        public void run(World world) {
            sendOne(world, queue, Send.Timing.TIMED, minutes, null);
        }
    }

    /** The start of a transaction. */
    public record SendHalf(QueueRef queue) implements ToQueue {
        @Override
        public String sentence() {
            return "Send a half message to " + queue;
        }

        @Override
        public void run(World world) {
            sendOne(world, queue, Send.Timing.HALF, 0, null);
        }
    }

    /** What a client does when it has got no response. */
    public record RepeatSend(int age) implements Step {
        @Override
        public String sentence() {
            return "Repeat " + Picks.text(age, "send");
        }

        private static List<Send> candidates(World world) {
            return world.model.sends().stream()
                    .filter(send -> send.timing() != Send.Timing.HALF && world.isRouted(send.queue()))
                    .filter(world.clients::canRepeat)
                    .toList();
        }

        @Override
        public boolean isPossible(World world) {
            return !candidates(world).isEmpty();
        }

        @Override
        public void run(World world) {
            send(world, Picks.pick(candidates(world), age));
        }
    }

    /** A consumer of Apache RocketMQ's client sends a message that it has received to its queue again. */
    public record Requeue(int age) implements Step {
        @Override
        public String sentence() {
            return "A consumer sends " + Picks.text(age, "single message") + " to its queue again";
        }

        private static List<Send> candidates(World world) {
            return world.model.sends().stream()
                    .filter(send ->
                            send.timing() == Send.Timing.NOW && send.messages().size() == 1)
                    .filter(send -> send.idempotencyKey() == null && world.isRouted(send.queue()))
                    .toList();
        }

        @Override
        public boolean isPossible(World world) {
            return !candidates(world).isEmpty();
        }

        @Override
        public void run(World world) {
            Send send = Picks.pick(candidates(world), age);
            world.note(send.messages());
            world.model.sentAnew(send, world.producer().requeue(send, world.model.now()));
        }
    }

    private static List<Deferred> reachable(World world, Send.Timing timing) {
        return world.model.deferred().of(timing).stream()
                .filter(message -> world.isUp(message.send().queue().broker()))
                .toList();
    }

    /** Cancels a timer, which may have ended already. */
    public record Recall(int age) implements Step {
        @Override
        public String sentence() {
            return "Recall " + Picks.text(age, "timed message");
        }

        @Override
        public boolean isPossible(World world) {
            return !reachable(world, Send.Timing.TIMED).isEmpty();
        }

        @Override
        public void run(World world) {
            Deferred timer = Picks.pick(reachable(world, Send.Timing.TIMED), age);
            world.note(timer.message());
            timer.recalled(world.clients.recall(timer));
        }
    }

    /** Ends a transaction, which may have ended already. */
    public record Decide(int age, boolean commit) implements Step {
        @Override
        public String sentence() {
            return (commit ? "Commit " : "Roll back ") + Picks.text(age, "transaction");
        }

        @Override
        public boolean isPossible(World world) {
            return !reachable(world, Send.Timing.HALF).isEmpty();
        }

        @Override
        public void run(World world) {
            Deferred half = Picks.pick(reachable(world, Send.Timing.HALF), age);
            world.note(half.message());
            half.decided(commit, world.producer().decide(half, commit), world.model.now());
        }
    }
}
