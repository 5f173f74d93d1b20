package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * VIEW_BROKER_STATS_DATA (315): the statistics of one counter for the last minute, hour and day.
 *
 * <p>Responses: 0 with {@link BrokerStats} in the body, or 1 when nothing was counted under that name and key. Source:
 * Apache RocketMQ's {@code ViewBrokerStatsDataRequestHeader}.
 *
 * @param statsName the counter, such as {@code TOPIC_PUT_NUMS}; not blank
 * @param statsKey the counted object, such as a topic; not blank
 */
public record ViewBrokerStatsData(String statsName, String statsKey) implements HeaderRequest {
    public static final RequestSpec<ViewBrokerStatsData> SPEC =
            HeaderMapper.spec(315, "VIEW_BROKER_STATS_DATA", ViewBrokerStatsData.class);
}
