package io.pharos.app.generated.model;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A base group with lanes, which reads the shared topics beside the other groups. Together they finish each message once. */
public final class Lanes {
    public static final String BASE = "shipping";

    /** As a percentage: the lane takes the messages with the tag {@code even}. */
    public static final int BY_TAG = -1;

    private final Map<Stored, Claim> claims = new LinkedHashMap<>();
    private final SortedMap<String, Integer> percentages = new TreeMap<>();
    private final Set<Opening> openings = new HashSet<>();

    /** When each message was last popped. */
    private final Map<Stored, Long> poppedAt = new HashMap<>();

    private Boolean pops;

    private record Stored(Queue queue, long offset, Message message) {}

    /** A topic's first queue stands for the topic on that broker group, until one of the two is replaced. */
    private record Opening(String lane, Queue firstQueue) {}

    private static final class Claim {
        /** The manual does not say which messages a percentage takes, so the first delivery decides. */
        final Set<String> owners = new HashSet<>();

        boolean isOwed = true;

        /** Whether it may be in a retry topic. */
        boolean mayBeCopied;

        int allowedRepeats;
    }

    public boolean isInUse() {
        return pops != null;
    }

    /** The first lane decides how all the groups consume. */
    public void use(boolean byPop) {
        pops = isInUse() ? pops : Boolean.valueOf(byPop);
    }

    public void popped(Queue queue, Delivery delivery, long now) {
        poppedAt.put(new Stored(queue, delivery.offset(), delivery.message()), now);
    }

    /** The lowest offset that a lease may keep from expiring, because its invisible minute ends after a time. */
    long mayKeepFrom(Queue queue, long time) {
        return poppedAt.entrySet().stream()
                .filter(pop -> pop.getKey().queue().equals(queue) && pop.getValue() + Model.minutes(1) > time)
                .mapToLong(pop -> pop.getKey().offset())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public boolean pops() {
        return pops;
    }

    public Set<String> names() {
        return percentages.keySet();
    }

    public boolean isOpen(String lane, Topic topic, String broker) {
        return openings.contains(new Opening(lane, topic.queuesOn(broker).get(0)));
    }

    public void opened(String lane, int percent, Topic topic) {
        percentages.put(lane, percent);
        topic.brokers()
                .forEach(broker ->
                        openings.add(new Opening(lane, topic.queuesOn(broker).get(0))));
    }

    public void closed(String lane) {
        openings.removeIf(opening -> opening.lane.equals(lane));
        for (Claim claim : claims.values()) {
            if (claim.owners.remove(lane)) {
                claim.owners.add(BASE);
                claim.mayBeCopied |= claim.isOwed;
            }
        }
    }

    /** Gives new messages to the lanes that are open, and releases the groups from those that are gone. */
    public void follow(Model model) {
        for (Topic topic : model.topics()) {
            for (Queue queue : topic.queues()) {
                for (long offset = queue.first(); offset < queue.end(); offset++) {
                    claims.computeIfAbsent(
                            new Stored(queue, offset, queue.at(offset)), stored -> assign(topic, stored));
                }
            }
        }
        claims.forEach((stored, claim) -> {
            if (claim.isOwed
                    && !(model.exists(stored.queue)
                            && stored.offset >= stored.queue.first()
                            && stored.message.equals(stored.queue.at(stored.offset)))) {
                claim.isOwed = false;
                claim.allowedRepeats++;
            }
        });
    }

    private Claim assign(Topic topic, Stored stored) {
        Claim claim = new Claim();
        int total = 0;
        for (String lane : names()) {
            int percent = isOpen(lane, topic, stored.queue.ref().broker()) ? percentages.get(lane) : 0;
            if (percent == BY_TAG && stored.message.number() % 2 == 0) {
                claim.owners.clear();
                claim.owners.add(lane);
                return claim;
            }
            if (percent > 0) {
                claim.owners.add(lane);
                total += percent;
            }
        }
        if (total < 100) {
            claim.owners.add(BASE);
        }
        return claim;
    }

    /** Checks a delivery. {@code queue} is null for one from a retry topic. */
    public void delivered(String group, Queue queue, Delivery delivery, boolean finishes) {
        Claim own = claims.get(new Stored(queue, delivery.offset(), delivery.message()));
        if (queue != null) {
            Rule.LANES.check(
                    own != null && own.owners.contains(group),
                    () -> group + " got " + delivery + " of " + (own == null ? "nobody" : own.owners));
            own.owners.retainAll(Set.of(group));
        }
        // A copy does not show which of several records of one message it was made from.
        List<Claim> possible = Stream.concat(
                        Stream.ofNullable(own),
                        claims.entrySet().stream()
                                .filter(entry -> entry.getKey().message.equals(delivery.message())
                                        && entry.getValue().mayBeCopied
                                        && (own == null || own.mayBeCopied))
                                .map(Map.Entry::getValue))
                .toList();
        Claim claim = Stream.concat(
                        possible.stream().filter(each -> each.isOwed),
                        possible.stream().filter(each -> each.allowedRepeats > 0))
                .findFirst()
                .orElseThrow(() -> Rule.LANES.broken(
                        group + " got " + delivery + " of " + delivery.queue() + ", which is not owed"));
        if (finishes) {
            claim.allowedRepeats -= claim.isOwed ? 0 : 1;
            claim.isOwed = false;
        }
    }

    public void sentBack(Queue queue, Delivery delivery) {
        claims.get(new Stored(queue, delivery.offset(), delivery.message())).mayBeCopied = true;
    }

    /** A group returns to the oldest messages of a queue. Their copies still arrive. */
    public void reset(String group, Queue queue) {
        claims.forEach((stored, claim) -> {
            if (stored.queue.equals(queue) && claim.owners.contains(group)) {
                boolean isCertain = claim.owners.size() == 1;
                claim.allowedRepeats += (claim.isOwed ? claim.mayBeCopied : !isCertain) ? 1 : 0;
                claim.isOwed |= isCertain;
            }
        });
    }

    /** Checks a group's lag in a queue. */
    public void checkLag(String group, Queue queue, long lag) {
        List<Claim> possible = claims.entrySet().stream()
                .filter(entry -> entry.getKey().queue.equals(queue))
                .map(Map.Entry::getValue)
                .filter(claim -> claim.owners.contains(group) && (claim.isOwed || claim.mayBeCopied))
                .toList();
        long certain = possible.stream()
                .filter(claim -> !claim.mayBeCopied && claim.owners.size() == 1)
                .count();
        Rule.LAG.check(
                lag >= certain && lag <= possible.size(),
                () -> "the lag of " + group + " in " + queue.ref() + ": " + lag + ", but the model has " + certain
                        + " to " + possible.size());
    }

    public List<Message> owed() {
        return claims.entrySet().stream()
                .filter(entry -> entry.getValue().isOwed)
                .map(entry -> entry.getKey().message)
                .toList();
    }
}
