package io.pharos.broker.consume.pop;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import org.jspecify.annotations.Nullable;

/** Applies a group's settings to the requests of an HTTP consumer. The broker that has forwarded them may lack the group. */
final class StatelessPops {
    private StatelessPops() {}

    /** Throws {@link RequestFailed} for a group that needs clients that stay connected. */
    static PopMessage adapt(PopMessage pop, @Nullable GroupConfig group) {
        boolean broadcasts = PopMode.of(group).broadcast();
        if (broadcasts || LiteGroup.of(group) != null) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group[" + pop.group() + "] " + (broadcasts ? "broadcasts" : "reads lite topics")
                            + ", which needs clients that stay connected; use another group or another client");
        }
        return new PopMessage(
                pop.group(),
                pop.topic(),
                pop.queueId(),
                pop.maxMessages(),
                pop.invisibleMillis(),
                pop.pollMillis(),
                pop.bornMillis(),
                pop.fromOldest(),
                pop.expressionType(),
                pop.expression(),
                pop.ordered() || PopMode.ordersQueues(group),
                pop.attemptId());
    }

    static PopNotification adapt(PopNotification request, @Nullable GroupConfig group) {
        return new PopNotification(
                request.group(),
                request.topic(),
                request.queueId(),
                request.pollMillis(),
                request.bornMillis(),
                request.ordered() || PopMode.ordersQueues(group),
                request.attemptId());
    }
}
