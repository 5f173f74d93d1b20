package io.pharos.simulation.rule;

import io.pharos.protocol.message.RecallHandle;
import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.Deadline;
import io.pharos.simulation.history.History;
import io.pharos.simulation.scenario.Names;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cancelled timer never arrives, a replaced one arrives once, and every other one arrives too. */
public record TimerRule(History history, Conditions conditions, Excuses excuses) {
    /** A send that has taken longer may have been repeated, and then has replaced its own first attempt. */
    private static final double ONE_ATTEMPT_SECONDS = 0.05;

    public Stream<Finding> check() {
        return history.deadlines.stream()
                .flatMap(deadline -> IntStream.range(0, deadline.versions.size())
                        .mapToObj(index -> faultOf(deadline, index))
                        .filter(Objects::nonNull)
                        .filter(kind -> excuses.isMissing(lossOf(deadline)))
                        .map(kind -> Finding.of(kind, Names.DEADLINES, "%s", deadline)));
    }

    private Finding.Kind faultOf(Deadline deadline, int index) {
        Deadline.Version version = deadline.versions.get(index);
        if (version.receipt == null) {
            return null;
        }
        Deadline.Version next = index + 1 < deadline.versions.size() ? deadline.versions.get(index + 1) : null;
        boolean hasArrived = !version.copies.isEmpty();
        if (version.copies.size() > 1) {
            return excuses.isMissing(repeatOf(version)) ? Finding.Kind.TIMER_ARRIVED_TWICE : null;
        }
        if (hasArrived && (next == null ? isCancelled(deadline, index) : isReplaced(version, next))) {
            return excuses.isMissing(repeatOf(version)) ? Finding.Kind.ENDED_TIMER_ARRIVED : null;
        }
        if (hasArrived && next == null && isMissedByCancellation(deadline, version)) {
            return Finding.Kind.ENDED_TIMER_ARRIVED;
        }
        boolean mayBeCancelled = deadline.hasFailedCancellation || Boolean.TRUE.equals(deadline.cancelled);
        // A handover of either timer can bring both into one broker group.
        boolean mayBeReplaced = next != null
                && (!isOneAttempt(next) || next.receipt.replaced() || wasHandedOver(version) || wasHandedOver(next));
        return hasArrived || mayBeCancelled || mayBeReplaced ? null : Finding.Kind.TIMER_LOST;
    }

    /** Whether a cancellation has succeeded well before a timer was due. A handover gives a timer another clock. */
    private boolean isMissedByCancellation(Deadline deadline, Deadline.Version version) {
        return Boolean.FALSE.equals(deadline.cancelled)
                && deadline.cancelledAt < version.start + version.delayMillis / 1_000.0 - 1
                && !wasHandedOver(version);
    }

    /** A cancellation may have found only an earlier timer of the name, if that was left in another broker group. */
    private static boolean isCancelled(Deadline deadline, int index) {
        Deadline.Version last = deadline.versions.get(index);
        return Boolean.TRUE.equals(deadline.cancelled)
                && (index == 0
                        || !deadline.versions.get(0).copies.isEmpty()
                        || (isOneAttempt(last) && last.receipt.replaced())
                        || groupOf(last).equals(groupOf(deadline.versions.get(0))));
    }

    /** By the response, or because the next send has reached the same broker group in time. */
    private boolean isReplaced(Deadline.Version version, Deadline.Version next) {
        if (next.receipt == null) {
            return false;
        }
        boolean isInTime = groupOf(version).equals(groupOf(next))
                && dueMillis(next) - next.delayMillis < dueMillis(version) - 1_000
                && !wasHandedOver(version);
        return isInTime || (isOneAttempt(next) && next.receipt.replaced());
    }

    private static String groupOf(Deadline.Version version) {
        return version.receipt == null ? "" : version.receipt.receipt().queue().brokerName();
    }

    /** By the clock of its broker. */
    private static long dueMillis(Deadline.Version version) {
        return RecallHandle.parse(version.receipt.receipt().recallHandle()).timestamp();
    }

    private static boolean isOneAttempt(Deadline.Version version) {
        return version.receipt != null && version.end - version.start < ONE_ATTEMPT_SECONDS;
    }

    private Stream<Command> drainsOf(Deadline.Version version) {
        return history.commands("drain " + groupOf(version))
                .filter(drain -> drain.overlaps(version.start, version.end + version.delayMillis / 1_000.0));
    }

    private boolean wasHandedOver(Deadline.Version version) {
        return drainsOf(version).findAny().isPresent();
    }

    private Excuse repeatOf(Deadline.Version version) {
        if (!isOneAttempt(version)) {
            return Excuse.SENT_AGAIN;
        }
        return drainsOf(version).anyMatch(drain -> !drain.hasSucceeded()) ? Excuse.DRAIN_FAILED : null;
    }

    /** A broker group that loses records may lose a timer, or its cancellation. */
    private Excuse lossOf(Deadline deadline) {
        LossRule loss = new LossRule(history, conditions);
        return conditions
                .groups()
                .map(group -> loss.excuseFor(group, deadline.versions.get(0).start, history.now()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
