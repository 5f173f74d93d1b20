package io.pharos.broker.consume.lane;

import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.state.group.GroupCheck;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.store.StoreRefused;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The checks of lanes that depend on this broker's messages and replicas. Those of their settings are in {@code GroupDraft}. */
record LaneChecks(LaneLog log, OwedMessages owed, LaneEndings endings) implements GroupCheck {
    @Override
    public void beforeStoring(Collection<GroupConfig> changed) {
        endings.requirePrepared(changed);
    }

    @Override
    public void check(@Nullable GroupConfig before, GroupConfig after) {
        LaneSettings lane = LaneSettings.of(after);
        if (lane == null) {
            return;
        }
        if (before != null && LaneSettings.of(before) == null) {
            requireNoBacklog(after.name(), lane.base());
        }
        try {
            log.storage().state().requireLevel(log.queues().table());
        } catch (StoreRefused refused) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, LaneSettings.OF + " not set: " + refused.getMessage());
        }
    }

    /** A new lane leaves the earlier messages to its base group, so that group must consume their topics. */
    private void requireNoBacklog(String group, String base) {
        Set<String> topics = owed.topicsOf(group);
        topics.removeAll(owed.topicsOf(base));
        for (String topic : topics) {
            if (owed.hasStarted(group, topic) && owed.lagOf(group, topic) > 0) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "group [" + group + "]: as a lane it would drop its backlog in topic " + topic + ", which "
                                + base
                                + " does not consume; let it finish, or skip the backlog with 'pharos group reset'");
            }
        }
    }
}
