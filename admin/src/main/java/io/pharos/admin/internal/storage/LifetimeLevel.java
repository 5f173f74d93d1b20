package io.pharos.admin.internal.storage;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.route.TopicConfig;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks each broker before a topic gets a time to live or a hold. A change that failed on an old broker would still raise the
 * feature level of the others, which ends their way back.
 */
public final class LifetimeLevel {
    private LifetimeLevel() {}

    /** Throws if the change needs a newer broker. A caller that may not read the broker's build leaves the refusal to it. */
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
        if (Optional.ofNullable(runtime.build())
                .filter(build -> build.featureLevel() >= TimeToLive.FEATURE_LEVEL)
                .isEmpty()) {
            throw AdminException.rejected("nothing was changed, because topic " + topic
                    + " can expire or keep messages only on Pharos 1.5 or later; upgrade " + broker + " first");
        }
    }

    private static boolean isNeeded(@Nullable TopicConfig topic) {
        return TimeToLive.millisOf(topic) > 0 || TopicHold.of(topic) != null;
    }
}
