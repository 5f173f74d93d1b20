package io.pharos.client.consumer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Route;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.ResponseCode;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a consumer that is refused from one that waits for a message, a topic or a broker. */
final class FetchProblems {
    private static final Logger LOG = LoggerFactory.getLogger(FetchProblems.class);

    /** Apache RocketMQ's response to a pull that exceeds a rate limit. */
    private static final int FLOW_CONTROL = 215;

    /** A quota, a failover or an outdated route causes these, and they end without an operator. */
    private static final Set<Integer> TEMPORARY = Set.of(
            ResponseCode.SYSTEM_BUSY,
            FLOW_CONTROL,
            PopCodes.POLLING_FULL,
            ResponseCode.SLAVE_NOT_AVAILABLE,
            ResponseCode.SERVICE_NOT_AVAILABLE,
            ResponseCode.TOPIC_NOT_EXIST,
            ResponseCode.SUBSCRIPTION_NOT_EXIST,
            ResponseCode.SUBSCRIPTION_NOT_LATEST,
            ResponseCode.GO_AWAY);

    private FetchProblems() {}

    /** Throws the failure of a request if repeating the request will not help. */
    static void throwIfLasting(@Nullable PharosException failure) {
        if (failure != null && isLasting(failure)) {
            throw failure;
        }
    }

    static boolean isLasting(PharosException failure) {
        return failure instanceof CorruptMessageException
                || (failure instanceof BrokerException refusal && !TEMPORARY.contains(refusal.code()));
    }

    static void requireReadable(String topic, Route route) {
        if (isUnreadable(route)) {
            throw new UnavailableException(
                    "topic [" + topic + "] has no readable queue; check the permissions of the topic and its brokers"
                            + " with 'pharos topic describe " + topic + "'",
                    null);
        }
    }

    static void warnIfUnreadable(String group, String topic, Route route) {
        if (isUnreadable(route)) {
            LOG.warn("topic has no readable queue, the consumer receives nothing group=[{}] topic=[{}]", group, topic);
        }
    }

    private static boolean isUnreadable(Route route) {
        return route.exists() && route.readable().isEmpty();
    }
}
