package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** All messages that wait for a time or a decision, or have done so. */
public final class DeferredMessages {
    private final List<Deferred> all = new ArrayList<>();

    void add(Deferred message) {
        all.add(message);
    }

    /** The newest first. */
    public List<Deferred> of(Send.Timing timing) {
        List<Deferred> found = new ArrayList<>(all);
        found.removeIf(message -> message.send().timing() != timing);
        Collections.reverse(found);
        return found;
    }

    public List<Deferred> pending() {
        return all.stream().filter(Deferred::isPending).toList();
    }

    /** The queues that must have received messages by now. */
    public List<Queue> dueQueues(long now) {
        return all.stream()
                .filter(message -> message.isDue(now))
                .map(Deferred::queue)
                .distinct()
                .toList();
    }

    /** Checks the messages after a queue's known end, and adopts their order where none is promised. */
    public void arrived(Queue queue, List<Message> seen, long now) {
        List<Deferred> due = new ArrayList<>(all);
        due.removeIf(message -> !message.isDue(now) || !message.queue().equals(queue));
        Rule.ARRIVAL.expect(
                "the arrivals in " + queue.ref(),
                seen.stream().sorted().toList(),
                due.stream().map(Deferred::message).sorted().toList());
        for (Message message : seen) {
            Deferred next = due.stream()
                    .filter(each -> each.message().equals(message))
                    .findFirst()
                    .orElseThrow();
            due.remove(next);
            Rule.ARRIVAL.check(due.stream().noneMatch(other -> other.mustPrecede(next)), () -> "out of order: " + seen);
            next.arrive(now);
        }
    }

    void brokerRemoved(String broker) {
        all.removeIf(message -> message.send().queue().broker().equals(broker));
    }

    /** Deleting a topic drops its timers, and rolls back its transactions. */
    void deleted(Topic topic) {
        all.stream()
                .filter(message -> message.isPending() && message.topic().equals(topic))
                .forEach(Deferred::cancel);
    }
}
