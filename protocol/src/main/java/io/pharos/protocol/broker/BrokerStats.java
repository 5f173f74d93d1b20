package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Counter statistics: the response to VIEW_BROKER_STATS_DATA (315). Source: Apache RocketMQ's {@code BrokerStatsData}.
 *
 * @param minute in about the last minute
 * @param hour in about the last hour
 * @param day in about the last day
 */
public record BrokerStats(Item minute, Item hour, Item day) {
    private static final String WHAT = "broker stats";

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            day.write(json, "statsDay");
            hour.write(json, "statsHour");
            minute.write(json, "statsMinute");
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body. Missing values are 0.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static BrokerStats decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            Item[] items = {Item.NOTHING, Item.NOTHING, Item.NOTHING};
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "statsMinute" -> items[0] = Item.read(value);
                    case "statsHour" -> items[1] = Item.read(value);
                    case "statsDay" -> items[2] = Item.read(value);
                    default -> value.skipChildren();
                }
            });
            return new BrokerStats(items[0], items[1], items[2]);
        });
    }

    /**
     * The statistics of one period. Source: Apache RocketMQ's {@code BrokerStatsItem}.
     *
     * @param sum the total
     * @param tps the total per second
     * @param average the total per event
     */
    public record Item(long sum, double tps, double average) {
        /** A period without events. */
        public static final Item NOTHING = new Item(0, 0, 0);

        private void write(JsonGenerator json, String name) throws IOException {
            json.writeObjectFieldStart(name);
            json.writeNumberField("avgpt", average);
            json.writeNumberField("sum", sum);
            json.writeNumberField("tps", tps);
            json.writeEndObject();
        }

        private static Item read(JsonParser json) throws IOException {
            long[] sum = new long[1];
            double[] rates = new double[2];
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "sum" -> sum[0] = Json.number(WHAT, value);
                    case "tps" -> rates[0] = Json.decimal(WHAT, value);
                    case "avgpt" -> rates[1] = Json.decimal(WHAT, value);
                    default -> value.skipChildren();
                }
            });
            return new Item(sum[0], rates[0], rates[1]);
        }
    }
}
