package io.pharos.broker.state.position;

import io.pharos.broker.state.position.QueueCaller.Client;
import io.pharos.broker.state.position.QueueCaller.Kind;
import io.pharos.broker.state.position.Redirect.Reason;
import java.util.Optional;

/**
 * Decides what a pull or a commit gets, as pure functions of the group's {@link Position} and the caller's {@link Claim}.
 *
 * <pre>
 * phase          event                                    next phase
 * any            an operator resets the group             ResetPending
 * any            an operator copies offsets               Consuming
 * ResetPending   a pull or pop at the target              Redelivering, or Consuming at the queue's end
 * ResetPending   the same, with unfinished messages       ResetPending; the push consumer is redirected once
 * ResetPending   a consumer that can seek pulls before    the same; it is redirected only once
 * ResetPending   an application's own pull, anywhere      the same
 * Redelivering   deliveries reach the queue's former end  Consuming
 * Redelivering   a consumer or a tool seeks ahead         Consuming
 * </pre>
 *
 * <p>A {@link Break} changes no phase. It limits the claims of callers that have not read the queue since, each by itself, so
 * one member's progress never validates another member's offset. Stored offsets are valid in the current generation, because a
 * master moves them back before it serves.
 */
public final class PositionRules {
    /** The {@code validTo} of a caller whose offset may be from another store, where even 0 is not its position. */
    static final long NOTHING_VALID = -1;

    private PositionRules() {}

    /**
     * An offset that a caller presents.
     *
     * @param validTo offsets up to this one mean the same to the caller as they do in the queue now
     * @param isContinuation whether the offset is known to continue the caller's own deliveries, and so is no rewind
     * @param owedFrom where a caller that starts at the end for lack of an offset should start; otherwise its own offset
     */
    public record Claim(
            Kind kind, Client client, long offset, long validTo, boolean isContinuation, Buffer buffer, long owedFrom) {
        /** The claim of a caller that has chosen its offset, and has finished all messages before it. */
        public Claim(Kind kind, Client client, long offset, long validTo, boolean isContinuation) {
            this(kind, client, offset, validTo, isContinuation, Buffer.EMPTY, offset);
        }
    }

    /** Whether a consumer still holds messages from before the offset of its pull. */
    public enum Buffer {
        EMPTY,
        /** Its pull commits a lower offset, or none. */
        UNFINISHED,
        /** The same, but the pull has waited since. */
        UNKNOWN
    }

    /** The position after a request, and what the request gets. */
    public record Step<R>(Position position, R result) {}

    /** Decides on a pull in a queue that ends at {@code end}. Without a redirect, it is served. */
    public static Step<Optional<Redirect>> pull(Position position, Claim claim, long end) {
        long stored = position.offset();
        long safeTo = Math.max(0, claim.kind == Kind.BROADCAST ? claim.validTo : Math.max(claim.validTo, stored));
        if (position.isResetPending()) {
            return pullAfterReset(position, claim, end, claim.offset > safeTo);
        }
        if (claim.offset > safeTo
                || (claim.offset < safeTo && claim.validTo == NOTHING_VALID && claim.client != Client.APPLICATION)) {
            return new Step<>(position, Optional.of(moveBack(claim, stored, safeTo)));
        }
        if (claim.owedFrom < claim.offset) {
            return new Step<>(position, Optional.of(new Redirect(claim.owedFrom, Reason.STARTS_TOO_LATE, false)));
        }
        if (claim.kind != Kind.PUSH) {
            return new Step<>(position.seek(claim.offset), Optional.empty());
        }
        boolean isOvertaken = claim.isContinuation && claim.offset < stored && stored <= end;
        return new Step<>(
                position,
                isOvertaken ? Optional.of(new Redirect(stored, Reason.CONSUMED_MEANWHILE, false)) : Optional.empty());
    }

    private static Step<Optional<Redirect>> pullAfterReset(
            Position position, Claim claim, long end, boolean crossesBreak) {
        long target = position.offset();
        if (claim.offset == target) {
            if (claim.kind != Kind.PUSH || claim.buffer == Buffer.EMPTY || position.isResetAnnounced()) {
                return new Step<>(position.followReset(end), Optional.empty());
            } else if (claim.buffer == Buffer.UNKNOWN) {
                // Its next pull shows whether it has anything to drop.
                return new Step<>(position, Optional.of(new Redirect(target, Reason.OFFSET_RESET, false)));
            }
        }
        // A library gets the target until it follows: a response may be lost, and 4.9 clients wait for 10 s.
        boolean mayInsist = claim.client == Client.APPLICATION || (claim.kind != Kind.PUSH && claim.offset < target);
        return new Step<>(
                mayInsist ? position.followReset(end) : position.announceReset(),
                Optional.of(new Redirect(target, Reason.OFFSET_RESET, true, crossesBreak)));
    }

    /** Apache RocketMQ's push consumers discard what they have fetched when they are moved, so that must come again. */
    private static Redirect moveBack(Claim claim, long stored, long safeTo) {
        if (claim.client != Client.PHAROS && claim.kind == Kind.PUSH && stored != Position.NO_OFFSET) {
            return new Redirect(stored, Reason.MESSAGES_LOST, true);
        }
        boolean needsBuffer = claim.client != Client.PHAROS && claim.kind == Kind.BROADCAST && safeTo > 0;
        return new Redirect(safeTo, Reason.MESSAGES_LOST, !needsBuffer);
    }

    /** Decides on a commit in a queue that ends at {@code end}. */
    public static Step<CommitResult> commit(Position before, Claim claim, long end) {
        Position position = claim.kind == Kind.TOOL ? before.seek(claim.offset) : before;
        if (position.isResetPending()
                || (position.phase() instanceof Position.Redelivering again && claim.offset > again.delivered())) {
            return new Step<>(position, CommitResult.OUTDATED);
        }
        if (claim.offset == position.offset()) {
            return new Step<>(position, CommitResult.UNCHANGED);
        }
        if (claim.offset > claim.validTo && (claim.offset > 0 || position.offset() != Position.NO_OFFSET)) {
            return new Step<>(position, CommitResult.OUTDATED);
        }
        if (claim.isContinuation && claim.offset < position.offset() && position.offset() <= end) {
            return new Step<>(position, CommitResult.OVERTAKEN);
        }
        return new Step<>(position.withOffset(claim.offset), CommitResult.STORED);
    }
}
