package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.app.generated.client.RawPopConsumer;
import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Disagreement;
import io.pharos.app.generated.model.Lanes;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import io.pharos.protocol.route.Names;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Canaries of a group of their own. Each consumer runs for one step, and a lane stays open until a step closes it. */
public final class LaneSteps {
    /** The first lane selects by a tag, and the others take percentages. */
    public static final List<String> LANES = List.of("shipping-tagged", "shipping-a", "shipping-b");

    private static final int MAX_RETRIES = 1_000;

    private LaneSteps() {}

    /** What a consumer does with its messages. */
    public enum Handling {
        FINISHES,
        ABANDONS,
        FAILS_THE_FIRST
    }

    private static RawPullConsumer consumer(World world, String group, boolean polling) {
        return new RawPullConsumer(world.wire(group), group, 1, polling);
    }

    private static void createBase(World world) {
        World.succeed(new GroupAdmin(world.admin()).create(Scope.ALL, Lanes.BASE, MAX_RETRIES));
    }

    private static boolean exists(World world, String group) {
        return group.equals(Lanes.BASE)
                ? world.model.lanes().isInUse()
                : world.model.lanes().names().contains(group);
    }

    /** Creates a lane or changes its share, and starts a consumer of a topic. */
    public record OpenLane(String lane, String topic, int percent, boolean pops) implements Step {
        @Override
        public String sentence() {
            return "Open lane " + lane + " in " + topic + (isByTag() ? "" : " with " + percent + "%");
        }

        private boolean isByTag() {
            return lane.equals(LANES.get(0));
        }

        @Override
        public boolean isPossible(World world) {
            return world.areAllUp() && world.hasTopic(topic);
        }

        @Override
        public void run(World world) {
            Lanes lanes = world.model.lanes();
            lanes.use(pops);
            lanes.follow(world.model);
            createBase(world);
            Map<String, String> attributes = new HashMap<>(Map.of("lane.of", Lanes.BASE, "lane.idle.seconds", "86400"));
            attributes.put(
                    isByTag() ? "lane.match" : "lane.percent", isByTag() ? "TAGS=even" : Integer.toString(percent));
            GroupAdmin groups = new GroupAdmin(world.admin());
            World.succeed(
                    exists(world, lane)
                            ? groups.update(Scope.ALL, lane, MAX_RETRIES, attributes)
                            : groups.create(Scope.ALL, lane, MAX_RETRIES, attributes));
            RawPullConsumer consumer = consumer(world, lane, true);
            world.cluster.running().forEach(broker -> consumer.heartbeat(broker, List.of(topic)));
            World.succeed(new LaneAdmin(world.admin()).setClosed(Scope.ALL, lane, false));
            for (String broker : world.model.topic(topic).brokers()) {
                world.eventually(() -> Rule.LANES.check(
                        world.cluster.stores().master(broker).lanes(lane).stream()
                                .anyMatch(row -> row.group().equals(lane)
                                        && row.openTopics().contains(topic)),
                        () -> "the lane has not opened on " + broker));
            }
            consumer.stop(world.cluster.running());
            lanes.opened(lane, isByTag() ? Lanes.BY_TAG : percent, world.model.topic(topic));
        }
    }

    /** {@code pharos group close} or {@code delete}. A running push consumer of the base group gets copies. */
    public record CloseLane(String lane, boolean deletes, boolean baseRuns) implements Step {
        @Override
        public String sentence() {
            return (deletes ? "Delete" : "Close") + " lane " + lane + (baseRuns ? " while its base group runs" : "");
        }

        @Override
        public boolean isPossible(World world) {
            return world.areAllUp() && exists(world, lane);
        }

        @Override
        public void run(World world) {
            RawPullConsumer base = consumer(world, Lanes.BASE, false);
            if (baseRuns && !world.model.lanes().pops()) {
                createBase(world);
                world.cluster.running().forEach(broker -> base.heartbeat(broker, World.TOPICS));
            }
            World.succeed(
                    deletes
                            ? new GroupAdmin(world.admin()).delete(null, lane)
                            : new LaneAdmin(world.admin()).setClosed(Scope.ALL, lane, true));
            base.stop(world.cluster.running());
            world.model.lanes().closed(lane);
            if (deletes) {
                world.model.lanes().names().remove(lane);
            }
        }
    }

    /** The base group or an open lane reads some messages of a queue, and its retries. Its lag must then be right. */
    public record ReadInLane(String reader, QueueRef queue, int max, Handling handling) implements Step.InQueue {
        @Override
        public String sentence() {
            return reader + " reads " + max + " of " + queue + ", and "
                    + handling.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        @Override
        public boolean isPossible(World world) {
            return exists(world, reader)
                    && world.isRouted(queue)
                    && (reader.equals(Lanes.BASE)
                            || world.model.lanes().isOpen(reader, world.model.topic(topic()), queue.broker()));
        }

        @Override
        public void run(World world) {
            createBase(world);
            read(world);
            world.eventually(() ->
                    world.cluster.stores().master(queue.broker()).lag(reader, topic()).orElseThrow().stream()
                            .filter(row -> row.queueId() == queue.id())
                            .forEach(row ->
                                    world.model.lanes().checkLag(reader, world.model.queue(queue), row.unconsumed())));
        }

        private int read(World world) {
            if (world.model.lanes().pops()) {
                return pop(world);
            }
            String retries = Names.RETRY + reader;
            boolean hasRetries = !world.cluster
                    .stores()
                    .master(queue.broker())
                    .topics(Set.of(retries))
                    .isEmpty();
            int count = pull(world, queue, handling)
                    + (hasRetries ? pull(world, new QueueRef(retries, queue.broker(), 0), Handling.FINISHES) : 0);
            world.wire(reader).disconnect();
            return count;
        }

        private int pull(World world, QueueRef from, Handling how) {
            RawPullConsumer consumer = consumer(world, reader, true);
            consumer.takeOver(from, false);
            List<Delivery> deliveries = consumer.pull(from, max).deliveries();
            for (int i = 0; i < deliveries.size(); i++) {
                if (!check(world, deliveries, i, how) && how == Handling.FAILS_THE_FIRST) {
                    consumer.sendBack(deliveries.get(i), false);
                    world.model.lanes().sentBack(world.model.queue(from), deliveries.get(i));
                }
            }
            Rule.COMMIT.check(
                    how == Handling.ABANDONS || consumer.commit(from),
                    () -> "the commit in " + from + " was not stored");
            return deliveries.size();
        }

        private int pop(World world) {
            RawPopConsumer consumer = new RawPopConsumer(world.wire(reader), reader, topic(), queue.broker());
            List<Delivery> deliveries = consumer.pop(queue.id(), max, 1);
            deliveries.stream()
                    .filter(delivery -> !delivery.isFromRetryTopic())
                    .forEach(delivery ->
                            world.model.lanes().popped(world.model.queue(queue), delivery, world.model.now()));
            for (int i = 0; i < deliveries.size(); i++) {
                Delivery delivery = deliveries.get(i);
                Rule.RECEIPT.check(
                        check(world, deliveries, i, handling)
                                ? consumer.acknowledge(delivery)
                                : consumer.changeInvisibleTime(delivery, 0, false),
                        () -> "the receipt of " + delivery + " was refused");
            }
            world.wire(reader).disconnect();
            return deliveries.size();
        }

        /** Returns whether the consumer finishes the message. */
        private boolean check(World world, List<Delivery> deliveries, int index, Handling how) {
            Delivery delivery = deliveries.get(index);
            boolean finishes = how == Handling.FINISHES || (how == Handling.FAILS_THE_FIRST && index > 0);
            world.note(delivery);
            world.model
                    .lanes()
                    .delivered(
                            reader,
                            delivery.isFromRetryTopic() ? null : world.model.queue(delivery.queue()),
                            delivery,
                            finishes);
            return finishes;
        }
    }

    /** {@code pharos group reset} of the base group or a lane, to the oldest messages. */
    public record ResetInLane(String reader, String topic) implements Step {
        @Override
        public String sentence() {
            return "Reset " + reader + " to the start of " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return world.areAllUp()
                    && exists(world, reader)
                    && world.hasTopic(topic)
                    && (reader.equals(Lanes.BASE)
                            || world.model.topic(topic).brokers().stream()
                                    .allMatch(broker ->
                                            world.model.lanes().isOpen(reader, world.model.topic(topic), broker)));
        }

        @Override
        public void run(World world) {
            createBase(world);
            World.succeed(new OffsetReset(world.admin(), Scope.ALL, reader, topic, Instant.EPOCH).apply());
            world.model
                    .topic(topic)
                    .queues()
                    .forEach(queue -> world.model.lanes().reset(reader, queue));
        }
    }

    /** After the lanes are deleted, the base group gets exactly what nobody has finished. */
    public record FinishLanes() implements Step {
        @Override
        public String sentence() {
            return "Delete the lanes, and let " + Lanes.BASE + " consume the rest";
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.lanes().isInUse();
        }

        @Override
        public void run(World world) {
            createBase(world);
            List.copyOf(world.model.lanes().names()).forEach(lane -> new CloseLane(lane, true, false).run(world));
            List<Disagreement> faults = new ArrayList<>();
            // Retries reach a group that pops in the background. A wrong delivery must not be tried again.
            world.eventually(() -> {
                try {
                    world.model.topics().forEach(topic -> readAll(world, topic));
                } catch (Disagreement fault) {
                    faults.add(fault);
                    return;
                }
                Rule.LANES.expect(
                        "the messages that nobody got", world.model.lanes().owed(), List.of());
            });
            if (!faults.isEmpty()) {
                throw faults.get(0);
            }
        }

        private static void readAll(World world, Topic topic) {
            for (Queue queue : topic.queues()) {
                ReadInLane step = new ReadInLane(Lanes.BASE, queue.ref(), 32, Handling.FINISHES);
                boolean hasMore = topic.isReadable(queue);
                while (hasMore) {
                    hasMore = step.read(world) > 0;
                }
            }
        }
    }
}
