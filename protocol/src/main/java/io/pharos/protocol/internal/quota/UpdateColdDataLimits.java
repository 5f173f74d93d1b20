package io.pharos.protocol.internal.quota;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * UPDATE_COLD_DATA_FLOW_CTR_CONFIG (2001): sets how much cold data consumer groups may read. Source: Apache RocketMQ's
 * {@code AdminBrokerProcessor} and {@code ColdDataCgCtrService}.
 *
 * @param body lines {@code group=threshold} in UTF-8, where a threshold is in bytes per {@link #PERIOD_SECONDS}
 */
public record UpdateColdDataLimits(ByteBuffer body) implements HeaderRequest {
    public static final RequestSpec<UpdateColdDataLimits> SPEC =
            HeaderMapper.spec(2001, "UPDATE_COLD_DATA_FLOW_CTR_CONFIG", UpdateColdDataLimits.class);

    /** Apache RocketMQ counts a group's cold bytes for this long, and then starts again. */
    public static final int PERIOD_SECONDS = 5;

    /** The thresholds as rates, rounded up. Throws {@link io.pharos.protocol.frame.RequestFailed} if one is invalid. */
    public List<Quota> quotas() {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(UTF_8.decode(body.duplicate()).toString()));
        } catch (IOException | IllegalArgumentException malformed) {
            throw QuotaSubject.invalid("the body is malformed: " + malformed.getMessage() + "; send lines group=bytes");
        }
        return lines.stringPropertyNames().stream()
                .sorted()
                .map(group -> quota(
                        QuotaSubject.group(group), lines.getProperty(group).strip()))
                .toList();
    }

    private static Quota quota(QuotaSubject group, String threshold) {
        long bytes;
        try {
            bytes = Long.parseLong(threshold);
        } catch (NumberFormatException malformed) {
            bytes = 0;
        }
        if (bytes < 1) {
            throw QuotaSubject.invalid("the threshold of " + group + " is [" + Quoted.bounded(threshold)
                    + "]; give the bytes per " + PERIOD_SECONDS + " s as a whole number, 1 or more");
        }
        return new Quota(group, Map.of(Limit.COLD_BYTES_OUT, Math.min(Limit.MAX, (bytes - 1) / PERIOD_SECONDS + 1)));
    }
}
