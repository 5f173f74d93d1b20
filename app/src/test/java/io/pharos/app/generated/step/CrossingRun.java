package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.message.DeadLetterResend;
import io.pharos.admin.internal.message.LetterFilter;
import io.pharos.admin.internal.message.TransactionAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.app.generated.client.Messages;
import io.pharos.app.generated.client.RawPopConsumer;
import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.client.RawTool;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.app.generated.model.Topic;
import io.pharos.app.generated.step.Crossing.Kind;
import io.pharos.app.generated.step.Crossing.Operation;
import io.pharos.app.generated.step.Crossing.Waiting;
import io.pharos.app.generated.step.Crossing.Way;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.route.Names;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One execution of a {@link Crossing}. */
final class CrossingRun {
    private static final String TOPIC = "invoices";
    private static final String BASE = "mailing";
    private static final String LANE = "mailing-canary";

    private final World world;
    private final Crossing step;
    private final QueueRef queue;
    private final List<Message> owed = new ArrayList<>();
    private boolean mayRepeat;
    private Message half;

    CrossingRun(World world, Crossing step) {
        this.world = world;
        this.step = step;
        queue = new QueueRef(TOPIC, step.broker(), 0);
    }

    void run() {
        World.succeed(new TopicAdmin(world.admin())
                .create(Scope.ALL, TOPIC, TopicSteps.optionsOf(new Topic.Settings(1, false, 0))));
        World.succeed(groups().create(Scope.ALL, BASE, 16));
        heartbeat(BASE).stop(world.cluster.running());
        World.succeed(prepareKind());
        String reader = step.kind() == Kind.LANE ? LANE : BASE;
        Rule.OWED.expect("the messages of a new topic", consume(reader), List.of());
        step.waiting().forEach(waiting -> leave(reader, waiting));
        world.wire(reader).disconnect();
        if (step.kind() == Kind.LANE && step.way() == Way.POP) {
            // A closing lane would wait in real time for the holder of a lease.
            world.run(new MachineSteps.Advance(2));
        }
        if (step.kind() == Kind.PAUSED) {
            attempt(Operation.PAUSE);
        }
        step.operations().forEach(this::attempt);
        checkRemainingGroups();
        World.succeed(new TopicAdmin(world.admin()).delete(null, TOPIC));
    }

    private GroupAdmin groups() {
        return new GroupAdmin(world.admin());
    }

    private BrokerClient master() {
        return world.cluster.stores().master(step.broker());
    }

    private Map<String, GroupConfig> configs(String broker) {
        Map<String, GroupConfig> own =
                new TreeMap<>(world.cluster.stores().master(broker).groups());
        own.keySet().retainAll(Set.of(BASE, LANE));
        return own;
    }

    private List<Outcome> prepareKind() {
        return switch (step.kind()) {
            case PLAIN, PAUSED -> List.of();
            case ORDERED -> perform(Operation.MAKE_ORDERED);
            case KEYS -> perform(Operation.SET_KEYS);
            case TENANTS -> perform(Operation.SET_TENANTS);
            case BROADCAST -> set(Map.of("pop.broadcast", "true"));
            case BASE -> addLane(0);
            case LANE -> addLane(100);
        };
    }

    private List<Outcome> set(Map<String, String> attributes) {
        return groups().update(Scope.ALL, BASE, null, attributes);
    }

    private RawPullConsumer heartbeat(String group) {
        RawPullConsumer consumer = new RawPullConsumer(world.wire(group), group, 1, false);
        world.cluster.running().forEach(broker -> consumer.heartbeat(broker, List.of(TOPIC)));
        return consumer;
    }

    private List<Outcome> addLane(int percent) {
        List<Outcome> created = groups().create(
                        Scope.ALL,
                        LANE,
                        null,
                        Map.of(
                                "lane.of",
                                BASE,
                                "lane.percent",
                                Integer.toString(percent),
                                "lane.idle.seconds",
                                "86400"));
        return created.stream().allMatch(Outcome::ok) ? openLane() : created;
    }

    private List<Outcome> openLane() {
        // A heartbeat would create a missing group.
        Optional<RawPullConsumer> consumer =
                Optional.of(LANE).filter(configs(step.broker())::containsKey).map(this::heartbeat);
        try {
            return new LaneAdmin(world.admin()).setClosed(Scope.ALL, LANE, false);
        } finally {
            consumer.ifPresent(running -> running.stop(world.cluster.running()));
        }
    }

    private void leave(String group, Waiting waiting) {
        Message message = world.model.newMessage();
        owed.add(message);
        world.note(waiting + "=" + message);
        half = waiting == Waiting.HALF ? message : half;
        Send.Timing timing = switch (waiting) {
            case TIMED -> Send.Timing.TIMED;
            case HALF -> Send.Timing.HALF;
            default -> Send.Timing.NOW;
        };
        Send.Receipt receipt =
                world.producer().send(new Send(queue, List.of(message), timing, 3, null), world.model.now());
        if (waiting.compareTo(Waiting.QUEUED) >= 0) {
            return;
        }
        List<Delivery> received = new ArrayList<>();
        world.eventually(() -> {
            received.addAll(receive(group, queue));
            Rule.OWED.check(
                    received.stream().anyMatch(each -> each.message().equals(message)),
                    () -> group + " has not got " + message);
        });
        Delivery delivery = received.stream()
                .filter(each -> each.message().equals(message))
                .findFirst()
                .orElseThrow();
        switch (waiting) {
            case DEAD, DUE_RETRY, DELAYED_RETRY ->
                puller(group).sendBack(new Delivery(message, queue, 0, 0, receipt.offsetId()), waiting == Waiting.DEAD);
            case TIMED_RETRY -> world.producer().sendTimedRetry(group, delivery, world.model.now());
            default -> {
                return;
            }
        }
        finish(group, delivery);
        if (waiting == Waiting.DUE_RETRY) {
            world.run(new MachineSteps.Advance(4));
        }
    }

    private RawPullConsumer puller(String group) {
        return new RawPullConsumer(world.wire(group), group, 1, true);
    }

    private RawPopConsumer popper(String group) {
        return new RawPopConsumer(world.wire(group), group, TOPIC, step.broker());
    }

    private List<Delivery> receive(String group, QueueRef from) {
        if (step.way() == Way.POP) {
            return popper(group).popAs("only");
        }
        RawPullConsumer consumer = puller(group);
        consumer.takeOver(from, false);
        return consumer.pull(from, 32).deliveries();
    }

    private void finish(String group, Delivery delivery) {
        Rule.OWED.check(
                step.way() == Way.POP
                        ? popper(group).acknowledge(delivery)
                        : new RawTool(world.wire(group)).commit(group, delivery.queue(), delivery.offset() + 1),
                () -> group + " could not finish " + delivery);
    }

    private List<Message> consume(String group) {
        List<Delivery> deliveries = new ArrayList<>(receive(group, queue));
        deliveries.addAll(receive(group, new QueueRef(Names.RETRY + group, step.broker(), 0)));
        deliveries.forEach(delivery -> finish(group, delivery));
        return deliveries.stream().map(Delivery::message).toList();
    }

    private void attempt(Operation operation) {
        List<?> before = world.cluster.running().stream().map(this::configs).toList();
        List<?> delivery = deliveryOfLane();
        List<String> refusals;
        try {
            refusals = perform(operation).stream()
                    .filter(outcome -> !outcome.ok())
                    .map(Outcome::detail)
                    .toList();
        } catch (AdminException refused) {
            refusals = List.of(refused.getMessage());
        }
        if (!refusals.isEmpty()) {
            world.note(operation + " refused: " + refusals);
            Rule.OWED.expect(
                    "the groups after the refusal",
                    world.cluster.running().stream().map(this::configs).toList(),
                    before);
        }
        if (Set.of(Operation.DELETE_BASE, Operation.PROMOTE_LANE, Operation.DETACH_LANE)
                .contains(operation)) {
            Rule.OWED.expect("the lane's order, mode and pause", deliveryOfLane(), delivery);
        }
        if (configs(step.broker()).isEmpty()) {
            // The operator has given up the messages, and a later group is a new one.
            owed.clear();
            mayRepeat = true;
        }
    }

    private List<?> deliveryOfLane() {
        Map<String, GroupConfig> groups = configs(step.broker());
        GroupConfig lane = LaneInheritance.settingsOf(LANE, groups::get);
        return lane == null
                ? List.of()
                : List.of(lane.consumeMessageOrderly(), PopMode.of(lane), GroupPause.appliesTo(LANE, groups::get));
    }

    private List<Outcome> perform(Operation operation) {
        return switch (operation) {
            case PAUSE -> set(Map.of("consume.paused", "true"));
            case RESUME -> remove(BASE, "consume.", null);
            case MAKE_ORDERED -> groups().update(Scope.ALL, BASE, new GroupChange(null, true, Map.of()));
            case SET_KEYS -> set(Map.of("key.max.inflight", "1"));
            case SET_TENANTS -> set(Map.of("key.max.inflight", "4", "key.property", "TAGS"));
            case CLEAR_OPTIONS -> remove(BASE, "", false);
            case ADD_LANE -> addLane(100);
            case CLOSE_LANE -> new LaneAdmin(world.admin()).setClosed(Scope.ALL, LANE, true);
            case OPEN_LANE -> openLane();
            case DETACH_LANE -> step.way() == Way.POP ? detachLikeMqadmin() : remove(LANE, "lane.", null);
            case PROMOTE_LANE -> new LaneAdmin(world.admin()).promote(Scope.ALL, LANE);
            case DELETE_LANE -> groups().delete(null, LANE);
            case DELETE_BASE -> groups().delete(null, BASE);
            case RESEND -> resend(step.kind() == Kind.LANE ? LANE : BASE);
            case RESET -> {
                mayRepeat = true;
                yield new OffsetReset(world.admin(), Scope.ALL, BASE, TOPIC, Instant.EPOCH).apply();
            }
            case RESTART -> {
                new MachineSteps.Restart(step.broker(), false).run(world);
                yield List.of();
            }
        };
    }

    private List<Outcome> remove(String group, String prefix, Boolean ordered) {
        Set<String> names = new TreeSet<>(configs(step.broker())
                .getOrDefault(group, GroupConfig.of(group))
                .attributes()
                .keySet());
        names.removeIf(name -> !name.startsWith(prefix));
        return groups().update(Scope.ALL, group, new GroupChange(null, ordered, Map.of(), names));
    }

    /** {@code mqadmin} sends each broker only the removals. */
    private List<Outcome> detachLikeMqadmin() {
        for (String name : world.cluster.running()) {
            GroupConfig lane = configs(name).get(LANE);
            if (lane != null) {
                Map<String, String> edits = new TreeMap<>();
                lane.attributes().keySet().stream()
                        .filter(key -> key.startsWith("lane."))
                        .forEach(key -> edits.put("-" + key, ""));
                BrokerClient broker = world.cluster.stores().master(name);
                LaneAdmin.whileHandingBack(broker, true, () -> broker.putGroup(lane.withAttributes(edits)));
            }
        }
        return List.of();
    }

    private List<Outcome> resend(String group) {
        return new DeadLetterResend(world.admin(), group, false)
                .plan(LetterFilter.ALL, DeadLetterResend.UNLIMITED)
                .apply();
    }

    private void checkRemainingGroups() {
        if (half != null) {
            World.succeed(new TransactionAdmin(world.admin()).resolve(Scope.ALL, Messages.idOf(half), true));
        }
        if (!master().lanes(LANE).isEmpty()) {
            World.succeed(
                    perform(configs(step.broker()).containsKey(BASE) ? Operation.DELETE_LANE : Operation.DETACH_LANE));
        }
        Set<String> remaining = configs(step.broker()).keySet();
        for (String group : remaining) {
            heartbeat(group).stop(world.cluster.running());
            World.succeed(remove(group, "consume.", null));
            World.succeed(resend(group));
        }
        world.run(new MachineSteps.Advance(4));
        for (String group : remaining) {
            List<Message> received = new ArrayList<>();
            world.eventually(() -> {
                received.addAll(consume(group));
                Rule.OWED.check(received.containsAll(owed), () -> group + " got " + received + " of " + owed);
            });
            Rule.OWED.check(mayRepeat || received.size() == owed.size(), () -> group + " got repeats: " + received);
            world.wire(group).disconnect();
            World.succeed(groups().delete(null, group));
        }
    }
}
