package io.pharos.app.generated.step;

import io.pharos.app.generated.client.Clients;
import io.pharos.app.generated.client.Popper;
import io.pharos.app.generated.client.RawPopConsumer;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Lease;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Response;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import io.pharos.protocol.broker.PopMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What consumers do that pop. A pop stops the group's pull consumers first. */
public final class PopSteps {
    static final int INVISIBLE_MINUTES = 2;
    private static final int LONGEST_RUN = 1_000;

    private PopSteps() {}

    /** One consumer's pops of a queue, or of all queues of its topic on that broker group. */
    static final class Popping {
        private final World world;
        private final Group group;
        private final QueueRef ref;
        private final List<Queue> queues;
        private final Clients.Kind kind;
        private final Popper client;

        /** The queues in which the group had no offset. */
        private final List<Queue> unstarted;

        private final int queueId;
        private final boolean takesTurns;
        private List<Lease> carried = List.of();

        Popping(World world, String group, QueueRef ref, boolean namesNoQueue) {
            this(world, group, ref, namesNoQueue, false);
        }

        Popping(World world, String group, QueueRef ref, boolean namesNoQueue, boolean isRaw) {
            this.world = world;
            this.group = world.model.group(group);
            this.ref = ref;
            takesTurns = this.group.takesTurns();
            boolean allQueues = namesNoQueue || takesTurns;
            List<Queue> all = world.model.topic(ref.topic()).queuesOn(ref.broker());
            queues = allQueues ? all : List.of(world.model.queue(ref));
            queueId = allQueues ? Popper.ALL_QUEUES : ref.id();
            kind = allQueues && !isRaw
                    ? world.clients.popperKind(this.group, world.model.topic(ref.topic()))
                    : Clients.Kind.RAW;
            client = world.clients.popper(kind, this.group, ref);
            unstarted = new ArrayList<>(all);
            unstarted.removeIf(queue -> this.group.position(queue) != null);
            world.stopMembers(this.group);
            // A gRPC client subscribes to all topics.
            world.model.topics().forEach(topic -> this.group.subscribed(topic, List.of(), false, world.model.now()));
            this.group.startPopping(
                    all.stream()
                            .filter(world.model.topic(ref.topic())::isReadable)
                            .toList(),
                    world.model.now());
        }

        /** Pops once, or until nothing is left if that is needed to reach the messages that have no retry left. */
        List<Delivery> pop(int max, int invisibleMinutes) {
            List<Lease> exhausted = group.exhausted(queues, world.model.now());
            List<Delivery> all = new ArrayList<>();
            List<Delivery> last;
            do {
                last = popOnce(max, invisibleMinutes);
                followStart();
                if (last.isEmpty()
                        && (topic().hasMovedKeys() || world.mayBeAwaited(group))
                        && !visible().isEmpty()) {
                    last = popAfterMove(max, invisibleMinutes);
                }
                check(last, max, invisibleMinutes);
                acknowledgeSpared(last, exhausted);
                all.addAll(last);
            } while (exhausted.isEmpty()
                    ? last.size() >= Math.min(max, PopMessage.MAX_MESSAGES) && !isOrderKnown()
                    : !last.isEmpty());
            if (!exhausted.isEmpty()) {
                // The broker stores dead letters after its response.
                exhausted.stream().filter(lease -> !lease.hasEnded()).forEach(group::deadLetter);
                new ViewSteps.ListDeadLetters(group.name()).run(world);
                new ViewSteps.DescribeGroup(group.name()).run(world);
            }
            return all;
        }

        /** The next pop acknowledges these receipts. */
        void carry(List<Lease> leases) {
            carried = leases;
        }

        /** The valid acknowledgements count in any case. Unless the response confirms all, single ones find their results. */
        private List<Delivery> request(int max, int invisibleMinutes) {
            if (carried.isEmpty()) {
                return client.pop(queueId, max, invisibleMinutes);
            }
            List<Lease> leases = carried;
            carried = List.of();
            RawPopConsumer.Carried response = world.popConsumer(group.name(), ref.topic(), ref.broker())
                    .popAfter(leases.stream().map(Lease::delivery).toList(), queueId, max, invisibleMinutes);
            boolean areAccepted = true;
            for (Lease lease : leases) {
                // The pop may have made a dead letter of an expired message, whose receipt then gets any response.
                boolean isAccepted = response.areConfirmed()
                        || (lease.isValid(world.model.now()) && client.acknowledge(lease.delivery()));
                areAccepted &= isAccepted && !lease.hasEnded();
                lease.acknowledged(isAccepted, group.maxRun() > 1, world.model.now());
            }
            Rule.CARRIED_ACKS.check(response.areConfirmed() || !areAccepted, () -> "it has confirmed none");
            return response.deliveries();
        }

        /** A message whose last attempt has lost its consumer comes alone, and the next such one waits for it. */
        private void acknowledgeSpared(List<Delivery> response, List<Lease> exhausted) {
            for (Delivery delivery : response) {
                if (exhausted.stream()
                        .map(Lease::delivery)
                        .anyMatch(
                                lost -> lost.queue().equals(delivery.queue()) && lost.offset() == delivery.offset())) {
                    Rule.POP.check(response.size() == 1, () -> delivery + " did not come alone");
                    acknowledge(world, group.name(), group.receipts().get(0));
                }
            }
        }

        /** A pop makes the broker move the retries that waited for pulls. One that does not wait may miss them. */
        private List<Delivery> popOnce(int max, int invisibleMinutes) {
            List<Delivery> first = request(max, invisibleMinutes);
            world.cluster.settle();
            if (!first.isEmpty() || dueRetries().isEmpty()) {
                return first;
            }
            return mayWaitForKey() ? client.pop(queueId, max, invisibleMinutes) : popAfterMove(max, invisibleMinutes);
        }

        private boolean mayWaitForKey() {
            return takesTurns && group.hasUnacknowledged();
        }

        /** Retries move in the background, and so does the news that the earlier messages of moved keys are finished. */
        private List<Delivery> popAfterMove(int max, int invisibleMinutes) {
            List<Delivery> deliveries = new ArrayList<>();
            world.eventually(() -> {
                deliveries.addAll(client.pop(queueId, max, invisibleMinutes));
                Rule.POP.check(
                        !deliveries.isEmpty(),
                        () -> "the group still waits for " + visible() + " and the retries " + dueRetries());
            });
            world.cluster.settle();
            return deliveries;
        }

        /** The order in which a pop takes several queues depends on the real time, unless they are priorities. */
        private boolean isOrderKnown() {
            return queues.size() == 1
                    || world.model.topic(ref.topic()).settings().priority();
        }

        /** A new group of the Java client starts exactly at the end if it asks for that. A gRPC consumer always asks, and the broker chooses. */
        private void followStart() {
            Topic topic = world.model.topic(ref.topic());
            boolean asksForEnd = kind == Clients.Kind.GRPC
                    || (kind == Clients.Kind.JAVA && group.application().fromLatest());
            if (asksForEnd && !unstarted.isEmpty()) {
                world.cluster.settle();
                for (Queue queue : unstarted.stream().filter(topic::isReadable).toList()) {
                    if (kind == Clients.Kind.JAVA && unstarted.size() == queues.size() && topic.isRouted(queue)) {
                        group.committed(queue, queue.end(), true, world.model.now());
                    } else {
                        group.startedNearEnd(
                                topic, queue, world.tool().offset(group.name(), queue.ref()), world.model.now());
                    }
                }
            }
            unstarted.clear();
        }

        /** No message of a higher priority may be left. */
        private void checkPriorities(List<Delivery> deliveries) {
            for (Delivery delivery : deliveries) {
                int priority =
                        delivery.isFromRetryTopic() ? -1 : delivery.queue().id();
                List<Message> left = group.visible(
                        topic(),
                        queues.stream()
                                .filter(queue -> queue.ref().id() > priority)
                                .toList(),
                        world.model.now());
                Rule.PRIORITY.check(left.isEmpty(), () -> delivery + " has overtaken " + left);
            }
        }

        /** The consumer acknowledges a message from a retry topic at once. */
        private void check(List<Delivery> deliveries, int max, int invisibleMinutes) {
            long now = world.model.now();
            world.note(deliveries);
            Rule.POP.check(deliveries.size() <= max, () -> "more than " + max + " messages");
            if (deliveries.isEmpty()) {
                Rule.POP.check(visible().isEmpty(), () -> "nothing arrived, but the group is owed " + visible());
                Rule.RETRY.check(mayWaitForKey() || dueRetries().isEmpty(), () -> dueRetries() + " did not arrive");
            }
            Response response = new Response(maxRun(max));
            for (Delivery delivery : deliveries) {
                group.popped(topic(), queues, delivery, response, now + Model.minutes(invisibleMinutes), now);
                if (delivery.isFromRetryTopic()) {
                    Rule.RECEIPT.check(
                            client.acknowledge(delivery), () -> "the receipt of " + delivery + " was refused");
                }
            }
            if (kind == Clients.Kind.JAVA) {
                // Each of its pops has a consumer of its own, which closes.
                response.leases().forEach(Lease::consumerLost);
            }
            if (queues.size() > 1 && isOrderKnown() && !takesTurns) {
                checkPriorities(deliveries);
            }
        }

        /** The table of runs in the manual. */
        private int maxRun(int max) {
            if (kind != Clients.Kind.RAW) {
                return Math.max(1, group.maxRun());
            }
            int ofListener = group.maxRun() > 0 ? group.maxRun() : LONGEST_RUN;
            return RawPopConsumer.isBulk(max) ? ofListener : 1;
        }

        private List<Message> visible() {
            boolean mayWaitForBroker = group.waitsForMoves(topic()) && !world.areAllUp();
            return mayWaitForBroker ? List.of() : group.visible(topic(), queues, world.model.now());
        }

        private Topic topic() {
            return world.model.topic(ref.topic());
        }

        private List<Message> dueRetries() {
            return group.retries()
                    .due(
                            origin -> origin.topic().equals(ref.topic())
                                    && origin.broker().equals(ref.broker()),
                            world.model.now());
        }

        /** Pops and acknowledges until nothing is left. */
        void drain() {
            while (!pop(PopMessage.MAX_MESSAGES, INVISIBLE_MINUTES).isEmpty()) {
                acknowledgeValid();
            }
        }

        void acknowledgeValid() {
            oldestFirst(group).stream()
                    .filter(lease -> lease.isValid(world.model.now()))
                    .filter(lease ->
                            queues.contains(world.model.queue(lease.delivery().queue())))
                    .forEach(lease -> acknowledge(world, group.name(), lease));
        }
    }

    /** The order in which a consumer must acknowledge a run. */
    private static List<Lease> oldestFirst(Group group) {
        List<Lease> leases = new ArrayList<>(group.receipts());
        Collections.reverse(leases);
        return leases;
    }

    private static Popper holder(World world, String group, Lease lease) {
        return world.clients.holderOf(world.model.group(group), lease.delivery());
    }

    private static void acknowledge(World world, String group, Lease lease) {
        lease.acknowledged(
                holder(world, group, lease).acknowledge(lease.delivery()),
                world.model.group(group).maxRun() > 1,
                world.model.now());
    }

    /** A step with one of a group's receipts, valid or not. */
    private interface WithReceipt extends Step {
        int age();

        private List<Lease> candidates(World world) {
            return world.model.group(group()).receipts().stream()
                    .filter(lease -> world.isUp(lease.delivery().queue().broker()))
                    .toList();
        }

        @Override
        default boolean isPossible(World world) {
            return world.hasGroup(group()) && !candidates(world).isEmpty();
        }

        default Lease lease(World world) {
            Lease lease = Picks.pick(candidates(world), age());
            world.note(lease.delivery());
            return lease;
        }
    }

    /** One pop, with or without the acknowledgement of all that the consumer holds in its queues. */
    public record Pop(String group, QueueRef queue, boolean allQueues, int max, boolean acknowledge)
            implements Step.Reading {
        @Override
        public String sentence() {
            return "Group " + group + " pops up to " + max + " from "
                    + (allQueues ? queue.topic() + "/" + queue.broker() : queue)
                    + (acknowledge ? " and acknowledges" : " for " + INVISIBLE_MINUTES + " min");
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Popping popping = new Popping(world, group, queue, allQueues);
            popping.pop(max, INVISIBLE_MINUTES);
            if (acknowledge) {
                popping.acknowledgeValid();
            }
        }
    }

    /** A pop that acknowledges the oldest open receipts, valid or not, that raw requests have from its topic and broker group. */
    public record PopWithAcks(String group, QueueRef queue, int acks, int max) implements Step.Reading {
        @Override
        public String sentence() {
            return "Group " + group + " pops up to " + max + " from " + queue + ", and acknowledges up to " + acks
                    + " earlier messages in that request";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.isRouted(queue)
                    && !finished(world).isEmpty();
        }

        private List<Lease> finished(World world) {
            return oldestFirst(world.model.group(group)).stream()
                    .filter(lease -> !lease.hasEnded()
                            && origin(lease).equals(List.of(Clients.Kind.RAW, queue.topic(), queue.broker())))
                    .limit(acks)
                    .toList();
        }

        @Override
        public void run(World world) {
            Popping popping = new Popping(world, group, queue, false, true);
            popping.carry(finished(world));
            popping.pop(max, INVISIBLE_MINUTES);
        }
    }

    private static List<Object> origin(Lease lease) {
        QueueRef queue = lease.delivery().queue();
        return List.of(Clients.kindOf(lease.delivery()), queue.topic(), queue.broker());
    }

    /** An acknowledgement that other steps have come before. */
    public record Acknowledge(String group, int age) implements WithReceipt {
        @Override
        public String sentence() {
            return "Group " + group + " acknowledges " + Picks.text(age, "popped message");
        }

        @Override
        public void run(World world) {
            acknowledge(world, group, lease(world));
        }
    }

    /** Acknowledges a receipt together with all others, valid or not, that its client has from the topic and broker group. */
    public record AcknowledgeAll(String group, int age) implements WithReceipt {
        @Override
        public String sentence() {
            return "Group " + group + " acknowledges " + Picks.text(age, "popped message") + " and all like it at once";
        }

        @Override
        public void run(World world) {
            Lease picked = lease(world);
            List<Lease> leases = oldestFirst(world.model.group(group)).stream()
                    .filter(lease -> origin(lease).equals(origin(picked)))
                    .toList();
            List<Boolean> results = holder(world, group, picked)
                    .acknowledgeAll(leases.stream().map(Lease::delivery).toList());
            for (int i = 0; i < leases.size(); i++) {
                leases.get(i)
                        .acknowledged(results.get(i), world.model.group(group).maxRun() > 1, world.model.now());
            }
        }
    }

    /** Extends or shortens an invisible time. */
    public record Postpone(String group, int age, int minutes, boolean suspend) implements WithReceipt {
        @Override
        public String sentence() {
            return "Group " + group + " makes " + Picks.text(age, "popped message") + " invisible for " + minutes
                    + " min" + (suspend ? ", without counting a retry" : "");
        }

        @Override
        public void run(World world) {
            Lease lease = lease(world);
            Popper holder = holder(world, group, lease);
            boolean suspends = suspend && holder.canSuspend();
            lease.changed(
                    minutes,
                    suspends,
                    holder.changeInvisibleTime(lease.delivery(), minutes, suspends),
                    world.model.now());
        }
    }

    /** Drains a queue, and takes another step while a pop waits there. If that leaves nothing owed, a send ends the wait. */
    public record WhilePopWaits(String group, QueueRef queue, Step meanwhile) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Group " + group + " pops all of " + queue + " and waits there. Meanwhile: " + meanwhile.sentence();
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group)
                    && world.isRouted(queue)
                    && meanwhile.isPossible(world)
                    && !world.model.group(group).takesTurns();
        }

        @Override
        public void run(World world) {
            Popping popping = new Popping(world, group, queue, false);
            popping.drain();
            // A delivery after a reset in the same millisecond would have the receipt of the one before it.
            world.model.advance(World.STEP_MILLIS);
            CompletableFuture<List<Delivery>> poll =
                    world.popConsumer(group, queue.topic(), queue.broker()).poll(queue.id(), INVISIBLE_MINUTES);
            meanwhile.run(world);
            world.settle();
            if (popping.visible().isEmpty()) {
                new ProducerSteps.SendSingly(queue, 1).run(world);
            }
            world.eventually(() ->
                    Rule.LONG_POLL.check(poll.isDone(), () -> "the pop still waits, but is owed " + popping.visible()));
            popping.check(poll.join(), 1, INVISIBLE_MINUTES);
            // The waiting pop may have followed a reset in only some queues.
            new Popping(world, group, queue, false).drain();
        }
    }
}
