package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.app.generated.client.RawPopConsumer;
import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.HeldQueue;
import io.pharos.app.generated.model.Lifetimes;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Send;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Messages that expire, and messages that wait for their group. Each step has a topic and a group of its own, and deletes them. */
public final class LifetimeSteps {
    /** The topic attributes that these steps check. */
    public static final List<String> ATTRIBUTES = List.of("message.ttl", "keep.groups", "keep.max.age");

    private static final String TOPIC = "codes";
    private static final String GROUP = "sms";
    private static final int SHORT_MINUTES = 6;
    private static final int DEFAULT_MINUTES = 15;

    /** Longer than a first retry waits, and than a pop's invisible time. */
    private static final int RETRY_MINUTES = 4;

    private static final int HOLD_STEP_MINUTES = 65;

    private LifetimeSteps() {}

    /** What happens within a step. */
    public enum Event {
        /** With the topic's time to live, in a batch of two. */
        SEND,
        /** With a shorter one. */
        SEND_SHORT,
        CONSUME,
        /** The group fails on its first deliveries, and their retries become due. */
        FAIL,
        WAIT,
        /** The group reads while the brokers distrust a jump of their clock. */
        JUMP,
        RESTART,
        CRASH,
        /** Only where there is another replica. */
        FAILOVER
    }

    private static void create(World world, Map<String, String> ofGroup, Map<String, String> ofTopic) {
        World.succeed(new GroupAdmin(world.admin()).create(Scope.ALL, GROUP, 16, ofGroup));
        World.succeed(
                new TopicAdmin(world.admin()).create(Scope.ALL, TOPIC, new TopicChange(1, 1, null, null, ofTopic)));
    }

    private static void deleteGroup(World world) {
        world.wire(GROUP).disconnect();
        World.succeed(new GroupAdmin(world.admin()).delete(null, GROUP));
    }

    private static void disturb(World world, Event event, String broker) {
        world.run(
                event == Event.FAILOVER
                        ? new MachineSteps.MoveMaster()
                        : new MachineSteps.Restart(broker, event == Event.CRASH));
    }

    /** A group reads a topic with a time to live. */
    public record ExpireMessages(String broker, boolean pops, boolean makesLetters, boolean batched, List<Event> events)
            implements Step {
        @Override
        public String sentence() {
            return "A group " + (makesLetters ? "with dead letters " : "") + (pops ? "pops" : "pulls") + " a "
                    + (batched ? "batch " : "") + "topic with a time to live on " + broker + ": " + events;
        }

        @Override
        public boolean isPossible(World world) {
            return world.isUp(broker)
                    && new RetentionSteps.PassLongTime(DEFAULT_MINUTES * events.size(), false).isPossible(world);
        }

        @Override
        public void run(World world) {
            create(
                    world,
                    Map.of("ttl.dead.letter", Boolean.toString(makesLetters)),
                    Map.of("message.ttl", DEFAULT_MINUTES + "m", "queue.type", batched ? "BatchCQ" : "SimpleCQ"));
            RawPullConsumer creator = new RawPullConsumer(world.wire(GROUP), GROUP, 1, false);
            creator.heartbeat(broker, List.of(TOPIC));
            creator.stop(List.of(broker));
            Lifetimes model = new Lifetimes();
            for (Event event : events) {
                world.model.advance(World.STEP_MILLIS);
                switch (event) {
                    case SEND, SEND_SHORT -> send(world, model, event == Event.SEND_SHORT);
                    case CONSUME, FAIL -> consume(world, model, event == Event.FAIL);
                    case WAIT -> world.run(new MachineSteps.Advance(RETRY_MINUTES));
                    case JUMP -> consumeAfterJump(world, model);
                    default -> disturb(world, event, broker);
                }
            }
            world.run(new MachineSteps.Advance(RETRY_MINUTES));
            world.eventually(() -> {
                consume(world, model, false);
                model.checkLetters(letters(world), makesLetters, world.model.now());
            });
            deleteGroup(world);
            World.succeed(new TopicAdmin(world.admin()).delete(null, TOPIC));
        }

        private void send(World world, Lifetimes model, boolean isShort) {
            List<Message> messages = Stream.generate(world.model::newMessage)
                    .limit(isShort ? 1 : 2)
                    .toList();
            Send send = new Send(new QueueRef(TOPIC, broker, 0), messages, Send.Timing.NOW, 0, null);
            long now = world.model.now();
            if (isShort) {
                world.producer().sendWithTimeToLive(send, SHORT_MINUTES, now);
            } else {
                world.producer().send(send, now);
            }
            messages.forEach(message -> model.sent(message, isShort ? SHORT_MINUTES : DEFAULT_MINUTES, now));
        }

        private void consume(World world, Lifetimes model, boolean fails) {
            List<Message> received = new ArrayList<>();
            long now = world.model.now();
            world.eventually(() -> {
                received.addAll(receive(world, model, fails));
                model.checkNoneEarly(received, now);
            });
            model.checkNoneLate(received, now);
            if (fails) {
                world.run(new MachineSteps.Advance(RETRY_MINUTES));
            }
        }

        private void consumeAfterJump(World world, Lifetimes model) {
            List<Message> received = new ArrayList<>();
            long before = world.model.now();
            RetentionSteps.PassLongTime.holdJumps(world, "86400");
            world.model.advance(Model.minutes(DEFAULT_MINUTES));
            world.settle();
            world.eventually(() -> {
                received.addAll(receive(world, model, false));
                model.checkNoneEarly(received, before);
            });
            RetentionSteps.PassLongTime.holdJumps(world, "0");
            RetentionSteps.followExpiry(world, DEFAULT_MINUTES);
        }

        /** Receives all that the broker offers now. */
        private List<Message> receive(World world, Lifetimes model, boolean fails) {
            Predicate<Delivery> isFailing = delivery -> fails && delivery.retries() == 0;
            List<Delivery> all = new ArrayList<>();
            if (pops) {
                RawPopConsumer consumer = new RawPopConsumer(world.wire(GROUP), GROUP, TOPIC, broker);
                all.addAll(consumer.popAs("only"));
                all.stream().filter(isFailing.negate()).forEach(consumer::acknowledge);
            } else {
                RawPullConsumer consumer = new RawPullConsumer(world.wire(GROUP), GROUP, 1, true);
                for (String topic : List.of(TOPIC, "%RETRY%" + GROUP)) {
                    QueueRef queue = new QueueRef(topic, broker, 0);
                    consumer.takeOver(queue, false);
                    List<Delivery> pulled = consumer.pull(queue, 32).deliveries();
                    pulled.stream().filter(isFailing).forEach(failed -> consumer.sendBack(failed, false));
                    consumer.commit(queue);
                    all.addAll(pulled);
                }
            }
            all.stream().filter(isFailing.negate()).map(Delivery::message).forEach(model::finished);
            return all.stream().map(Delivery::message).toList();
        }

        private List<Message> letters(World world) {
            QueueRef queue = new QueueRef("%DLQ%" + GROUP, broker, 0);
            return world.cluster.stores().master(broker).topics().containsKey(queue.topic())
                    ? world.tool().read(world.cluster.masterAddress(broker), queue, 0)
                    : List.of();
        }
    }

    /** A topic with a short retention keeps a group's messages, until that group is deleted. */
    public record KeepMessages(String broker, List<Event> events) implements Step {
        @Override
        public String sentence() {
            return "A topic on " + broker + " keeps the unread messages of a group: " + events;
        }

        @Override
        public boolean isPossible(World world) {
            int waits = 1 + Collections.frequency(events, Event.WAIT);
            return world.isUp(broker)
                    && new RetentionSteps.PassLongTime(HOLD_STEP_MINUTES * waits, false).isPossible(world);
        }

        @Override
        public void run(World world) {
            create(
                    world,
                    Map.of(),
                    Map.of(
                            "reserve.time",
                            Integer.toString(HeldQueue.RETENTION_HOURS),
                            "keep.groups",
                            GROUP,
                            "keep.max.age",
                            HeldQueue.MAX_AGE_HOURS + "h"));
            QueueRef queue = new QueueRef(TOPIC, broker, 0);
            HeldQueue model = new HeldQueue();
            for (Event event : events) {
                world.model.advance(World.STEP_MILLIS);
                switch (event) {
                    case SEND, SEND_SHORT -> {
                        Send send = new Send(queue, List.of(world.model.newMessage()), Send.Timing.NOW, 0, null);
                        world.producer().send(send, world.model.now());
                        model.sent(world.model.now());
                    }
                    case CONSUME -> world.tool().commit(GROUP, queue, model.consumeOne());
                    case WAIT -> pass(world, model, queue);
                    // Neither moves the group's offset.
                    case FAIL, JUMP -> {}
                    default -> disturb(world, event, broker);
                }
            }
            deleteGroup(world);
            model.groupDeleted();
            pass(world, model, queue);
            World.succeed(new TopicAdmin(world.admin()).delete(null, TOPIC));
        }

        private static void pass(World world, HeldQueue model, QueueRef queue) {
            world.run(new MachineSteps.Advance(HOLD_STEP_MINUTES));
            world.cluster.expire();
            model.observed(world.tool().firstOffset(queue), world.model.now());
        }
    }
}
