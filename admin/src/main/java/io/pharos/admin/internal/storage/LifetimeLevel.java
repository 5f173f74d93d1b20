package io.pharos.admin.internal.storage;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.route.TopicConfig;
import org.jspecify.annotations.Nullable;

/** Checks each broker before a topic gets a time to live or a hold, so that no broker gets the change if one runs Apache RocketMQ. */
public final class LifetimeLevel {
    private LifetimeLevel() {}

    /** Throws if the broker lacks what the change needs. If the caller may not query the broker, the broker itself refuses the change. */
    public static void check(BrokerClient broker, @Nullable TopicConfig before, TopicConfig after) {
        try {
            if (isNeeded(after) && !isNeeded(before)) {
                check(broker.name(), broker.runtime(), after.name());
            }
        } catch (AdminException refused) {
            if (!refused.isMissingRight()) {
                throw refused;
            }
        }
    }

    static void check(String broker, BrokerRuntime runtime, String topic) {
        if (!runtime.isPharos()) {
            throw AdminException.rejected("nothing was changed, because topic " + topic
                    + " can expire or keep messages only on Pharos, and " + broker + " runs Apache RocketMQ");
        }
    }

    private static boolean isNeeded(@Nullable TopicConfig topic) {
        return TimeToLive.millisOf(topic) > 0 || TopicHold.of(topic) != null;
    }
}
