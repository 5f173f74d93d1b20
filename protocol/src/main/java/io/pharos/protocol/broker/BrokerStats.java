package io.pharos.protocol.broker;

import io.pharos.protocol.internal.mapping.Field;

/**
 * Counter statistics: the response to VIEW_BROKER_STATS_DATA (315). Source: Apache RocketMQ's {@code BrokerStatsData}.
 *
 * @param minute in about the last minute
 * @param hour in about the last hour
 * @param day in about the last day
 */
public record BrokerStats(
        @Field("statsMinute") Item minute,
        @Field("statsHour") Item hour,
        @Field("statsDay") Item day) {

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    /**
     * The statistics of one period. Source: Apache RocketMQ's {@code BrokerStatsItem}.
     *
     * @param sum the total
     * @param tps the total per second
     * @param average the total per event
     */
    public record Item(long sum, double tps, @Field("avgpt") double average) {
        /** A period without events. */
        public static final Item NOTHING = new Item(0, 0, 0);
    }
}
