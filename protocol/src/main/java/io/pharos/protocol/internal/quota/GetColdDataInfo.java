package io.pharos.protocol.internal.quota;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.json.Json;
import java.util.List;
import java.util.Map;

/**
 * GET_COLD_DATA_FLOW_CTR_INFO (2003): the limits on cold data, and recent cold reads. Source: Apache RocketMQ's
 * {@code ColdDataCgCtrService} and {@code AccAndTimeStamp}.
 */
public record GetColdDataInfo() implements HeaderRequest {
    public static final RequestSpec<GetColdDataInfo> SPEC =
            HeaderMapper.spec(2003, "GET_COLD_DATA_FLOW_CTR_INFO", GetColdDataInfo.class);

    /**
     * The cold reads of one group.
     *
     * @param bytes in the current period
     * @param firstMillis wall time of the first read after a pause
     */
    public record Reads(long bytes, long firstMillis, long lastMillis) {}

    /** The response's body. There is no default threshold and none for the broker, so both show the largest value. */
    public static byte[] answer(List<Quota> quotas, Map<String, Reads> reads) {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeNumberField("cgColdReadThreshold", Long.MAX_VALUE);
            json.writeObjectFieldStart("configTable");
            for (Quota quota : quotas) {
                long rate = quota.get(Limit.COLD_BYTES_OUT);
                if (rate != Limit.UNLIMITED) {
                    json.writeNumberField(quota.subject().name(), rate * UpdateColdDataLimits.PERIOD_SECONDS);
                }
            }
            json.writeEndObject();
            json.writeNumberField(
                    "globalAcc", reads.values().stream().mapToLong(Reads::bytes).sum());
            json.writeNumberField("globalColdReadThreshold", Long.MAX_VALUE);
            json.writeObjectFieldStart("runtimeTable");
            for (Map.Entry<String, Reads> group : reads.entrySet()) {
                json.writeObjectFieldStart(group.getKey());
                json.writeNumberField("coldAcc", group.getValue().bytes);
                json.writeNumberField("createTimeMills", group.getValue().firstMillis);
                json.writeNumberField("lastColdReadTimeMills", group.getValue().lastMillis);
                json.writeEndObject();
            }
            json.writeEndObject();
            json.writeEndObject();
        });
    }
}
