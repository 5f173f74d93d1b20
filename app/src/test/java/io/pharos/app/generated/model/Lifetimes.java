package io.pharos.app.generated.model;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The messages of a topic with a time to live, for one group that receives all that it can at once. */
public final class Lifetimes {
    private final SortedMap<Message, Long> ends = new TreeMap<>();
    private final Set<Message> finished = new TreeSet<>();

    /** The time counts from the send, also for a retry. */
    public void sent(Message message, int ttlMinutes, long now) {
        ends.put(message, now + Model.minutes(ttlMinutes));
    }

    public void finished(Message message) {
        finished.add(message);
    }

    private Set<Message> expired(long now) {
        Set<Message> expired = new TreeSet<>(ends.keySet());
        expired.removeIf(message -> ends.get(message) >= now);
        return expired;
    }

    /** No received message may have expired. Other steps check repeats. */
    public void checkNoneLate(List<Message> received, long now) {
        Set<Message> late = expired(now);
        late.retainAll(received);
        Rule.EXPIRY.expect("the expired messages that were delivered", late, Set.of());
    }

    /** The group must have received every unfinished message that was alive at a time. */
    public void checkNoneEarly(List<Message> received, long time) {
        Set<Message> missing = new TreeSet<>(ends.keySet());
        missing.removeAll(expired(time));
        missing.removeAll(finished);
        received.forEach(missing::remove);
        Rule.EXPIRY.expect("the live messages that were not delivered", missing, Set.of());
    }

    /** After the group has read to the end. A message whose commit was lost may be a letter too. */
    public void checkLetters(List<Message> letters, boolean makesLetters, long now) {
        Set<Message> allowed = makesLetters ? expired(now) : Set.of();
        Set<Message> required = new TreeSet<>(allowed);
        required.removeAll(finished);
        Rule.EXPIRY.check(
                letters.containsAll(required) && allowed.containsAll(letters),
                () -> "the dead letters are " + letters + ", but the model has " + required + " to " + allowed);
    }
}
