package io.pharos.simulation.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;

/** One pass of a consumer group through its topic. A reset of its offsets begins another. */
public final class Reading extends Period {
    public final String group;
    public final String topic;
    public final Subscription.Way way;
    public final boolean isOrdered;
    public final boolean fails;
    public final boolean isReplay;

    /** When each message was first processed with success, in that order. */
    public final SequencedMap<Send, Double> processed = new LinkedHashMap<>();

    /** All calls of its listeners. */
    public final Map<Send, List<Delivery>> deliveries = new LinkedHashMap<>();

    /** What its dead letter topic holds at the end. */
    public final Set<Send> deadLetters = new LinkedHashSet<>();

    /** When each of its consumers ran. */
    public final List<Period> running = new ArrayList<>();

    public final List<MemberEvent> memberEvents = new ArrayList<>();

    Reading(double start, Subscription subscription, boolean isReplay) {
        super(start);
        group = subscription.group();
        topic = subscription.topic();
        way = subscription.way();
        isOrdered = subscription.isOrdered();
        fails = subscription.fails();
        this.isReplay = isReplay;
    }

    /** Infinite for a message that was not processed. */
    public double processedAt(Send send) {
        return processed.getOrDefault(send, Double.POSITIVE_INFINITY);
    }

    public List<Delivery> deliveriesOf(Send send) {
        return deliveries.getOrDefault(send, List.of());
    }

    /** Infinite for a message that no listener has seen. */
    public double firstDeliveredAt(Send send) {
        return deliveries.containsKey(send) ? deliveries.get(send).get(0).start() : Double.POSITIVE_INFINITY;
    }

    public long failuresOf(Send send) {
        return deliveriesOf(send).stream().filter(Delivery::hasFailed).count();
    }

    public boolean runsThroughout(double from, double to) {
        return running.stream().anyMatch(period -> period.start() <= from && period.end() >= to);
    }

    /** Whether two of its consumers ran at some time of a period. */
    public boolean hasSeveralMembers(double from, double to) {
        return running.stream().filter(period -> period.overlaps(from, to)).count() > 1;
    }

    public boolean hadMemberEvent(double from, double to, Predicate<MemberEvent> kind) {
        return memberEvents.stream().anyMatch(event -> event.overlaps(from, to) && kind.test(event));
    }
}
