package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A consumer group. One that is deleted and created again is another object. */
public final class Group {
    private final String name;
    private final Application application;
    private final Map<Queue, Position> positions = new LinkedHashMap<>();
    private final SortedMap<Integer, Member> members = new TreeMap<>();
    private final Retries retries = new Retries();
    private final Starts starts = new Starts();

    /** The receipts of its pop consumer, valid or not, the newest first. */
    private final List<Lease> receipts = new ArrayList<>();

    /** What its pull consumers have received and not sent back, the newest first. */
    private final List<Received> received = new ArrayList<>();

    /** All that its pull consumers have received. */
    private final Set<Message> everPulled = new HashSet<>();

    /** A send-back may count these retries too, so the model leaves out such messages. */
    private final Set<Message> retriedByPop = new HashSet<>();

    private int maxRetries;
    private boolean pops;
    private int keyLimit;
    private int maxRun;

    /**
     * How the group's consumers are written.
     *
     * @param polling they can seek and have no retries, unlike push consumers
     * @param fromLatest in a new topic they start at the end
     */
    public record Application(boolean polling, boolean fromLatest) {
        @Override
        public String toString() {
            return (polling ? "polling" : "push") + " consumers" + (fromLatest ? " that start at the end" : "");
        }
    }

    /** A pulled message with the queue that it was sent to. */
    public record Received(Delivery delivery, Queue origin) {}

    Group(String name, Application application, int maxRetries) {
        this.name = name;
        this.application = application;
        this.maxRetries = maxRetries;
    }

    public String name() {
        return name;
    }

    public Application application() {
        return application;
    }

    public int maxRetries() {
        return maxRetries;
    }

    public void setMaxRetries(int value) {
        maxRetries = value;
    }

    /** 0 without keys. */
    public int keyLimit() {
        return keyLimit;
    }

    /** 0 without {@code key.max.run}. */
    public int maxRun() {
        return maxRun;
    }

    public void setKeys(int limit, int run) {
        keyLimit = limit;
        maxRun = run;
        mayHaveForgottenRuns();
    }

    /** A master keeps runs only in memory, and only for one rule and the offsets at which they began. */
    public void mayHaveForgottenRuns() {
        leases().forEach(Lease::mayBeForgotten);
    }

    /** The connections of its pop consumers have closed. */
    public void consumersLost() {
        leases().forEach(Lease::consumerLost);
    }

    /** Its unacknowledged messages, also those whose receipts its consumer has dropped. */
    private Stream<Lease> leases() {
        return positions.values().stream().flatMap(Position::leases);
    }

    /** Whether it has keys, or is still owed messages that have waited for them. Its pops then read all queues. */
    public boolean takesTurns() {
        return keyLimit > 0 || positions.values().stream().anyMatch(Position::hasPassedOver);
    }

    private Keys keysOf(Topic topic, List<Queue> queues) {
        return new Keys(
                keyLimit,
                queues.stream()
                        .filter(positions::containsKey)
                        .map(positions::get)
                        .toList(),
                topic.slotsSince());
    }

    public Retries retries() {
        return retries;
    }

    public SortedMap<Integer, Member> members() {
        return members;
    }

    public List<Lease> receipts() {
        return receipts;
    }

    public List<Received> received() {
        return received;
    }

    /** Whether its last consumer has popped. */
    public boolean pops() {
        return pops;
    }

    /** Null if the group has no offset there. */
    public Position position(Queue queue) {
        return positions.get(queue);
    }

    /** Its offset, or else the first message. */
    public long offset(Queue queue) {
        return positions.containsKey(queue) ? position(queue).offset() : queue.first();
    }

    public long lag(Queue queue) {
        return positions.containsKey(queue) ? position(queue).lag() : queue.end() - queue.first();
    }

    private Position positionOrFirst(Queue queue, long now) {
        return positions.computeIfAbsent(queue, absent -> new Position(queue, 0, now));
    }

    /** A group pulls or pops, never both at once. A consumer of the other way only waits. */
    public Member join(int number) {
        pops = false;
        receipts.clear();
        return members.computeIfAbsent(number, absent -> new Member(this));
    }

    public void leave(int number) {
        members.remove(number);
        received.clear();
    }

    /** A consumer names a topic to the brokers of these queues. One that polls fixes the start only by a commit. */
    public void subscribed(Topic topic, List<Queue> reached, boolean polls, long now) {
        starts.subscribed(topic, polls ? List.of() : reached, now);
    }

    /** Checks where a consumer starts in a queue. Without an offset, one that asks for the end gets what is newer than its group's start. */
    public void checkStart(Topic topic, Queue queue, boolean atEndIfNew, long offset, long now) {
        boolean isNew = !positions.containsKey(queue)
                && topic.queues().stream()
                        .map(positions::get)
                        .noneMatch(other -> other != null && other.createdAt() < queue.createdAt());
        // A group that a tool has given its first offsets reads its other queues whole.
        boolean mayBeOld = offset <= queue.first() && topic.queues().stream().anyMatch(positions::containsKey);
        long start = queue.retained(offset);
        if (atEndIfNew && isNew && !mayBeOld) {
            Rule.START.check(
                    start >= starts.from(topic, queue, now) && start <= starts.to(queue),
                    () -> "the start in " + queue.ref() + ": " + offset);
        } else if (offset >= queue.first() || !positions.containsKey(queue)) {
            Rule.START.expect("the start in " + queue.ref(), start, offset(queue));
        } else {
            // The receipts of deleted messages keep the offset back. The pull skips what was finished after them.
            Rule.START.expect("the start in " + queue.ref(), position(queue).nextUnfinished(start), offset(queue));
        }
    }

    void pulled(Queue queue, List<Delivery> deliveries) {
        Optional.ofNullable(position(queue)).ifPresent(Position::followReset);
        deliveries.stream()
                .filter(delivery -> !retriedByPop.contains(delivery.message()))
                .forEach(delivery -> received.add(0, new Received(delivery, queue)));
        deliveries.forEach(delivery -> everPulled.add(delivery.message()));
    }

    public boolean hasPulled(Message message) {
        return everPulled.contains(message);
    }

    /** Checks the messages that a push consumer has got from a retry topic. */
    public void pulledRetries(List<Delivery> deliveries, Predicate<Queue> exists, long now) {
        for (Delivery delivery : deliveries) {
            Queue origin = retries.delivered(delivery, now).origin();
            if (exists.test(origin)) {
                received.add(0, new Received(delivery, origin));
            }
        }
    }

    /** A message returns after a growing delay, and becomes a dead letter after the last retry. */
    public void sentBack(Received message, boolean giveUp, long now) {
        received.remove(message);
        Retries.Failed failed = new Retries.Failed(message.delivery().message(), message.origin());
        if (giveUp || message.delivery().retries() >= maxRetries) {
            retries.deadLetter(failed);
        } else {
            retries.retry(failed, message.delivery().retries(), now);
        }
    }

    /** Checks the response to a commit. */
    public void committed(Queue queue, long offset, boolean taken, long now) {
        Rule.COMMIT.check(taken || positions.containsKey(queue), () -> "the first commit was not taken");
        positionOrFirst(queue, now).committed(offset, taken);
        if (taken) {
            mayHaveForgottenRuns();
        }
    }

    public void reset(Queue queue, long offset, long now) {
        positionOrFirst(queue, now).reset(offset);
        mayHaveForgottenRuns();
        members.values().forEach(member -> member.reset(queue.ref(), offset));
    }

    /** Replaces its offsets in a topic's queues on one broker group by those of another group, unless that has none. */
    public void copyFrom(Group source, List<Queue> queues, long now) {
        if (queues.stream().noneMatch(source.positions::containsKey)) {
            return;
        }
        for (Queue queue : queues) {
            positionOrFirst(queue, now).moveTo(source.offset(queue));
            if (source.position(queue) == null) {
                positions.remove(queue);
            }
        }
    }

    /** A pop gives the group a position in each queue that its topic has on that broker group. */
    public void startPopping(List<Queue> queues, long now) {
        pops = true;
        queues.forEach(queue -> positionOrFirst(queue, now).followReset());
    }

    /** Checks and adopts where the broker has started a pop consumer that asks for the end: at the first message, or at its group's start, but at least at the last message. */
    public void startedNearEnd(Topic topic, Queue queue, long offset, long now) {
        long last = queue.end() - 1;
        Rule.START.check(
                offset <= queue.first()
                        || (offset >= Math.min(last, starts.from(topic, queue, now))
                                && offset <= Math.min(last, starts.to(queue))),
                () -> "the start in " + queue.ref() + ": " + offset);
        positionOrFirst(queue, now).moveTo(offset);
    }

    public boolean waitsForMoves(Topic topic) {
        return keyLimit == 1 && topic.hasSlots();
    }

    /** Whether a pull at an offset may be empty, because earlier messages of moved keys are unfinished. */
    public boolean mayWaitAt(Topic topic, Queue queue, long from, long now) {
        return waitsForMoves(topic) && (from > offset(queue) || !hasOldest(topic, List.of(queue), now));
    }

    /** Whatever has moved, a group that holds nothing gets its oldest unfinished message of a topic. */
    private boolean hasOldest(Topic topic, List<Queue> queues, long now) {
        boolean holdsAny = topic.queues().stream()
                .filter(positions::containsKey)
                .anyMatch(queue -> position(queue).isHeld(now));
        return !holdsAny
                && topic.queues().stream()
                        .filter(queue -> lag(queue) > 0)
                        .min(Comparator.comparingLong(queue -> queue.timeAt(offset(queue))))
                        .filter(queues::contains)
                        .isPresent();
    }

    /** The messages that pops of these queues must deliver now, except those of retry topics. */
    public List<Message> visible(Topic topic, List<Queue> queues, long now) {
        if (waitsForMoves(topic) && !hasOldest(topic, queues, now)) {
            return List.of();
        }
        if (takesTurns()) {
            return keysOf(topic, queues).visible(now);
        }
        return queues.stream()
                .flatMap(queue ->
                        positions.getOrDefault(queue, new Position(queue, 0, now)).visible(maxRetries, now).stream())
                .toList();
    }

    /** Checks a message that a pop of these queues has delivered. */
    public void popped(
            Topic topic, List<Queue> queues, Delivery delivery, Response response, long visibleAt, long now) {
        if (delivery.isFromRetryTopic()) {
            retries.delivered(delivery, now);
            return;
        }
        Queue queue = queues.stream()
                .filter(each -> each.ref().equals(delivery.queue()))
                .findFirst()
                .orElseThrow(() -> Rule.POP.broken(delivery + " is from " + delivery.queue()));
        if (delivery.retries() > 0) {
            retriedByPop.add(delivery.message());
        }
        List<Lease> run = List.of();
        if (keyLimit > 0) {
            run = keysOf(topic, queues).checkTurn(queue, delivery, response);
            positionOrFirst(queue, now).passOver(delivery.offset());
        }
        Lease lease = positionOrFirst(queue, now).popped(delivery, run, maxRetries, visibleAt, now);
        receipts.add(0, lease);
        response.leases().add(lease);
    }

    /** The messages of these queues that the next pop moves to the dead letters. */
    public List<Lease> exhausted(List<Queue> queues, long now) {
        return queues.stream()
                .filter(positions::containsKey)
                .flatMap(queue -> position(queue).exhausted(maxRetries, now).stream())
                .toList();
    }

    public void deadLetter(Lease lease) {
        lease.end();
        lease.position().finish(lease);
        retries.deadLetter(
                new Retries.Failed(lease.delivery().message(), lease.position().queue()));
    }

    /** An operator makes the first unfinished message a dead letter. Other receipts stay valid, unless the group pulls. */
    public Message skip(Queue queue, long now) {
        mayHaveForgottenRuns();
        long offset = offset(queue);
        Lease lease = position(queue).oldestLease();
        if (lease != null && members.isEmpty()) {
            deadLetter(lease);
        } else {
            retries.deadLetter(new Retries.Failed(queue.at(offset), queue));
            if (!members.isEmpty() || !position(queue).skipPassedOver()) {
                reset(queue, offset + 1, now);
            }
        }
        return queue.at(offset);
    }

    /** A group that runs, or has offsets in a topic elsewhere, gets those that it lacks on a broker group that is added. */
    void extended(Topic topic, String broker, long now) {
        List<Queue> added = topic.queuesOn(broker);
        if (!members.isEmpty()
                || topic.queues().stream()
                        .filter(queue -> !added.contains(queue))
                        .anyMatch(positions::containsKey)) {
            added.stream().filter(topic::isRouted).forEach(queue -> positionOrFirst(queue, now));
        }
    }

    /** The group is new to a topic again. */
    public void forget(Topic topic) {
        starts.forget(topic);
        topic.queues().forEach(positions::remove);
        receipts.removeIf(lease -> topic.queues().contains(lease.position().queue()));
        retries.forgotten(topic);
    }

    void purged(Queue queue) {
        Optional.ofNullable(position(queue)).ifPresent(Position::purged);
    }

    /** Running consumers read a topic that is created again from its first message. */
    void deleted(Topic topic) {
        for (Queue queue : topic.queues()) {
            positions.remove(queue);
            members.values().forEach(member -> member.lost(queue.ref(), 0));
        }
        receipts.removeIf(lease -> topic.queues().contains(lease.position().queue()));
        received.removeIf(message -> topic.queues().contains(message.origin()));
        retries.deleted(topic);
    }

    void brokerRemoved(String broker) {
        positions.keySet().removeIf(queue -> queue.ref().broker().equals(broker));
        receipts.removeIf(lease -> lease.position().queue().ref().broker().equals(broker));
        received.removeIf(message -> message.delivery().queue().broker().equals(broker));
        members.values().forEach(member -> member.brokerRemoved(broker));
        retries.brokerRemoved(broker);
    }

    public boolean hasUnacknowledged() {
        return positions.values().stream().anyMatch(Position::hasLeases);
    }

    /** A queue has lost its last messages. */
    void truncated(Queue queue) {
        members.values().forEach(member -> member.lost(queue.ref(), queue.end()));
        received.clear();
    }
}
