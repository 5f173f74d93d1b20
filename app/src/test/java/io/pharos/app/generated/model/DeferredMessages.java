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

    /** The pending timed messages of a topic. */
    public List<Deferred> timersOf(Topic topic) {
        return pending().stream()
                .filter(timer -> timer.send().timing() == Send.Timing.TIMED
                        && timer.topic().equals(topic))
                .toList();
    }

    private List<Deferred> named(Topic topic, String name) {
        return timersOf(topic).stream()
                .filter(timer -> name.equals(timer.timerName()))
                .toList();
    }

    /** Names the latest timer. It replaces only that of its own broker group. */
    public void nameLatest(String name, boolean replaced) {
        Deferred latest = all.get(all.size() - 1);
        List<Deferred> earlier = named(latest.topic(), name).stream()
                .filter(timer -> timer.send()
                        .queue()
                        .broker()
                        .equals(latest.send().queue().broker()))
                .toList();
        Rule.TIMER_NAME.expect("whether " + latest.message() + " has replaced a timer", replaced, !earlier.isEmpty());
        earlier.forEach(Deferred::cancel);
        latest.name(name);
    }

    /** A cancellation reaches every broker group. */
    public void cancelled(Topic topic, String name, boolean wasPending) {
        List<Deferred> timers = named(topic, name);
        Rule.TIMER_NAME.expect("whether " + name + " was pending", wasPending, !timers.isEmpty());
        timers.forEach(Deferred::cancel);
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
