package io.pharos.broker.state.position;

/**
 * The moment at which a group first subscribed to a topic. In each queue where it has no offset, it is owed the later messages.
 *
 * @param logOffset the end of this broker group's log at that moment; {@link #BY_TIME} if another broker group has recorded it
 * @param millis by the clock of the broker that has recorded it; all broker groups order starts by this
 * @param localMillis by this broker's clock
 */
public record Start(long logOffset, long millis, long localMillis, State state) {
    /** Whether a start applies, the strongest first. A polling consumer that never commits wants the end each time. */
    public enum State {
        /** The group keeps its offsets on the brokers. */
        BINDING,
        /** The group polls, and has had nothing to commit, or no time to. The start applies on this broker group. */
        IDLE,
        /** The group reads without committing, or a tool has asked for it. The start applies once the group commits. */
        PROVISIONAL
    }

    public static final long BY_TIME = -1;

    /** Stands in for the start of a group whose offsets an earlier build, Apache RocketMQ or a tool has stored. It skips nothing. */
    public static final Start BEFORE_ALL = new Start(0, 0, 0, State.BINDING);

    /**
     * Another broker group's start. Its time is too late if that clock is ahead, and its age if the request was slow, so the
     * earlier of the two counts.
     */
    public static Start reported(long millis, long ageMillis, long nowMillis) {
        return new Start(BY_TIME, millis, Math.min(millis, nowMillis - ageMillis), State.BINDING);
    }

    public Start in(State next) {
        return new Start(logOffset, millis, localMillis, next);
    }
}
