package io.pharos.simulation.rule;

import io.pharos.simulation.history.Code;
import io.pharos.simulation.history.History;
import io.pharos.simulation.scenario.Names;
import java.util.stream.Stream;

/** Nothing expires early, nothing is delivered after its time, and each message is consumed or becomes a dead letter. */
public record ExpiryRule(History history, Conditions conditions, Excuses excuses) {
    /** A receive can return what an earlier pop of the client has got. */
    private static final double TOLERANCE_SECONDS = 1;

    public Stream<Finding> check() {
        return history.codes.stream()
                .flatMap(code ->
                        Stream.ofNullable(faultOf(code)).map(kind -> Finding.of(kind, Names.CODES, "%s", code)));
    }

    private Finding.Kind faultOf(Code code) {
        if (code.deadAt < code.start + code.ttlSeconds) {
            return Finding.Kind.EXPIRED_EARLY;
        }
        if (code.lastRequested > code.end + code.ttlSeconds + TOLERANCE_SECONDS && excuses.isMissing(delayOf(code))) {
            return Finding.Kind.EXPIRED_DELIVERED;
        }
        return code.isOutstanding() && excuses.isMissing(lossOf(code)) ? Finding.Kind.LOST : null;
    }

    /** A message that was stored while the clock was ahead, or that a jump has met, expires late. */
    private Excuse delayOf(Code code) {
        String group = code.stored.queue().brokerName();
        return history.clockJumps.stream()
                        .anyMatch(jump -> jump.group().equals(group)
                                && jump.time() <= code.lastRequested
                                && code.start <= jump.time() + Math.abs(jump.seconds()) + 2 * Names.CODE_TTL_SECONDS)
                ? Excuse.CLOCK_JUMPED
                : null;
    }

    private Excuse lossOf(Code code) {
        return new LossRule(history, conditions).excuseFor(code.stored.queue().brokerName(), code.start, history.now());
    }
}
