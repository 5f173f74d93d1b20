package io.pharos.app.generated.model;

/** A delayed, timed or half message, from its send to its end. */
public final class Deferred {
    private final Send send;
    private final Send.Receipt receipt;
    private final Topic topic;
    private long dueAt;
    private String timerName;
    private State state = State.PENDING;

    private enum State {
        PENDING,
        ARRIVED,
        /** Recalled, replaced or rolled back. */
        CANCELLED
    }

    Deferred(Send send, Send.Receipt receipt, Topic topic, long now) {
        this.send = send;
        this.receipt = receipt;
        this.topic = topic;
        dueAt = send.timing() == Send.Timing.HALF ? Long.MAX_VALUE : now + Model.minutes(send.minutes());
    }

    public Send send() {
        return send;
    }

    public Send.Receipt receipt() {
        return receipt;
    }

    public Message message() {
        return send.messages().get(0);
    }

    public Topic topic() {
        return topic;
    }

    /** Where it would arrive now: in its own queue, unless the topic no longer has so many. */
    Queue queue() {
        QueueRef sentTo = send.queue();
        return topic.queue(new QueueRef(
                sentTo.topic(), sentTo.broker(), sentTo.id() % topic.settings().queues()));
    }

    /** Null unless it is a timer with a name. */
    public String timerName() {
        return timerName;
    }

    void name(String name) {
        timerName = name;
    }

    public boolean isPending() {
        return state == State.PENDING;
    }

    boolean isDue(long now) {
        return isPending() && dueAt <= now;
    }

    /** Timers arrive in the order of their times, and the messages of a delay level in the order of their sends. */
    boolean mustPrecede(Deferred other) {
        return send.timing() == other.send.timing()
                && (send.timing() == Send.Timing.TIMED || send.minutes() == other.send.minutes())
                && dueAt < other.dueAt;
    }

    void arrive(long now) {
        state = State.ARRIVED;
        queue().append(message(), now);
    }

    void cancel() {
        state = State.CANCELLED;
    }

    /** The repeat of a recall may succeed or fail, because a restart forgets it. */
    public void recalled(boolean succeeded) {
        if (state != State.CANCELLED) {
            Rule.RECALL.expect("the success of the recall of " + message(), succeeded, isPending());
        }
        if (isPending()) {
            cancel();
        }
    }

    /** The first decision holds. Its repeat may fail, because a restart forgets it, and the opposite one must. */
    public void decided(boolean commit, boolean succeeded, long now) {
        if (isPending()) {
            Rule.TRANSACTION.check(succeeded, () -> "the first decision on " + message() + " was refused");
            if (commit) {
                dueAt = now;
            } else {
                cancel();
            }
        } else if (commit != (state == State.ARRIVED)) {
            Rule.TRANSACTION.check(!succeeded, () -> "the opposite decision on " + message() + " succeeded");
        }
    }
}
