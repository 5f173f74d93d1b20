package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * NOTIFY_MIN_BROKER_ID_CHANGE (905): a name server notifies a group's members that their smallest id changed.
 *
 * <p>Responses: none, it is sent one-way. Source: Apache RocketMQ's {@code NotifyMinBrokerIdChangeRequestHeader}.
 *
 * @param minBrokerId the new smallest id
 * @param brokerName never set by Apache RocketMQ
 * @param minBrokerAddr address of that member
 * @param offlineBrokerAddr the member that left; null when one joined
 * @param haBrokerAddr replication address of the member that joined; null when one left
 */
public record NotifyMinBrokerIdChange(
        @Nullable Long minBrokerId,
        @Nullable String brokerName,
        @Nullable String minBrokerAddr,
        @Nullable String offlineBrokerAddr,
        @Nullable String haBrokerAddr)
        implements HeaderRequest {
    public static final RequestSpec<NotifyMinBrokerIdChange> SPEC =
            HeaderMapper.spec(905, "NOTIFY_MIN_BROKER_ID_CHANGE", NotifyMinBrokerIdChange.class);
}
