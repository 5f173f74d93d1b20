package io.pharos.broker.state.position;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A point in the log after which queue offsets may have been used for other messages than before. It starts a generation of
 * every queue, or for a deletion, of one topic's queues.
 *
 * @param generation the id of the generation that it starts; unique also among abandoned histories
 * @param logOffset the earlier generation has the messages before this offset in common with the new one
 * @param millis when it happened; for a deletion, when the topic was last seen missing
 */
public record Break(String generation, Cause cause, long logOffset, long millis) {
    /** How long an offset without a generation is doubted. After that, it is more likely a seek than a leftover. */
    public static final Duration DOUBT = Duration.ofDays(1);

    private static final Duration DOUBT_AFTER_RESTART = Duration.ofMinutes(2);

    /** What has happened. The names are stored. */
    public enum Cause {
        /** A master starts with an empty store, which may replace a lost one. If a name server says so, a loss follows. */
        NEW_STORE,
        /** A master starts after a clean stop or a harmless crash. Nothing is lost, unless its volume is an older snapshot. */
        RESTART,
        /** Any other crash, a restore, a copied directory, a forced election or a promotion. */
        LOSS,
        /** The group has served from another store meanwhile, whose offsets mean nothing in this one. */
        OTHER_STORE,
        DELETION
    }

    public static String newGeneration() {
        return Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    boolean isRecent(long nowMillis) {
        return nowMillis - millis < DOUBT.toMillis();
    }

    /**
     * Whether it casts doubt on the offset of a caller that sends no generation. A broadcasting consumer's offset outlives its
     * process, so for it every restart counts as that of an older copy.
     */
    boolean doubts(QueueCaller.Kind kind, boolean isLatest, long nowMillis) {
        return switch (cause) {
            case NEW_STORE -> false;
            case RESTART ->
                switch (kind) {
                    case BROADCAST -> isRecent(nowMillis);
                    case PUSH, LITE_PULL -> isLatest && nowMillis - millis < DOUBT_AFTER_RESTART.toMillis();
                    case POLL, TOOL -> false;
                };
            case LOSS, OTHER_STORE, DELETION -> isRecent(nowMillis);
        };
    }
}
