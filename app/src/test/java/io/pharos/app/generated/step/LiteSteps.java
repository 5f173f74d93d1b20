package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.topic.LiteTopicAdmin;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.app.generated.client.Popper;
import io.pharos.app.generated.client.RawLiteClient;
import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.LiteGroup;
import io.pharos.app.generated.model.LiteName;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.ResetLiteOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What happens in the lite topics of one parent on broker group a, which two consumers of one group read. */
public final class LiteSteps {

    public static final List<String> NAMES = List.of("alice", "bob");

    private static final QueueRef PARENT = new QueueRef("chats", "a", 0);
    private static final String GROUP = "gateways";
    private static final Scope SCOPE = new Scope(null, List.of(PARENT.broker()));
    private static final int INVISIBLE_MINUTES = 2;

    private LiteSteps() {}

    private static RawLiteClient client(World world) {
        return new RawLiteClient(world.wire(GROUP), PARENT, GROUP);
    }

    private static LiteSubscription.Start startAt(boolean first) {
        return new LiteSubscription.Start(
                LiteSubscription.Start.Type.POLICY, first ? LiteSubscription.Start.MIN : LiteSubscription.Start.MAX);
    }

    private static void acknowledge(World world, Delivery delivery) {
        world.model
                .liteGroup()
                .name(delivery.queue().topic())
                .acknowledged(delivery, client(world).acknowledge(delivery));
    }

    /** The broker notices the end of an invisible time in the background, and stores dead letters there. */
    private static List<Delivery> pop(World world, int consumer, int maxPerName) {
        LiteGroup group = world.model.liteGroup();
        long now = world.model.now();
        group.takeLostLastAttempts().forEach(delivery -> acknowledge(world, delivery));
        boolean hasDeadLetter = group.beginPop(consumer, now);
        List<String> missing = new ArrayList<>(group.deliverable(consumer));
        List<Delivery> all = new ArrayList<>();
        world.eventually(() -> {
            all.addAll(client(world).pop(consumer, maxPerName, INVISIBLE_MINUTES));
            all.forEach(delivery -> missing.remove(delivery.queue().topic()));
            Rule.LITE.check(missing.isEmpty(), () -> "nothing arrived of " + missing);
            if (hasDeadLetter) {
                new ShowLite().check(world);
            }
        });
        world.note(all);
        group.popped(consumer, Popper.sorted(all), maxPerName, now + Model.minutes(INVISIBLE_MINUTES));
        return all;
    }

    /** A step that needs only the parent and the group. */
    private interface WithGroup extends Step {
        @Override
        default boolean isPossible(World world) {
            return world.model.liteGroup() != null;
        }
    }

    /** Creates the group and the parent. Deletes the group first if it exists, and the parent too if that is to be new. */
    public record CreateLite(boolean newParent, boolean exclusive, int maxRetries) implements Step {
        @Override
        public String sentence() {
            return "Create a new " + (exclusive ? "exclusive" : "shared") + " lite group with " + maxRetries
                    + " retries" + (newParent ? ", and a new parent" : "");
        }

        @Override
        public boolean isPossible(World world) {
            return world.areAllUp();
        }

        @Override
        public void run(World world) {
            boolean exists = world.model.liteGroup() != null;
            TopicAdmin topics = new TopicAdmin(world.admin());
            if (exists) {
                World.succeed(new GroupAdmin(world.admin()).delete(null, GROUP));
            }
            if (exists && newParent) {
                World.succeed(topics.delete(null, PARENT.topic()));
            }
            World.succeed(topics.create(
                    SCOPE, PARENT.topic(), new TopicChange(2, 2, null, null, Map.of("message.type", "LITE"))));
            Map<String, String> attributes =
                    Map.of("lite.bind.topic", PARENT.topic(), "lite.sub.model", exclusive ? "Exclusive" : "Shared");
            World.succeed(new GroupAdmin(world.admin()).create(SCOPE, GROUP, maxRetries, attributes));
            world.model.createLiteGroup(newParent, exclusive, maxRetries);
        }
    }

    /** The first message creates a lite topic. */
    public record SendLite(String name, int count) implements WithGroup {
        @Override
        public String sentence() {
            return "Send " + count + " to the lite topic " + name;
        }

        @Override
        public void run(World world) {
            for (int i = 0; i < count; i++) {
                Message message = world.model.newMessage();
                client(world).send(name, message, world.model.now());
                world.note(message);
                world.model.liteGroup().name(name).append(message);
            }
        }
    }

    /** The group continues where it has stopped. */
    public record Subscribe(int consumer, String name) implements WithGroup {
        @Override
        public String sentence() {
            return "Lite consumer " + consumer + " subscribes to " + name;
        }

        @Override
        public void run(World world) {
            client(world).change(consumer, LiteSubscription.Action.PARTIAL_ADD, List.of(name), null);
            world.model.liteGroup().subscribe(consumer, name);
        }
    }

    /** What the consumer holds stays with it. */
    public record Unsubscribe(int consumer, String name) implements WithGroup {
        @Override
        public String sentence() {
            return "Lite consumer " + consumer + " unsubscribes from " + name;
        }

        @Override
        public void run(World world) {
            client(world).change(consumer, LiteSubscription.Action.PARTIAL_REMOVE, List.of(name), null);
            world.model.liteGroup().unsubscribe(consumer, name);
        }
    }

    /** Both consumers repeat the names that they believe they have. */
    public record RenewSubscriptions() implements WithGroup {
        @Override
        public String sentence() {
            return "The lite consumers renew their subscriptions";
        }

        @Override
        public void run(World world) {
            LiteGroup group = world.model.liteGroup();
            // A consumer that has been silent for some real time would lose its names.
            List.of(1, 2)
                    .forEach(consumer ->
                            client(world).change(consumer, LiteSubscription.Action.PARTIAL_REMOVE, List.of(), null));
            for (int consumer : List.of(1, 2)) {
                Set<String> names = new TreeSet<>(group.subscriptions(consumer));
                names.addAll(group.evictions(consumer));
                group.renewed(
                        consumer, client(world).change(consumer, LiteSubscription.Action.COMPLETE_ADD, names, null));
            }
        }
    }

    /** One pop of all names of a consumer. */
    public record PopLite(int consumer, int maxPerName, boolean acknowledge) implements WithGroup {
        @Override
        public String sentence() {
            return "Lite consumer " + consumer + " pops up to " + maxPerName + " of each name"
                    + (acknowledge ? " and acknowledges" : " for " + INVISIBLE_MINUTES + " min");
        }

        @Override
        public void run(World world) {
            List<Delivery> deliveries = pop(world, consumer, maxPerName);
            if (acknowledge) {
                deliveries.forEach(delivery -> LiteSteps.acknowledge(world, delivery));
            }
        }
    }

    /** An acknowledgement that other steps have come before. */
    public record AcknowledgeLite(int age) implements Step {
        @Override
        public String sentence() {
            return "Acknowledge " + Picks.text(age, "lite message");
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.liteGroup() != null
                    && !world.model.liteGroup().receipts().isEmpty();
        }

        @Override
        public void run(World world) {
            Delivery delivery = Picks.pick(world.model.liteGroup().receipts(), age);
            world.note(delivery);
            acknowledge(world, delivery);
        }
    }

    /** {@code pharos lite reset}. */
    public record ResetLite(String name, boolean toEarliest) implements Step {
        @Override
        public String sentence() {
            return "Reset the lite group in " + name + " to " + (toEarliest ? "earliest" : "latest");
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.liteGroup() != null
                    && world.model.liteGroup().name(name).end() > 0;
        }

        @Override
        public void run(World world) {
            ResetLiteOffset request = new ResetLiteOffset(GROUP, PARENT.topic(), name, startAt(toEarliest));
            World.succeed(new LiteTopicAdmin(world.admin()).reset(SCOPE, request));
            LiteName moved = world.model.liteGroup().name(name);
            moved.moveTo(toEarliest ? 0 : moved.end());
        }
    }

    /** A lite consumer pulls no queue of the parent, however long it is connected. */
    public record LiteConsumerIdles() implements WithGroup {
        @Override
        public String sentence() {
            return "Stop all pull consumers, let a lite consumer idle for 11 min of real time, and describe its group";
        }

        @Override
        public void run(World world) {
            world.model.groups().forEach(world::stopMembers);
            RawPullConsumer consumer = client(world).register();
            world.cluster.idle(PARENT.broker(), Duration.ofMinutes(11));
            GroupAdmin.Group described = World.complete(new GroupAdmin(world.admin()).describe(SCOPE, GROUP));
            Rule.HEALTH.expect("the findings", described.findings(), List.of());
            consumer.stop(List.of(PARENT.broker()));
            world.model.liteGroup().consumersLost();
        }
    }

    /** {@code pharos lite list}, and {@code pharos dlq list}. */
    public record ShowLite() implements ViewSteps.View {
        @Override
        public String sentence() {
            return "List the lite topics, and the dead letters of their group";
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.liteGroup() != null;
        }

        @Override
        public void check(World world) {
            LiteGroup group = world.model.liteGroup();
            Rule.LITE.expect(
                    "the dead letters",
                    ViewSteps.sorted(World.complete(new DeadLetters(world.admin()).list(GROUP, 1_000))),
                    group.deadLetters());
            Rule.LITE.expect(
                    "the messages of each name",
                    World.complete(new LiteTopicAdmin(world.admin()).list(SCOPE, PARENT.topic(), "", NAMES.size()))
                            .names()
                            .stream()
                            .map(name -> name.name() + ":" + name.messages())
                            .sorted()
                            .toList(),
                    NAMES.stream()
                            .filter(name -> group.name(name).end() > 0)
                            .map(name -> name + ":" + group.name(name).end())
                            .toList());
        }
    }

    /** The end of a program: the group finishes all names. */
    public record ConsumeAllLite() implements WithGroup {
        @Override
        public String sentence() {
            return "Lite consumer 1 consumes the rest of all names";
        }

        @Override
        public void run(World world) {
            NAMES.forEach(name -> new Subscribe(1, name).run(world));
            for (List<Delivery> last = pop(world, 1, 16); !last.isEmpty(); last = pop(world, 1, 16)) {
                last.forEach(delivery -> acknowledge(world, delivery));
            }
            NAMES.forEach(name -> Rule.LITE.expect(
                    "the final lag in " + name,
                    world.model.liteGroup().name(name).lag(),
                    0L));
            world.eventually(() -> World.complete(new LiteTopicAdmin(world.admin()).list(SCOPE, PARENT.topic(), "", 1))
                    .groups()
                    .forEach(group -> Rule.LITE.expect("the final lag", group.lag(), 0L)));
            new ShowLite().run(world);
        }
    }
}
