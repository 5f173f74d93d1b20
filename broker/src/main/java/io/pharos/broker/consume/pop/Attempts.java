package io.pharos.broker.consume.pop;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.core.queue.PausedGroups;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a popped message has used its last attempt, which only its own failure may do. Thread-safe.
 *
 * <pre>
 * the last attempt ends because                          the message
 * its consumer reports a failure                         becomes a dead letter
 * a polling consumer lets it expire, and still runs      becomes a dead letter
 * its consumer gives it back, or its group is paused     is delivered as usual
 * its consumer is lost, or a listener says nothing       is a suspect, and is delivered alone
 * the same, for the second time alone                    becomes a dead letter
 * </pre>
 *
 * <p>Two broker groups may each give one consumer a suspect at the same time. So one lost run proves nothing, and each broker
 * group starts the second run after a different delay.
 *
 * <p>Nothing of this is stored. If the end of an attempt is unknown, a push consumer gets the message as a suspect.
 *
 * <p>If another broker group forwards a simple consumer's calls, that consumer counts as lost after half of the
 * invisible time without a pop.
 */
public final class Attempts {
    private static final int LONE_RUNS = 2;
    private static final long STAGGER_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private final PausedGroups paused;
    private final Function<String, CompletableFuture<Integer>> brokerRank;
    private final LoneRuns loneRuns;
    private final Cache<Key, LastAttempt> lastAttempts;

    /** The pop times of the last attempts of recent dead letters. */
    private final Cache<Key, Long> deadLetters;

    /** When the forwarded consumers of last attempts have last popped, by id. */
    private final Cache<String, Long> poppedNanos;

    /** A group's message. For one of a lite topic, the offset counts in that name. */
    public record Key(GroupQueue queue, @Nullable String liteTopic, long offset) {
        /** A message of an ordinary topic. */
        public Key(GroupQueue queue, long offset) {
            this(queue, null, offset);
        }

        public static Key ofLite(String group, String parent, String name, long offset) {
            return new Key(new GroupQueue(group, parent, 0), name, offset);
        }

        String group() {
            return queue.group();
        }
    }

    /** What a pop does with a message whose last attempt has ended. Before a delivery, it takes that attempt off the count. */
    public enum Verdict {
        DELIVER,
        /** In a response of its own, if {@link #tryStartAlone} succeeds. */
        DELIVER_ALONE,
        WAIT,
        DEAD_LETTER
    }

    private static final class LastAttempt {
        final Holder holder;
        final long popTime;
        final long invisibleMillis;
        final int loneRuns;
        volatile long visibleAt;
        volatile boolean hasFailed;
        volatile boolean wasHeldInPause;
        volatile boolean hasEndedInPause;
        volatile @Nullable CompletableFuture<Long> nextRunNanos;

        LastAttempt(Holder holder, long popTime, long invisibleMillis, int loneRuns) {
            this.holder = holder.detached();
            this.popTime = popTime;
            this.invisibleMillis = invisibleMillis;
            this.loneRuns = loneRuns;
            visibleAt = popTime + invisibleMillis;
        }
    }

    /**
     * Knows no attempt yet.
     *
     * @param brokerRank the position of this broker group among those of a topic; it never fails
     * @param capacity how many last attempts it remembers
     */
    public Attempts(
            Clock clock, PausedGroups paused, Function<String, CompletableFuture<Integer>> brokerRank, long capacity) {
        this.clock = clock;
        this.paused = paused;
        this.brokerRank = brokerRank;
        loneRuns = new LoneRuns(clock);
        lastAttempts = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(capacity)
                .build();
        deadLetters = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(capacity)
                .build();
        poppedNanos = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(capacity)
                .build();
    }

    /** A consumer has sent a pop. */
    public void popping(Holder holder) {
        if (holder.kind() == Holder.Kind.FORWARDED) {
            poppedNanos.asMap().replace(holder.id(), clock.monotonicNanos());
        }
    }

    /** Whether a consumer may get messages that are no suspects. */
    public boolean admitsOthers(String group, Holder holder) {
        return loneRuns.admitsOthers(group, holder);
    }

    /** A message was leased for its last attempt. */
    public void deliveredLast(Key key, Holder holder, long popTime, long invisibleMillis) {
        LastAttempt before = lastAttempts.getIfPresent(key);
        int earlierRuns = before == null ? 0 : before.loneRuns;
        lastAttempts.put(
                key,
                new LastAttempt(
                        holder, popTime, invisibleMillis, loneRuns.isRunning(key, holder) ? earlierRuns + 1 : 0));
        if (holder.kind() == Holder.Kind.FORWARDED) {
            poppedNanos.put(holder.id(), clock.monotonicNanos());
        }
    }

    /** A message becomes a dead letter, because its last attempt has ended without an acknowledgement. */
    void givenUp(Key key, long popTime) {
        ended(key, popTime);
        deadLetters.put(key, popTime);
    }

    /** Whether a message has become a dead letter after the delivery of a receipt. */
    boolean wasGivenUp(Key key, long popTime) {
        Long lastPopTime = deadLetters.getIfPresent(key);
        return lastPopTime != null && popTime <= lastPopTime;
    }

    /** A delivery was acknowledged or given back, or its message is a dead letter. */
    public void ended(Key key, long popTime) {
        LastAttempt last = find(key, popTime);
        if (last != null) {
            lastAttempts.asMap().remove(key, last);
            loneRuns.end(key, last.holder);
        }
    }

    /** Whether a change of the invisible time takes its delivery off the count. */
    boolean isFree(ChangeInvisibleTime change) {
        return change.suspend() || paused.contains(change.delivery().group());
    }

    /**
     * Precedes a change that is not free. Unless it renews the message, that is how a listener reports a failure.
     *
     * @return the invisible time to apply: none if a push consumer has failed the last attempt, because no retry follows
     */
    long changing(Key key, long popTime, long invisibleMillis, boolean isRenewal) {
        LastAttempt last = find(key, popTime);
        if (last == null) {
            return invisibleMillis;
        }
        boolean reportsFailure = switch (last.holder.kind()) {
            case PUSH -> !isRenewal;
            // Pharos's listener renews a message for the invisible time of its pop.
            case LISTENER, ISOLATED -> invisibleMillis != last.invisibleMillis;
            case POLLING, FORWARDED, STATELESS -> false;
        };
        long applied = reportsFailure && last.holder.kind() == Holder.Kind.PUSH ? 0 : invisibleMillis;
        last.visibleAt = clock.wallMillis() + applied;
        if (reportsFailure) {
            last.hasFailed = true;
            loneRuns.end(key, last.holder);
        }
        return applied;
    }

    /**
     * Judges the last attempt of a message, whose invisible time has ended.
     *
     * @param next the consumer whose pop has found it
     * @param isBusy whether that consumer still works on other messages
     */
    public Verdict judge(Key key, long popTime, Holder next, BooleanSupplier isBusy) {
        LastAttempt last = find(key, popTime);
        loneRuns.end(key, next);
        if (last != null) {
            loneRuns.end(key, last.holder);
            if (last.hasEndedInPause && !last.hasFailed) {
                return Verdict.DELIVER;
            }
        }
        if (last == null ? next.kind() != Holder.Kind.PUSH : isOwnFailure(last)) {
            return Verdict.DEAD_LETTER;
        }
        return (last == null || isNextRunDue(key, last)) && loneRuns.prepare(key.group(), next, isBusy)
                ? Verdict.DELIVER_ALONE
                : Verdict.WAIT;
    }

    /** Returns false if the consumer has got another suspect since the verdict. */
    public boolean tryStartAlone(Key key, Holder holder) {
        return loneRuns.tryStart(key, holder);
    }

    private boolean isOwnFailure(LastAttempt last) {
        return last.loneRuns >= LONE_RUNS
                || switch (last.holder.kind()) {
                    case PUSH, LISTENER -> last.hasFailed;
                    case ISOLATED -> last.hasFailed || !last.holder.isConnected();
                    case POLLING -> last.holder.isConnected();
                    case FORWARDED -> hasPoppedWithin(last.holder, last.invisibleMillis / 2);
                    case STATELESS -> true;
                };
    }

    private boolean hasPoppedWithin(Holder holder, long millis) {
        Long nanos = poppedNanos.getIfPresent(holder.id());
        return nanos != null && clock.monotonicNanos() - nanos <= TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private boolean isNextRunDue(Key key, LastAttempt last) {
        if (last.loneRuns == 0) {
            return true;
        }
        long now = clock.monotonicNanos();
        CompletableFuture<Long> due = last.nextRunNanos;
        if (due == null) {
            due = brokerRank
                    .apply(key.queue.groupTopic().subscription().topic())
                    .thenApply(rank -> now + rank * STAGGER_NANOS);
            last.nextRunNanos = due;
        }
        return due.isDone() && now - due.join() >= 0;
    }

    private @Nullable LastAttempt find(Key key, long popTime) {
        LastAttempt last = lastAttempts.getIfPresent(key);
        return last != null && last.popTime == popTime ? last : null;
    }

    /** Notices the invisible times that end during a pause. To be called about every second. */
    public void sweep() {
        long nowMillis = clock.wallMillis();
        lastAttempts.asMap().forEach((key, last) -> {
            boolean isPaused = paused.contains(key.group());
            if (isPaused && last.wasHeldInPause && last.visibleAt <= nowMillis) {
                last.hasEndedInPause = true;
            }
            last.wasHeldInPause = isPaused && last.visibleAt > nowMillis;
        });
        loneRuns.sweep();
    }

    /** The mastership has ended. */
    void clear() {
        lastAttempts.invalidateAll();
        deadLetters.invalidateAll();
        poppedNanos.invalidateAll();
        loneRuns.clear();
    }
}
