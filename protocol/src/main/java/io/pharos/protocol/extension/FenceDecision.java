package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Quoted;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * An operator's latest decision for one fence key: writes are stopped, or allowed again. Of two decisions for one key,
 * the greater one wins on every name server, regardless of arrival order.
 *
 * @param key the broker or topic that it applies to
 * @param stamp orders the decisions
 * @param fenced whether writes are stopped. A lifted fence is kept with false, so that an older decision cannot come
 *     back
 * @param atMillis when it was made, in epoch milliseconds by the clock of the name server that accepted it
 * @param by the operator
 * @param reason at most {@link #MAX_REASON} characters; may be empty
 * @param expiresAtMillis when the fence expires, in epoch milliseconds; null if it never expires or is lifted
 */
public record FenceDecision(
        FenceKey key,
        Stamp stamp,
        boolean fenced,
        long atMillis,
        By by,
        String reason,
        @Nullable Long expiresAtMillis) implements Comparable<FenceDecision> {
    /** The maximum length of a reason, in characters. */
    public static final int MAX_REASON = 256;

    /** The maximum length of an address or a credential name, in characters. */
    public static final int MAX_BY = 128;

    /** The latest time that a decision can have: 13 digits, in the year 2286. */
    public static final long MAX_MILLIS = Stamp.MAX_MILLIS;

    /** Equal stamps normally mean the same decision. The tie-break makes all name servers agree on forged ones too. */
    private static final Comparator<FenceDecision> ORDER =
            Comparator.comparing(FenceDecision::stamp).thenComparing(FenceDecision::toString);

    /**
     * The operator that made a decision.
     *
     * @param address {@code ip:port} that the request came from; at most {@link #MAX_BY} characters
     * @param credential the name of the credential that signed the request; null if it was unsigned
     */
    public record By(String address, @Nullable String credential) {}

    /** Whether the decision stops writes at the given time. */
    public boolean holdsAt(long nowMillis) {
        return fenced && (expiresAtMillis == null || nowMillis < expiresAtMillis);
    }

    /** When the fence was lifted or expires. {@link Long#MAX_VALUE} for a fence without an expiry. */
    public long overSinceMillis() {
        if (!fenced) {
            return stamp.millis();
        }
        return expiresAtMillis == null ? Long.MAX_VALUE : expiresAtMillis;
    }

    /** Returns why the decision is invalid, or null if it is valid. */
    public @Nullable String problem() {
        String problem = key.problem();
        problem = problem == null ? textProblem("reason", reason, MAX_REASON) : problem;
        problem = problem == null ? textProblem("address", by.address(), MAX_BY) : problem;
        String credential = by.credential();
        problem = problem == null && credential != null ? textProblem("credential", credential, MAX_BY) : problem;
        problem = problem == null ? timeProblem("since", atMillis) : problem;
        return problem == null && expiresAtMillis != null ? timeProblem("expiresAt", expiresAtMillis) : problem;
    }

    /** Returns why a text is invalid (too long, control characters, line separators), or null if it is valid. */
    public static @Nullable String textProblem(String name, String text, int max) {
        if (text.length() > max) {
            return name + " [" + Quoted.bounded(text) + "] has " + text.length() + " characters, at most " + max
                    + " are allowed";
        }
        boolean unprintable = text.chars().anyMatch(c -> Character.isISOControl(c) || c == '\u2028' || c == '\u2029');
        return unprintable
                ? name + " [" + Quoted.bounded(text) + "] must not have control characters or line separators"
                : null;
    }

    /** Describes the decision for logs. */
    public String shown() {
        String credential = by.credential();
        return (fenced ? "stopped" : "allowed")
                + " since " + Instant.ofEpochMilli(atMillis)
                + (expiresAtMillis == null ? "" : " until " + Instant.ofEpochMilli(expiresAtMillis))
                + " by " + Quoted.bounded(by.address())
                + (credential == null ? "" : " as " + Quoted.bounded(credential))
                + (reason.isEmpty() ? "" : " because: " + Quoted.bounded(reason));
    }

    @Override
    public int compareTo(FenceDecision other) {
        return ORDER.compare(this, other);
    }

    private static @Nullable String timeProblem(String name, long millis) {
        return millis < 0 || millis > MAX_MILLIS ? name + " [" + millis + "] must be from 0 to " + MAX_MILLIS : null;
    }
}
