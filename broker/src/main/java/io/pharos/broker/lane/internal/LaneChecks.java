package io.pharos.broker.lane.internal;

import io.pharos.broker.group.internal.GroupCheck;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.store.StoreRefused;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Refuses the lanes and base groups for which each message could not have one owner. */
public record LaneChecks(LaneContext context, LaneDirectory directory) implements GroupCheck {
    @Override
    public void check(@Nullable GroupConfig before, GroupConfig after) {
        LaneSettings old = LaneSettings.of(before);
        LaneSettings lane = LaneSettings.of(after);
        if (old != null
                && (lane == null || !lane.base().equals(old.base()))
                && (!old.closed() || !context.table().unsettled(after.name()).isEmpty())) {
            throw refusal(
                    after,
                    "it is a lane of " + old.base() + "; run 'pharos group close " + after.name()
                            + "' before you change " + LaneSettings.OF);
        }
        for (LaneSettings own : directory.of(after.name()).values()) {
            refuseIf(after, conflictOfBase(after, own));
        }
        if (lane == null) {
            return;
        }
        refuseIf(after, conflictOf(after, lane));
        GroupConfig base = context.groups().find(lane.base());
        refuseIf(after, base == null ? null : conflictOfBase(base, lane));
        SortedMap<String, LaneSettings> family = directory.of(lane.base());
        family.put(after.name(), lane);
        if (old == null && family.size() > LaneSettings.MAX_LANES) {
            throw refusal(
                    after, "a group has at most " + LaneSettings.MAX_LANES + " lanes; delete one of " + lane.base());
        }
        int total = family.values().stream().mapToInt(LaneSettings::percent).sum();
        if (total > 100 && lane.percent() > (old == null ? 0 : old.percent())) {
            throw refusal(
                    after,
                    "the lanes of " + lane.base() + " would take " + total + "%; lower the " + LaneSettings.PERCENT
                            + " of one");
        }
        try {
            context.storage().state().requireLevel(context.table());
        } catch (StoreRefused refused) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, LaneSettings.OF + " not set: " + refused.getMessage());
        }
    }

    /** Why a group cannot be the base group of a lane, with the remedy; null if it can. */
    @Nullable
    String conflictOfBase(GroupConfig base, LaneSettings lane) {
        return LaneSettings.of(base) == null
                ? conflictOf(base, lane)
                : base.name() + " cannot both be a lane and have lanes; give all lanes the same base group";
    }

    private @Nullable String conflictOf(GroupConfig group, LaneSettings lane) {
        PopMode mode = PopMode.of(group);
        String name = group.name();
        if (context.groups().isSystem(name)) {
            return "lanes do not apply to the system group " + name + "; use a group of your own";
        }
        if (mode.broadcast()) {
            return "lanes give each message to one group, and " + name + " to every client; remove its "
                    + PopMode.BROADCAST + ", or use no lanes";
        }
        if (mode.maxInflight() == 1) {
            return "lanes cannot keep the order that " + PopMode.MAX_INFLIGHT + "=1 promises; make " + name
                    + " an ordered group instead, or use no lanes";
        }
        if (LiteGroup.of(group) != null) {
            return "lanes do not apply to lite topics, which " + name
                    + " reads; let the canary subscribe to some of them instead";
        }
        return group.consumeMessageOrderly() && !lane.match().isEmpty()
                ? name + " is ordered, and " + LaneSettings.MATCH
                        + " could divide the messages of one key between two groups; use " + LaneSettings.PERCENT
                : null;
    }

    private static void refuseIf(GroupConfig group, @Nullable String conflict) {
        if (conflict != null) {
            throw refusal(group, conflict);
        }
    }

    private static RequestFailed refusal(GroupConfig group, String reason) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, "group [" + group.name() + "]: " + reason);
    }
}
