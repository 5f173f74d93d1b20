package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** One lite topic, and the progress of the group that is bound to its parent. */
public final class LiteName {
    private final List<Message> messages = new ArrayList<>();

    /** The retry count of each message that the group has not finished, by offset. */
    private final SortedMap<Long, Integer> owed = new TreeMap<>();

    /** The unacknowledged messages of the last delivery. */
    private final List<Delivery> held = new ArrayList<>();

    private long visibleAt;

    public void append(Message message) {
        owed.put((long) messages.size(), 0);
        messages.add(message);
    }

    public long end() {
        return messages.size();
    }

    public long lag() {
        return owed.size();
    }

    /** Ends the current delivery, and continues at an offset. */
    public void moveTo(long offset) {
        held.clear();
        owed.clear();
        LongStream.range(offset, end()).forEach(each -> owed.put(each, 0));
    }

    /** Prepares for a pop. A delivery whose time has ended counts as a retry of its first message, which may be its last. */
    Optional<Message> endExpiredDelivery(int maxRetries, long now) {
        if (held.isEmpty() || now < visibleAt) {
            return Optional.empty();
        }
        Delivery first = held.get(0);
        held.clear();
        if (owed.merge(first.offset(), 1, Integer::sum) <= maxRetries) {
            return Optional.empty();
        }
        owed.remove(first.offset());
        return Optional.of(first.message());
    }

    boolean isDeliverable() {
        return held.isEmpty() && !owed.isEmpty();
    }

    /** Checks that a delivery has the oldest messages that the group is owed. */
    void delivered(List<Delivery> deliveries, long invisibleUntil) {
        Rule.LITE.check(held.isEmpty(), () -> deliveries + " arrived before the end of the delivery " + held);
        Delivery any = deliveries.get(0);
        Rule.LITE.expect(
                "the delivery of " + any.queue().topic(),
                deliveries.toString(),
                owed.entrySet().stream()
                        .limit(deliveries.size())
                        .map(entry -> new Delivery(
                                messages.get(entry.getKey().intValue()),
                                any.queue(),
                                entry.getKey(),
                                entry.getValue(),
                                ""))
                        .toList()
                        .toString());
        held.addAll(deliveries);
        visibleAt = invisibleUntil;
    }

    /** A late acknowledgement counts unless the name was delivered again. Any other has no effect. */
    public void acknowledged(Delivery delivery, boolean succeeded) {
        if (held.remove(delivery)) {
            Rule.LITE.check(succeeded, () -> "the acknowledgement of " + delivery + " was refused");
            owed.remove(delivery.offset());
        }
    }
}
