package io.pharos.broker.consume.lane;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the log in which a lane was open in one topic. Immutable.
 *
 * @param rules in the order of the log; the first one opens the period
 * @param end the log offset at which the lane closed
 * @param handBack what became of its unfinished messages
 */
record Period(String lane, List<LaneRule> rules, long end, Phase phase, HandBack handBack) {
    /** In a record, stands for that record's own log offset. */
    static final long THIS_RECORD = -1;

    /** A period goes through these in order. Their names are stored. */
    enum Phase {
        OPEN,
        /** The lane gets no further messages, and may finish those that it holds. */
        CLOSED,
        /** The unfinished messages are known. The master copies them, or moves the base group back to them. */
        HANDING_BACK,
        /** The lane is owed nothing. The base group still skips what the lane has finished. */
        SETTLED,
        /** The base group has passed the period, or was reset. If it reads there again, it gets every message. */
        RETIRED
    }

    /**
     * How the base group gets the lane's unfinished messages.
     *
     * @param logOffset when that was decided
     * @param byCopy whether as copies in its retry topic; otherwise it reads them in their queues
     * @param queues by queue id
     */
    record HandBack(long logOffset, boolean byCopy, Map<Integer, Remainder> queues) {
        static final HandBack NONE = new HandBack(0, false, Map.of());

        static HandBack of(long logOffset, boolean byCopy, List<Remainder> remainders) {
            Map<Integer, Remainder> queues = new TreeMap<>();
            remainders.forEach(remainder -> queues.put(remainder.queueId(), remainder));
            return new HandBack(logOffset, byCopy, queues);
        }

        boolean contains(LaneMessage message) {
            Remainder remainder = queues.get(message.queueId());
            return remainder != null && remainder.contains(message.queueOffset());
        }
    }

    static Period opening(String lane, LaneRule rule) {
        return new Period(lane, List.of(rule), Long.MAX_VALUE, Phase.OPEN, HandBack.NONE);
    }

    /** Its first log offset, which identifies it. */
    long start() {
        return rules.get(0).since();
    }

    LaneRule lastRule() {
        return rules.getLast();
    }

    /** Whether the lane may still be owed messages of it. */
    boolean isUnsettled() {
        return phase != Phase.SETTLED && phase != Phase.RETIRED;
    }

    /** Null outside the period. */
    @Nullable
    LaneRule ruleAt(long logOffset) {
        for (int i = rules.size() - 1; i >= 0 && logOffset < end; i--) {
            if (rules.get(i).since() <= logOffset) {
                return rules.get(i);
            }
        }
        return null;
    }

    Period with(LaneRule rule) {
        return new Period(lane, Stream.concat(rules.stream(), Stream.of(rule)).toList(), end, phase, handBack);
    }

    Period closing() {
        return new Period(lane, rules, THIS_RECORD, Phase.CLOSED, handBack);
    }

    Period in(Phase next) {
        return in(next, handBack);
    }

    Period in(Phase next, HandBack nextHandBack) {
        return new Period(lane, rules, end, next, nextHandBack);
    }

    /** Replaces each {@link #THIS_RECORD}. */
    Period recordedAt(long logOffset) {
        return new Period(
                lane,
                rules.stream()
                        .map(rule -> rule.since() == THIS_RECORD ? rule.from(logOffset) : rule)
                        .toList(),
                end == THIS_RECORD ? logOffset : end,
                phase,
                handBack.logOffset == THIS_RECORD
                        ? new HandBack(logOffset, handBack.byCopy, handBack.queues)
                        : handBack);
    }

    /** Its size in the memory budget. */
    int entries() {
        return 1
                + rules.size()
                + handBack.queues.values().stream()
                        .mapToInt(queue -> 1 + queue.bounds().size() / 8)
                        .sum();
    }

    void write(Encoder out) {
        out.text(lane).list(rules, rule -> rule.write(out)).number(end).text(phase.name());
        out.number(handBack.logOffset).bool(handBack.byCopy).list(handBack.queues.values(), queue -> queue.write(out));
    }

    static Period read(Decoder in) {
        return new Period(
                in.text(),
                in.list(() -> LaneRule.read(in)),
                in.number(),
                Phase.valueOf(in.text()),
                HandBack.of(in.number(), in.bool(), in.list(() -> Remainder.read(in))));
    }
}
