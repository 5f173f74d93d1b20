package io.pharos.broker.consume.expiry;

import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tells a trace what expiry has done to a message. Thread-safe. */
public record ExpiryTraces(
        ExpiringTopics topics, ExpiryClock clock, ExpiredMessages passed, Predicate<String> makesLetters) {
    /** A state that replaces the one that a group's position suggests. */
    public record Outcome(TraceEvent.Kind kind, String detail) {}

    /** Null if expiry changes nothing about a group's state. */
    public @Nullable Outcome explain(String group, MessageRecord record, TraceEvent.Kind byPosition) {
        String topic = record.topic();
        Lifetime life = topics.mayExpire(topic) ? topics.lifetimeOf(topic, record) : null;
        if (life == null
                || byPosition == TraceEvent.Kind.HELD
                || !life.hasEnded(record, clock.cutoff(life.ttlMillis()))) {
            return null;
        }
        String expired = "it expired at " + life.end();
        for (boolean isLetter : List.of(true, false)) {
            if (passed.contains(
                    new ExpiredMessages.Reader(group, topic, record.queueId(), isLetter), record.queueOffset())) {
                return new Outcome(
                        TraceEvent.Kind.EXPIRED,
                        expired + (isLetter ? ", and became a dead letter" : ", and was dropped"));
            }
        }
        if (byPosition == TraceEvent.Kind.PENDING) {
            String fate = makesLetters.test(group) ? "becomes a dead letter" : "is dropped";
            return new Outcome(TraceEvent.Kind.EXPIRED, expired + ", and " + fate + " when the group reaches it");
        }
        return byPosition == TraceEvent.Kind.CONSUMED
                        && !passed.isCompleteSince(life.end().toEpochMilli())
                ? new Outcome(TraceEvent.Kind.PASSED, "consumed, or dropped because " + expired)
                : null;
    }
}
