package io.pharos.broker.state.position;

/**
 * A group's position in one queue. {@link PositionRules} lists the transitions.
 *
 * @param offset the first message that the group has not finished, or {@link #NO_OFFSET}
 * @param pulled where the last delivery ended, or {@link #NO_OFFSET}; not stored
 */
public record Position(long offset, long pulled, Phase phase) {
    public static final long NO_OFFSET = -1;

    private static final Phase CONSUMING = new Consuming();
    private static final Phase RESET_PENDING = new ResetPending(false);
    private static final Phase RESET_ANNOUNCED = new ResetPending(true);

    /** The position of a group that has not used the queue. */
    public static final Position NONE = at(NO_OFFSET);

    /** Which commits a position accepts. */
    public sealed interface Phase {}

    /** All. */
    record Consuming() implements Phase {}

    /**
     * None, until a consumer continues at the offset.
     *
     * @param isAnnounced whether a consumer has been redirected there; not stored
     */
    record ResetPending(boolean isAnnounced) implements Phase {}

    /**
     * Those of messages that were delivered since a reset. Not stored.
     *
     * @param delivered the end of what was delivered again
     * @param until the end of the queue at the reset
     */
    record Redelivering(long delivered, long until) implements Phase {}

    public static Position at(long offset) {
        return new Position(offset, NO_OFFSET, CONSUMING);
    }

    public static Position resetTo(long offset) {
        return new Position(offset, NO_OFFSET, RESET_PENDING);
    }

    public boolean isResetPending() {
        return phase instanceof ResetPending;
    }

    boolean isResetAnnounced() {
        return phase.equals(RESET_ANNOUNCED);
    }

    Position announceReset() {
        return in(RESET_ANNOUNCED);
    }

    public Position withOffset(long next) {
        return new Position(next, pulled, phase);
    }

    /** A consumer continues at the target of a pending reset, in a queue that ends at {@code end}. */
    public Position followReset(long end) {
        return isResetPending() ? in(offset < end ? new Redelivering(offset, end) : CONSUMING) : this;
    }

    /** The messages from {@code from} to before {@code next} were delivered. */
    public Position delivered(long from, long next) {
        if (phase instanceof Redelivering again && from <= again.delivered && next > again.delivered) {
            return new Position(offset, next, next >= again.until ? CONSUMING : new Redelivering(next, again.until));
        }
        return next == pulled ? this : new Position(offset, next, phase);
    }

    /** A consumer or a tool goes to an offset on purpose, which may skip what a reset would deliver again. */
    public Position seek(long target) {
        return phase instanceof Redelivering again && target > again.delivered ? in(CONSUMING) : this;
    }

    private Position in(Phase next) {
        return new Position(offset, pulled, next);
    }
}
