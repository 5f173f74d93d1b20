package io.pharos.app.generated.model;

import java.util.List;

/** One delivery of a message by pop, and its receipt. */
public final class Lease {
    private final Position position;
    private final Delivery delivery;
    private final long poppedAt;

    /** The earlier messages of its run; empty if it is in none, or the first. */
    private final List<Lease> run;

    /** Whether the master may lack the keys of its response, or may since have been told to treat them differently. */
    private boolean mayBeForgotten;

    /** An earlier message of its run was delivered again. */
    private boolean isWithdrawn;

    private long visibleAt;
    private boolean counts = true;
    private boolean hasLostConsumer;
    private State state = State.HELD;

    enum State {
        HELD,
        ACKNOWLEDGED,
        /** The message was delivered again, or became a dead letter, or the group was moved. */
        ENDED
    }

    Lease(Position position, Delivery delivery, List<Lease> run, long visibleAt, long now) {
        this.run = run;
        poppedAt = now;
        this.position = position;
        this.delivery = delivery;
        this.visibleAt = visibleAt;
    }

    public Delivery delivery() {
        return delivery;
    }

    Position position() {
        return position;
    }

    boolean isExpired(long now) {
        return visibleAt <= now;
    }

    int nextRetries() {
        return delivery.retries() + (counts ? 1 : 0);
    }

    /** Whether a pop may deliver its message again. */
    boolean mayReturn(long now) {
        return isExpired(now) || isWithdrawn;
    }

    /** After a change of master, the lost delivery of a later message of a run can count. */
    boolean mayBeUncounted() {
        return mayBeForgotten && !run.isEmpty();
    }

    /** The master has changed, or the group's rule for keys. */
    void mayBeForgotten() {
        mayBeForgotten = true;
    }

    /** The later messages of a run lose their receipts when an earlier one returns, and have used no attempt. */
    void withdrawAfter(Lease failed, long now) {
        if (run.contains(failed) && !isWithdrawn) {
            isWithdrawn = true;
            if (!mayBeForgotten) {
                visibleAt = Math.min(visibleAt, now);
                counts = false;
            }
        }
    }

    /** Whether it is an earlier message of the same response and queue. Responses of one step look alike. */
    private boolean precedes(Lease other) {
        return poppedAt == other.poppedAt && delivery.offset() < other.delivery.offset();
    }

    /** The connection of its consumer has closed. */
    public void consumerLost() {
        hasLostConsumer = true;
    }

    /** The loss of its consumer does not use a last attempt, unless the master has changed too. */
    boolean mayBeSpared(int maxRetries) {
        return hasLostConsumer && nextRetries() == maxRetries + 1;
    }

    public boolean hasEnded() {
        return state != State.HELD;
    }

    void end() {
        state = State.ENDED;
    }

    /** Whether the receipt can still acknowledge or change its message. */
    public boolean isValid(long now) {
        return state == State.HELD && !isExpired(now);
    }

    /**
     * Repeating an acknowledgement succeeds, unless the group was moved back meanwhile.
     *
     * @param hasMaxRun whether the group has {@code key.max.run}, with which a new master keeps the order of each response
     */
    public void acknowledged(boolean succeeded, boolean hasMaxRun, long now) {
        boolean overtakes = isValid(now) && run.stream().anyMatch(earlier -> !earlier.hasEnded());
        if (overtakes) {
            Rule.RUNS.check(
                    !succeeded || (mayBeForgotten && !hasMaxRun),
                    () -> delivery + " was acknowledged before an earlier message of its run");
        }
        boolean mayBeRefused =
                overtakes || (mayBeForgotten && hasMaxRun && position.leases().anyMatch(other -> other.precedes(this)));
        if ((succeeded || !mayBeRefused) && checkValid(succeeded, now)) {
            state = State.ACKNOWLEDGED;
            position.finish(this);
        }
    }

    /** A change with {@code suspend} does not count this delivery as a retry. */
    public void changed(int minutes, boolean suspend, boolean succeeded, long now) {
        if (checkValid(succeeded, now)) {
            visibleAt = now + Model.minutes(minutes);
            counts &= !suspend;
        }
    }

    /** The response for a receipt that has ended is open, but it has no effect. */
    private boolean checkValid(boolean succeeded, long now) {
        if (isValid(now) && isWithdrawn) {
            return succeeded;
        }
        if (state == State.HELD) {
            Rule.RECEIPT.expect("the success with the receipt of " + delivery, succeeded, !isExpired(now));
        }
        return isValid(now);
    }
}
