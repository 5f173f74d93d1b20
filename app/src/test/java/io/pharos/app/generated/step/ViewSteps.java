package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.MessageFinder;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.message.TransactionAdmin;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.app.generated.client.Messages;
import io.pharos.app.generated.cluster.Outage;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.app.generated.model.Topic;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.RouteCodec;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What operators look at. A view changes nothing, and must equal the model. */
public final class ViewSteps {
    private static final int LIMIT = 1_000;

    private ViewSteps() {}

    /** A step that may have to wait for what the servers do in the background. */
    interface View extends Step {
        void check(World world);

        @Override
        default boolean isPossible(World world) {
            return group() == null || world.hasGroup(group());
        }

        @Override
        default void run(World world) {
            world.eventually(() -> check(world));
        }
    }

    static List<Message> sorted(List<StoredMessage> found) {
        return found.stream()
                .map(message -> Messages.parse(message.body()))
                .sorted()
                .toList();
    }

    /** {@code pharos topic describe}, the route, and the content of each queue. */
    public record DescribeTopic(String topic) implements View {
        @Override
        public String sentence() {
            return "Describe and read topic " + topic;
        }

        @Override
        public void check(World world) {
            Topic expected = world.model.topic(topic);
            List<String> brokers = expected == null
                    ? List.of()
                    : expected.brokers().stream().filter(world::isUp).toList();
            TopicAdmin admin = new TopicAdmin(world.admin());
            Partial<List<TopicAdmin.Summary>> summaries = admin.list(Scope.ALL, false);
            world.checkMissed(summaries.failures());
            List<String> listed = World.complete(summaries).stream()
                    .filter(summary -> summary.name().equals(topic))
                    .flatMap(summary -> summary.brokers().stream())
                    .toList();
            Rule.TOPIC.expect("the broker groups of " + topic, listed, brokers);
            Rule.TOPIC.expect(
                    "the route of " + topic,
                    route(world),
                    brokers.stream()
                            .map(broker -> broker + ":" + expected.settings().queues())
                            .toList());
            if (!brokers.isEmpty()) {
                World.complete(admin.describe(Scope.ALL, topic))
                        .forEach(placement -> check(world, expected, placement));
            }
        }

        private List<String> route(World world) {
            return world
                    .admin()
                    .find(
                            world.cluster.nameServers().get(0),
                            new GetRouteInfo(topic, true, false, null),
                            ResponseCode.TOPIC_NOT_EXIST,
                            RouteCodec::decode)
                    .stream()
                    .flatMap(route -> route.queues().stream())
                    .map(queues -> queues.brokerName() + ":" + queues.writeQueues())
                    .sorted()
                    .toList();
        }

        private static void check(World world, Topic expected, TopicAdmin.Placement placement) {
            String broker = placement.broker();
            Map<String, String> attributes = new TreeMap<>(placement.attributes());
            attributes.remove(Deduplication.WINDOW_ATTRIBUTE, "off");
            attributes.remove("reserve.time", "-1");
            Rule.TOPIC.expect("the attributes on " + broker, attributes, TopicSteps.attributesOf(expected.settings()));
            Rule.TOPIC.expect(
                    "the queues on " + broker,
                    placement.queues(),
                    expected.queuesOn(broker).stream()
                            .filter(expected::isRouted)
                            .map(queue -> new QueueRange(queue.first(), queue.end()))
                            .toList());
            for (String replica : world.cluster.readableReplicas(broker)) {
                for (Queue queue : expected.queuesOn(broker).stream()
                        .filter(expected::isReadable)
                        .toList()) {
                    Rule.SEND.expect(
                            "the messages of " + queue.ref(),
                            world.tool().read(replica, queue.ref(), queue.first()),
                            queue.messages());
                }
            }
        }
    }

    /** {@code pharos group describe}. */
    public record DescribeGroup(String group) implements View {
        @Override
        public String sentence() {
            return "Describe group " + group;
        }

        @Override
        public void check(World world) {
            Group expected = world.model.group(group);
            GroupAdmin.Group described = World.complete(new GroupAdmin(world.admin()).describe(Scope.ALL, group));
            Map<QueueRef, GroupAdmin.QueueLag> rows = new HashMap<>();
            described.queues().stream()
                    .filter(row -> !row.topic().startsWith(Names.RETRY))
                    .forEach(row -> rows.put(new QueueRef(row.topic(), row.broker(), row.queueId()), row));
            for (Topic topic : world.model.topics()) {
                topic.queues().stream()
                        .filter(queue -> world.isUp(queue.ref().broker()))
                        .forEach(queue -> check(expected, queue, rows.remove(queue.ref())));
            }
            Rule.LAG.check(rows.isEmpty(), () -> "queues that do not exist: " + rows.keySet());
        }

        /** A queue in which the group is owed nothing, or has no offset, need not be shown. */
        private static void check(Group group, Queue queue, GroupAdmin.QueueLag row) {
            if (row == null) {
                Rule.LAG.check(
                        group.position(queue) == null || group.lag(queue) == 0,
                        () -> "the lag omits " + group.lag(queue) + " messages of " + queue.ref());
            } else {
                Rule.LAG.expect("the lag in " + queue.ref(), row.lag(), group.lag(queue));
            }
        }
    }

    /** The offset at which a group's next pull consumer would start. */
    public record QueryOffset(String group, QueueRef queue) implements View, Step.InQueue {
        @Override
        public String sentence() {
            return "Query the offset of " + group + " in " + queue;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void check(World world) {
            long offset = world.model.queue(queue).retained(world.tool().offset(group, queue));
            Rule.LAG.expect(
                    "the offset in " + queue, offset, world.model.group(group).offset(world.model.queue(queue)));
        }
    }

    /** What a pop would deliver, without leasing it. */
    public record Peek(String group, QueueRef queue) implements View, Step.InQueue {
        @Override
        public String sentence() {
            return "Peek at " + queue + " for " + group;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.isRouted(queue)
                    && !world.model.group(group).takesTurns()
                    && world.model
                            .group(group)
                            .exhausted(List.of(world.model.queue(queue)), world.model.now())
                            .isEmpty();
        }

        @Override
        public void check(World world) {
            List<Delivery> all =
                    world.popConsumer(group, queue.topic(), queue.broker()).peek(queue.id());
            List<Message> seen = all.stream()
                    .filter(each -> !each.isFromRetryTopic())
                    .map(Delivery::message)
                    .toList();
            List<Message> visible = world.model
                    .group(group)
                    .visible(world.model.topic(queue.topic()), List.of(world.model.queue(queue)), world.model.now());
            // A read ends where tiered storage does.
            boolean isWhole =
                    all.isEmpty() || (all.size() < PopMessage.MAX_MESSAGES && !world.cluster.has(Settings.TIER));
            int shown = isWhole ? visible.size() : Math.min(seen.size(), visible.size());
            Rule.PEEK.expect("the peek", seen, visible.subList(0, shown));
        }
    }

    /** {@code pharos message find --key}, for any message that was sent, also one that is deleted or waits. */
    public record FindMessage(String topic, int age) implements View {
        @Override
        public String sentence() {
            return "Search " + topic + " for the key of " + Picks.text(age, "send");
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic) && !world.model.sends().isEmpty() && world.areAllUp();
        }

        @Override
        public void check(World world) {
            Message wanted = Picks.pick(Picks.pick(world.model.sends(), age).messages(), age);
            List<Queue> queues = world.model.topic(topic).queues();
            List<Message> expected = Stream.concat(
                            queues.stream().flatMap(queue -> queue.messages().stream()),
                            world.model.deferred().pending().stream()
                                    .filter(message -> message.topic().equals(world.model.topic(topic)))
                                    .map(Deferred::message))
                    .filter(wanted::equals)
                    .toList();
            List<StoredMessage> found = World.complete(new MessageFinder(world.admin())
                    .byKey(topic, Messages.keyOf(wanted), MessageFinder.TimeRange.of(null, null), LIMIT));
            // A search shows a waiting message only if no copy of it has arrived.
            Rule.LOOKUP.expect("the matches", Set.copyOf(sorted(found)), Set.copyOf(expected));
            Rule.LOOKUP.check(found.size() <= expected.size(), () -> found.size() + " matches for " + expected);
        }
    }

    /** {@code pharos dlq list GROUP}. */
    public record ListDeadLetters(String group) implements View {
        @Override
        public String sentence() {
            return "List the dead letters of " + group;
        }

        @Override
        public void check(World world) {
            Rule.DEAD_LETTERS.expect(
                    "the dead letters",
                    sorted(World.complete(new DeadLetters(world.admin()).list(group, LIMIT))),
                    world.model.group(group).retries().deadLetters(world::isUp));
        }
    }

    /** {@code pharos transaction list}. */
    public record ListOpenTransactions() implements View {
        @Override
        public String sentence() {
            return "List the open transactions";
        }

        @Override
        public void check(World world) {
            Rule.TRANSACTION.expect(
                    "the open transactions",
                    World.complete(new TransactionAdmin(world.admin()).list(Scope.ALL, null, null, LIMIT)).stream()
                            .map(TransactionAdmin.OpenTransaction::id)
                            .sorted()
                            .toList(),
                    world.model.deferred().of(Send.Timing.HALF).stream()
                            .filter(half -> half.isPending()
                                    && world.isUp(half.send().queue().broker()))
                            .map(half -> Messages.idOf(half.message()))
                            .sorted()
                            .toList());
        }
    }

    /** {@code pharos doctor}. */
    public record RunDoctor() implements View {
        /**
         * The machine's disk may be full, a group of two has no replica to spare, and a promotion saves messages. Programs
         * also let messages expire and fail on purpose.
         */
        private static final Set<Finding.Check> EXPECTED = Set.of(
                Finding.Check.DISK,
                Finding.Check.SYNC_STATE_SET,
                Finding.Check.MIRROR,
                Finding.Check.UNREAD_AT_RISK,
                Finding.Check.DEAD_LETTERS);

        @Override
        public String sentence() {
            return "Run the doctor";
        }

        @Override
        public void check(World world) {
            List<Finding> findings = new Doctor(world.admin())
                    .examine().stream()
                            .filter(finding -> !EXPECTED.contains(finding.check()))
                            .filter(finding -> !KeySteps.isAboutPullingMember(world, finding))
                            // No log is as small as that limit.
                            .filter(finding -> !finding.problem().contains("exceeds tieredLocalBytes"))
                            .toList();
            Rule.HEALTH.check(
                    findings.stream()
                            .map(Finding::check)
                            .collect(Collectors.toSet())
                            .equals(outages(world)),
                    () -> "the findings: " + findings + ", but the model has " + outages(world));
        }

        private static Set<Finding.Check> outages(World world) {
            Set<Finding.Check> checks = EnumSet.noneOf(Finding.Check.class);
            if (!world.areAllUp()) {
                checks.add(Finding.Check.GROUP_DOWN);
            }
            if (world.cluster.outage() == Outage.NAME_SERVER) {
                checks.add(Finding.Check.UNREACHABLE);
            } else if (world.cluster.outage() == Outage.SLAVE) {
                checks.add(Finding.Check.REPLICATION);
            }
            return checks;
        }
    }

    /** {@code pharos drain status}: a drain would wait for all that is still owed on a broker group. */
    public record InspectDrain(String broker) implements View {
        @Override
        public String sentence() {
            return "Show what a drain of " + broker + " would wait for";
        }

        @Override
        public boolean isPossible(World world) {
            return world.areAllUp() && world.isUp(broker);
        }

        @Override
        public void check(World world) {
            DrainOptions options = new DrainOptions(false, true, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD);
            Set<Blocker.Kind> kinds = new Drain(Roster.read(world.admin()).broker(broker), options)
                    .inspect().blockers().stream().map(Blocker::kind).collect(Collectors.toSet());
            Set<Send.Timing> waiting = world.model.deferred().pending().stream()
                    .map(Deferred::send)
                    .filter(send -> send.queue().broker().equals(broker))
                    .map(Send::timing)
                    .collect(Collectors.toSet());
            boolean hasLag = world.model.topics().stream()
                    .flatMap(topic -> topic.queuesOn(broker).stream())
                    .anyMatch(queue -> world.model.groups().stream()
                            .anyMatch(group -> group.position(queue) != null && group.lag(queue) > 0));
            Rule.DRAIN.check(!hasLag || kinds.contains(Blocker.Kind.LAG), () -> "it omits a group's lag: " + kinds);
            Rule.DRAIN.check(
                    !waiting.contains(Send.Timing.DELAYED) || kinds.contains(Blocker.Kind.DELAYED),
                    () -> "it omits delayed messages: " + kinds);
            Rule.DRAIN.expect(
                    "whether it waits for timers",
                    kinds.contains(Blocker.Kind.TIMER),
                    waiting.contains(Send.Timing.TIMED));
            Rule.DRAIN.expect(
                    "whether it waits for transactions",
                    kinds.contains(Blocker.Kind.TRANSACTION),
                    waiting.contains(Send.Timing.HALF));
        }
    }
}
