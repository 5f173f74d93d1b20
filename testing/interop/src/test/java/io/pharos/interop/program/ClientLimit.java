package io.pharos.interop.program;

import static io.pharos.interop.program.Library.JAVA_5_5_0;
import static io.pharos.interop.program.Program.From.FIRST;
import static io.pharos.interop.program.Program.From.LAST;
import static io.pharos.interop.program.Step.Simple.RECREATE;
import static io.pharos.interop.program.Step.Simple.SETTLE;

import io.pharos.interop.program.Step.Send;
import io.pharos.interop.program.Step.Start;
import io.pharos.interop.program.Step.Stop;

/**
 * The skips that the model excuses, because no broker can avoid them. {@code docs/reference/consumer-groups.md} lists them, and
 * {@link ClientLimitsTest} shows each on Apache RocketMQ.
 */
enum ClientLimit {
    /**
     * A pull consumer has an offset of its own from before a break, and the queue has passed it again. It ignores the
     * redirect, or the broker has taken it for another one of its group that it has already corrected.
     */
    OWN_OFFSET_FROM_BEFORE_A_BREAK,

    /** A broadcasting consumer that starts at the end stops before it has stored an offset for a queue. */
    BROADCAST_WITHOUT_OFFSET,
    /**
     * A lite pull consumer gives up a queue after a reset, before it has polled what it has fetched again. It then sends the
     * same requests as one that has processed all of that.
     */
    OLD_COMMIT_AFTER_A_RESET;

    Program example() {
        return switch (this) {
            case OWN_OFFSET_FROM_BEFORE_A_BREAK ->
                Program.of(
                        JAVA_5_5_0,
                        Way.PULL_RANGES,
                        FIRST,
                        new Send(2),
                        new Start(0),
                        SETTLE,
                        new Stop(0),
                        RECREATE,
                        new Send(3),
                        new Start(0));
            case OLD_COMMIT_AFTER_A_RESET ->
                Program.of(
                        Library.JAVA_4_9_7,
                        Way.LITE_PULL,
                        FIRST,
                        new Send(2),
                        new Start(0),
                        SETTLE,
                        Step.Simple.STOP_POLLING,
                        new Step.Reset(Step.Tool.MQADMIN, Step.Target.EARLIEST),
                        new Send(1),
                        Step.Simple.WAIT,
                        new Stop(0),
                        new Start(0));
            case BROADCAST_WITHOUT_OFFSET ->
                Program.of(JAVA_5_5_0, Way.BROADCAST, LAST, new Start(0), new Stop(0), new Send(1), new Start(0));
        };
    }
}
