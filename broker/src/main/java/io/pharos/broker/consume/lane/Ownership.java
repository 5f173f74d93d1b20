package io.pharos.broker.consume.lane;

import io.pharos.broker.consume.lane.Period.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a base group and its lanes gets each message of a topic. Pulls, pops, lag, traces and the hand-back all
 * ask {@link #ownerOf}, which depends only on the message and on records in the log. Immutable.
 *
 * @param periods in the order in which they opened
 */
record Ownership(String base, String topic, List<Period> periods) {
    /** Retired periods only explain traces. */
    private static final int MAX_RETIRED = 64;

    /** The group that is to read a message from its queue; null if one has finished it, or has a copy of it. */
    @Nullable
    String ownerOf(LaneMessage message) {
        Period period = periodAt(message.logOffset(), message);
        if (period == null || period.phase() == Phase.RETIRED) {
            return isFinishedByBase(message, 0) ? null : base;
        }
        if (period.isUnsettled()) {
            return period.lane();
        }
        Period.HandBack handBack = period.handBack();
        return !handBack.byCopy() && handBack.contains(message) && !isFinishedByBase(message, handBack.logOffset())
                ? base
                : null;
    }

    /** Whether the base group had finished a message when a hand-back after a log offset moved it back. */
    private boolean isFinishedByBase(LaneMessage message, long ownedSince) {
        for (Period period : periods) {
            Remainder remainder =
                    period.phase() == Phase.SETTLED ? period.handBack().queues().get(message.queueId()) : null;
            if (remainder != null
                    && period.handBack().logOffset() > ownedSince
                    && remainder.isReread(message.queueOffset())) {
                return true;
            }
        }
        return false;
    }

    /** The period that takes a message if it is stored at a log offset. A property wins over a percentage, and then the first name. */
    @Nullable
    Period periodAt(long logOffset, LaneMessage message) {
        Period best = null;
        boolean isBestByProperty = false;
        for (Period period : periods) {
            LaneRule rule = period.ruleAt(logOffset);
            if (rule == null) {
                continue;
            }
            boolean wins = best == null
                    || (rule.isByProperty() == isBestByProperty
                            ? period.lane().compareTo(best.lane()) < 0
                            : rule.isByProperty());
            if (wins && rule.selects(message)) {
                best = period;
                isBestByProperty = rule.isByProperty();
            }
        }
        return best;
    }

    /** The log offsets at which keys may have changed their owner. */
    long[] changes() {
        return active().flatMapToLong(period -> LongStream.concat(
                        period.rules().stream().mapToLong(LaneRule::since), LongStream.of(period.end())))
                .toArray();
    }

    /** The periods that are not retired. Without any, the base group gets every message. */
    Stream<Period> active() {
        return periods.stream().filter(period -> period.phase() != Phase.RETIRED);
    }

    boolean isDivided() {
        return !periods.isEmpty() && active().findAny().isPresent();
    }

    /** A lane has at most one such period. */
    @Nullable
    Period unsettled(String lane) {
        return active().filter(period -> period.isUnsettled() && period.lane().equals(lane))
                .findAny()
                .orElse(null);
    }

    boolean isOpen(String lane) {
        Period period = unsettled(lane);
        return period != null && period.phase() == Phase.OPEN;
    }

    /** Whether the base group is about to be moved back in a queue. */
    boolean isRewinding(int queueId) {
        return active().anyMatch(period -> period.phase() == Phase.HANDING_BACK
                && !period.handBack().byCopy()
                && period.handBack().queues().containsKey(queueId));
    }

    /** Applies a record. The change of a period that was deleted with its topic has no effect. */
    Ownership with(Period recorded, long logOffset) {
        Period next = recorded.recordedAt(logOffset);
        List<Period> all = new ArrayList<>(periods);
        all.replaceAll(period -> period.start() == next.start() ? next : period);
        if (recorded.start() == Period.THIS_RECORD && unsettled(next.lane()) == null) {
            all.add(next);
        }
        List<Period> retired =
                all.stream().filter(period -> period.phase() == Phase.RETIRED).toList();
        if (retired.size() > MAX_RETIRED) {
            all.remove(retired.get(0));
        }
        return new Ownership(base, topic, List.copyOf(all));
    }
}
