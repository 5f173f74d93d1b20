package io.pharos.broker.consume.pop;

import io.pharos.broker.client.session.PullOwners;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.remoting.Connection;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The consumer on one connection that pulls one queue. Not thread-safe.
 *
 * <pre>
 * state       event                                      next state
 * any         a request while pops have the queue        Waiting
 * New         any other request                          Reading
 * Waiting     a request when they have left it           Returning
 * Waiting     a pop that yields to it                    Returning
 * Returning   a pull where pops have left the group      Reading
 * Reading     a pop, after its claim has lapsed          Waiting
 * </pre>
 */
final class Puller {
    /** Clients commit every 5 s, and for the first time after 10 s, also when a full buffer keeps them from pulling. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(12).toNanos();

    /** A polling consumer that has finished no message after this time only prefetches. */
    private static final long STALL_NANOS = Duration.ofMinutes(1).toNanos();

    /** The last commits of a client that shuts down are one-way, and can arrive after it has unregistered. */
    private static final long LAST_COMMIT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long NONE = Long.MAX_VALUE;

    enum State {
        NEW,
        WAITING,
        /** It has the queue, but its offset is from before the pops. */
        RETURNING,
        READING
    }

    final Connection connection;
    private State state = State.NEW;

    /** Null if it has never been a member. */
    private @Nullable String clientId;

    /** When it was last seen as a member. */
    private long memberNanos;

    private long askedNanos;
    private long claimedUntilNanos;

    /** When it received the oldest of its unfinished messages. */
    private long receivedNanos;

    private boolean hasFinishedAny;

    /** It has finished the messages before the first offset, and has received those before the second. */
    private long finishedTo;

    private long deliveredTo;
    private long lastPull = NONE;

    /** Its last commit, or else the offset of its first pull. */
    private long lastCommit = NONE;

    /** Whether its last commit may have gone to the broker before a restart. */
    private boolean hasUnknownCommit;

    /** Whether it has gone back on purpose, and so wants finished messages too. */
    private boolean isReplaying;

    /** Whether it is a push or lite pull consumer. A command that reads in a group is neither. */
    private boolean isApplication;

    private boolean hasListener;
    private boolean isReported;

    Puller(Connection connection, boolean isReconnecting, long nowNanos) {
        this.connection = connection;
        hasUnknownCommit = isReconnecting;
        askedNanos = nowNanos;
        claimedUntilNanos = nowNanos + SILENCE_NANOS;
    }

    State state() {
        return state;
    }

    boolean isReplaying() {
        return isReplaying;
    }

    /** Records a request, and whether it gets the queue. */
    void asked(QueueCaller caller, boolean isAdmitted, long nowNanos) {
        askedNanos = nowNanos;
        if (caller.clientId() != null) {
            clientId = caller.clientId();
            memberNanos = nowNanos;
            hasListener |= caller.kind() == QueueCaller.Kind.PUSH;
            isApplication |= hasListener || caller.kind() == QueueCaller.Kind.LITE_PULL;
        }
        if (!isAdmitted) {
            loseQueue();
        } else {
            takeQueue();
        }
    }

    void takeQueue() {
        if (state == State.NEW) {
            state = State.READING;
        } else if (state == State.WAITING) {
            state = State.RETURNING;
            isReported = false;
        }
    }

    void loseQueue() {
        state = State.WAITING;
        isReplaying = false;
        finishedTo = deliveredTo;
    }

    /** It ignores the response to its open pull. */
    void changedToPop(long nowNanos) {
        loseQueue();
        claimedUntilNanos = nowNanos;
    }

    /** Its offset is the group's again, or its own choice. */
    void returned() {
        if (state == State.RETURNING) {
            state = State.READING;
        }
    }

    /** {@code maySeekBack} says that the offset is below the group's, and that the consumer chooses its offsets itself. */
    void pulling(long offset, boolean maySeekBack, long holdMillis, long nowNanos) {
        isReplaying |= maySeekBack && offset < lastPull && state == State.READING;
        lastPull = offset;
        lastCommit = lastCommit == NONE ? offset : lastCommit;
        claimedUntilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(holdMillis) + SILENCE_NANOS;
    }

    void redirected(long offset) {
        lastPull = offset;
    }

    void responded(long from, long to, long nowNanos) {
        claimedUntilNanos = nowNanos + SILENCE_NANOS;
        if (from < to) {
            if (!hasUnfinished() || from < finishedTo) {
                finishedTo = from;
                receivedNanos = nowNanos;
            }
            deliveredTo = to;
            lastPull = to;
        }
    }

    /** Whether a commit repeats or continues its own position, as far as that is known. */
    boolean continuesAt(long offset) {
        return hasUnknownCommit || offset >= lastCommit;
    }

    /** Whether a commit can be the start that it has looked up, which clients repeat until they have a message. */
    boolean mayStartAt(long offset) {
        return lastCommit == NONE || offset == lastCommit;
    }

    /** A commit renews its claim only while it works, because a suspended consumer commits too. */
    void committed(long offset, long nowNanos) {
        boolean advances = offset > finishedTo;
        if (advances) {
            hasFinishedAny |= hasUnfinished();
            finishedTo = offset;
        }
        if ((advances || hasUnfinished()) && nowNanos + SILENCE_NANOS - claimedUntilNanos > 0) {
            claimedUntilNanos = nowNanos + SILENCE_NANOS;
        }
        lastCommit = offset;
        hasUnknownCommit = false;
    }

    private boolean hasUnfinished() {
        return finishedTo < deliveredTo;
    }

    /** Whether pops must leave the queue to it. One long job holds back its commits, so they need not advance. */
    boolean claims(GroupQueue queue, PullOwners owners, long nowNanos) {
        if (state == State.NEW || state == State.WAITING) {
            return false;
        }
        boolean isMember = clientId == null || owners.isMember(queue.group(), connection.id());
        memberNanos = isMember ? nowNanos : memberNanos;
        if (!hasUnfinished()) {
            return isActive(nowNanos) && isMember;
        }
        boolean mayBeWorking = hasListener || hasFinishedAny || nowNanos - receivedNanos < STALL_NANOS;
        return (isActive(nowNanos) && nowNanos - memberNanos < LAST_COMMIT_NANOS && mayBeWorking)
                || holdsLock(queue, owners);
    }

    private boolean isActive(long nowNanos) {
        return connection.isOpen() && nowNanos - claimedUntilNanos < 0;
    }

    private boolean holdsLock(GroupQueue queue, PullOwners owners) {
        return clientId != null
                && owners.holdsLock(queue.group(), new QueueName(queue.topic(), queue.queueId()), clientId);
    }

    /** Whether it keeps asking for a queue that it does not have. */
    boolean waits(GroupQueue queue, PullOwners owners, long nowNanos) {
        return state == State.WAITING
                && isActive(nowNanos)
                && (clientId == null || owners.isMember(queue.group(), connection.id()));
    }

    /** Whether it is an instance of an application, and has the queue. */
    boolean isReadingApplication() {
        return isApplication && (state == State.READING || state == State.RETURNING);
    }

    /** Whether it is an instance of an application, and has not only prefetched so far. */
    boolean isWorkingApplication() {
        return isApplication && (hasListener || hasFinishedAny || deliveredTo == 0);
    }

    /** Whether its listener gets the queue's messages in any order. */
    boolean isConcurrent(GroupQueue queue, PullOwners owners) {
        return hasListener && !holdsLock(queue, owners);
    }

    /** Whether it has sent no request for so long that it is not expected back. */
    boolean isGone(long nowNanos) {
        return !connection.isOpen() || (nowNanos - askedNanos >= STALL_NANOS && nowNanos - claimedUntilNanos >= 0);
    }

    /** Returns true once for each time that it waits, or that pops wait for it. */
    boolean tryReport() {
        boolean isFirst = !isReported;
        isReported = true;
        return isFirst;
    }

    String name() {
        return clientId == null ? connection.peer() : clientId;
    }
}
