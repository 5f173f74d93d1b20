package io.pharos.app.generated.step;

import static io.pharos.app.generated.client.KeyedApplication.GROUP;
import static io.pharos.app.generated.client.KeyedApplication.TOPIC;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.Undrain;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.order.OrderedStops;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.app.generated.client.KeyedApplication;
import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.KeyOrder;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.base.Clock;
import io.pharos.client.internal.Route;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/**
 * An application with keys, and the commands that move them. A drain concerns every topic, and the other steps choose their queues
 * themselves, so these steps have programs of their own.
 */
public final class MoveSteps {
    private static final int KEYS = 8;
    private static final int INVISIBLE_MINUTES = 600;

    private MoveSteps() {}

    static final class State {
        final KeyedApplication application;
        final KeyOrder order = new KeyOrder();
        final Set<String> drained = new TreeSet<>();

        /** The responses that the consumer works on, the oldest first. */
        final List<List<Delivery>> held = new ArrayList<>();

        int readQueues;

        State(KeyedApplication application, int queues) {
            this.application = application;
            readQueues = queues;
        }
    }

    private interface OfApplication extends Step {
        @Override
        default boolean isPossible(World world) {
            return world.moves != null;
        }
    }

    private static boolean receive(World world, String broker, int max) {
        List<Delivery> response = world.moves.application.receive(broker, max, INVISIBLE_MINUTES);
        world.moves.order.delivered(response.stream().map(Delivery::message).toList());
        if (!response.isEmpty()) {
            world.note(response);
            world.moves.held.add(response);
        }
        return !response.isEmpty();
    }

    private static void finish(World world, int index) {
        for (Delivery delivery : world.moves.held.remove(index)) {
            Rule.RECEIPT.check(
                    world.moves.application.acknowledge(delivery), () -> "the receipt of " + delivery + " was refused");
            world.moves.order.finished(delivery.message());
        }
    }

    private static TopicChange queues(int read, int write, Map<String, String> attributes) {
        return new TopicChange(read, write, null, null, attributes);
    }

    /** Creates the topic and the group, and starts the application. */
    public record StartApplication(KeyedApplication.Kind kind, int queues, boolean usesHttp) implements Step {
        @Override
        public String sentence() {
            return "Start an application of the kind " + kind + " with " + queues + " queues"
                    + (usesHttp ? ", which uses HTTP too" : "");
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves == null;
        }

        @Override
        public void run(World world) {
            boolean isLite = kind == KeyedApplication.Kind.LITE;
            World.succeed(new TopicAdmin(world.admin())
                    .create(
                            Scope.ALL,
                            TOPIC,
                            MoveSteps.queues(
                                    queues,
                                    queues,
                                    isLite
                                            ? Map.of("message.type", "LITE")
                                            : usesHttp ? Map.of("dedup.window", "24h") : Map.of())));
            Map<String, String> attributes = switch (kind) {
                case KEYS -> Map.of("key.max.inflight", "1");
                case ORDERED -> Map.of();
                case LITE -> Map.of("lite.bind.topic", TOPIC, "lite.sub.wildcard", "true");
            };
            GroupAdmin groups = new GroupAdmin(world.admin());
            World.succeed(groups.create(Scope.ALL, GROUP, null, attributes));
            World.succeed(groups.update(
                    Scope.ALL, GROUP, new GroupChange(null, kind == KeyedApplication.Kind.ORDERED, Map.of())));
            world.moves = new State(new KeyedApplication(world.cluster, world.wire("moves"), kind, usesHttp), queues);
            world.cluster.running().forEach(broker -> receive(world, broker, 1));
        }
    }

    /** One message for each key. */
    public record SendKeys() implements OfApplication {
        @Override
        public String sentence() {
            return "Send a message of each key";
        }

        @Override
        public void run(World world) {
            for (int key = 0; key < KEYS; key++) {
                Message message = world.model.newMessage();
                world.moves.application.send("key" + key, message);
                world.moves.order.sent("key" + key, message);
            }
        }
    }

    /** A barrier opens in the background once a consumer has reached it, so the step pops a few times. */
    public record Receive(String broker, int max) implements Step {
        private static final int ATTEMPTS = 3;
        private static final Duration PAUSE = Duration.ofMillis(120);

        @Override
        public String sentence() {
            return "Receive up to " + max + " messages from " + broker;
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves != null && world.isUp(broker);
        }

        @Override
        public void run(World world) {
            for (int attempt = 1; !receive(world, broker, max) && attempt < ATTEMPTS; attempt++) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** A consumer that pulls starts beside the one that pops, and stops before it has finished anything. */
    public record PullOnce(String broker) implements Step {
        @Override
        public String sentence() {
            return "Pull each queue of " + broker + " once";
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves != null && world.isUp(broker);
        }

        @Override
        public void run(World world) {
            RawPullConsumer consumer = new RawPullConsumer(world.wire("puller"), GROUP, 1, true);
            consumer.heartbeat(broker, List.of(TOPIC));
            for (int id = 0; id < world.moves.readQueues; id++) {
                QueueRef queue = new QueueRef(TOPIC, broker, id);
                consumer.takeOver(queue, false);
                world.moves.order.checkOrder(consumer.pull(queue, 32).deliveries().stream()
                        .map(Delivery::message)
                        .toList());
            }
            consumer.stop(List.of(broker));
        }
    }

    /** Acknowledges the messages of one response. */
    public record Finish(boolean newest) implements Step {
        @Override
        public String sentence() {
            return "Finish the " + (newest ? "newest" : "oldest") + " response";
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves != null && !world.moves.held.isEmpty();
        }

        @Override
        public void run(World world) {
            finish(world, newest ? world.moves.held.size() - 1 : 0);
        }
    }

    /** {@code pharos drain} until writes have stopped, or {@code pharos undrain} if they have. */
    public record ToggleDrain(String broker) implements Step {
        @Override
        public String sentence() {
            return "Drain " + broker + ", or undo that";
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves != null
                    && world.isUp(broker)
                    && (world.moves.drained.contains(broker)
                            || world.cluster.running().size() - world.moves.drained.size() > 1);
        }

        @Override
        public void run(World world) {
            Roster members = Roster.read(world.admin());
            if (world.moves.drained.remove(broker)) {
                World.succeed(Undrain.plan(members, broker).run());
                return;
            }
            Drain drain = new Drain(
                    members.broker(broker), new DrainOptions(false, false, Set.of(), Set.of(), Duration.ZERO));
            Patience.until(
                    "the writes have stopped",
                    () -> drain.step().blockers().stream()
                            .noneMatch(blocker -> blocker.kind() == Blocker.Kind.WRITABLE));
            world.moves.drained.add(broker);
        }
    }

    /** {@code pharos fence set} or {@code pharos config set brokerPermission=4}, some sends, and the way back. */
    public record SendWhileStopped(String broker, boolean byFence) implements Step {
        @Override
        public String sentence() {
            return "Send a message of each key while " + broker + (byFence ? " is fenced" : " is read-only");
        }

        @Override
        public boolean isPossible(World world) {
            return new ToggleDrain(broker).isPossible(world) && !world.moves.drained.contains(broker);
        }

        @Override
        public void run(World world) {
            OrderedStops stops = new OrderedStops(world.admin());
            Scope scope = new Scope(null, List.of(broker));
            World.succeed(
                    byFence
                            ? stops.setFence(broker, null, "test", null)
                            : stops.setOnBrokers(scope, Map.of("brokerPermission", "4")));
            new SendKeys().run(world);
            World.succeed(
                    byFence
                            ? stops.liftFence(broker, null)
                            : stops.setOnBrokers(scope, Map.of("brokerPermission", "6")));
        }
    }

    /** An ordinary outage after the earlier changes, as a producer sees it that only follows routes. */
    public record RouteDuringOutage(String broker) implements Step {
        @Override
        public String sentence() {
            return "Fetch the route while " + broker + " is down, and start it again";
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves != null && world.isUp(broker);
        }

        @Override
        public void run(World world) {
            world.cluster.stop(broker);
            for (String nameServer : world.cluster.nameServers()) {
                world.admin()
                        .find(
                                nameServer,
                                new GetRouteInfo(TOPIC, true, false, null),
                                ResponseCode.TOPIC_NOT_EXIST,
                                RouteCodec::decode)
                        .map(found -> Route.of(TOPIC, found))
                        .ifPresent(route -> Rule.ROUTE.check(
                                route.writable().containsAll(route.fixedOrder()),
                                () -> "the route lists " + route.source().orderTopicConf() + ", but offers "
                                        + route.writable()));
            }
            world.cluster.start(broker);
            world.reconnect();
        }
    }

    /** {@code pharos broker add}. */
    public record Join(String broker) implements Step {
        @Override
        public String sentence() {
            return "Start and add broker group " + broker;
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves != null && !world.isUp(broker);
        }

        @Override
        public void run(World world) {
            world.cluster.start(broker);
            Roster members = Roster.read(world.admin());
            CatchUp plan = CatchUp.of(members, members.broker(broker), Set.of(CatchUp.Flag.ADD_ALL));
            World.complete(new KeyMoves(world.admin())
                    .joining(plan.broker(), plan.preview().topics(), plan::run));
        }
    }

    /** {@code pharos topic update}. Queues with messages stay readable. */
    public record ChangeQueues(int count) implements OfApplication {
        @Override
        public String sentence() {
            return "Give the topic " + count + " writable queues";
        }

        @Override
        public void run(World world) {
            world.moves.readQueues = Math.max(world.moves.readQueues, count);
            World.succeed(new TopicAdmin(world.admin())
                    .update(Scope.ALL, TOPIC, queues(world.moves.readQueues, count, Map.of())));
        }
    }

    /** {@code pharos group reset} to the earliest offset. */
    public record Replay() implements Step {
        @Override
        public String sentence() {
            return "Reset the group to the first message";
        }

        @Override
        public boolean isPossible(World world) {
            return world.moves != null && world.moves.order.unfinished().isEmpty();
        }

        @Override
        public void run(World world) {
            World.succeed(new OffsetReset(world.admin(), Scope.ALL, GROUP, TOPIC, Instant.EPOCH).apply());
            world.moves.order.replay();
        }
    }

    /** Leaves the doctor nothing to find. */
    public record UndrainAll() implements OfApplication {
        @Override
        public String sentence() {
            return "Undo all drains";
        }

        @Override
        public void run(World world) {
            List.copyOf(world.moves.drained).forEach(broker -> new ToggleDrain(broker).run(world));
        }
    }

    /** No barrier stays closed. */
    public record FinishAll() implements OfApplication {
        @Override
        public String sentence() {
            return "Process all that is left";
        }

        @Override
        public void run(World world) {
            long start = Clock.system().monotonicNanos();
            while (!world.moves.order.unfinished().isEmpty()) {
                if (!world.moves.held.isEmpty()) {
                    finish(world, 0);
                } else if (world.cluster.running().stream()
                        .filter(broker -> receive(world, broker, KEYS))
                        .toList()
                        .isEmpty()) {
                    Rule.ORDER.check(
                            Clock.system().monotonicNanos() - start < Patience.LONG.toNanos(),
                            () -> world.moves.order.unfinished() + " never arrive");
                    LockSupport.parkNanos(Receive.PAUSE.toNanos() / 4);
                }
            }
        }
    }
}
