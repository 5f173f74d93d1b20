package io.pharos.protocol.internal.backoff;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A group's member {@code groupRetryPolicy}. Source: Apache RocketMQ's {@code GroupRetryPolicy}. Immutable.
 *
 * @param millis the list, which is empty for the default; or the first and the longest delay of an exponential policy
 * @param multiplier 0 unless it is exponential
 */
public record ApacheBackoff(boolean isExponential, List<Long> millis, long multiplier) {
    public static final String MEMBER = "groupRetryPolicy";
    public static final ApacheBackoff DEFAULT = new ApacheBackoff(false, List.of(), 0);

    public ApacheBackoff {
        millis = List.copyOf(millis);
    }

    public static ApacheBackoff of(RetryBackoff backoff) {
        return new ApacheBackoff(backoff.isRange(), backoff.millis(), backoff.isRange() ? 2 : 0);
    }

    /**
     * Reads it from a group's other members.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if it is malformed
     */
    public static ApacheBackoff in(Map<String, String> members) {
        Map<String, String> values = new HashMap<>();
        List<Long> listed = new ArrayList<>();
        Json.Member policyMember = (name, value) -> {
            if (name.equals("next")) {
                Json.list(MEMBER, value, element -> listed.add(Json.number(MEMBER, element)));
            } else {
                values.put(name, Json.text(value));
            }
        };
        Json.read(MEMBER, UTF_8.encode(members.getOrDefault(MEMBER, "{}")), json -> {
            Json.object(MEMBER, json, (name, value) -> {
                if (name.endsWith("RetryPolicy")) {
                    Json.object(MEMBER, value, policyMember);
                } else {
                    values.put(name, Json.text(value));
                }
            });
            return values;
        });
        if (!"EXPONENTIAL".equals(values.get("type"))) {
            return new ApacheBackoff(false, listed, 0);
        }
        return new ApacheBackoff(
                true,
                List.of(
                        Json.parse(MEMBER, values.getOrDefault("initial", "5000")),
                        Json.parse(MEMBER, values.getOrDefault("max", "7200000"))),
                Json.parse(MEMBER, values.getOrDefault("multiplier", "2")));
    }

    public String json() {
        if (isExponential) {
            return "{\"exponentialRetryPolicy\":{\"initial\":" + millis.get(0) + ",\"max\":" + millis.get(1)
                    + ",\"multiplier\":" + multiplier + "},\"type\":\"EXPONENTIAL\"}";
        }
        String list = millis.stream().map(String::valueOf).collect(Collectors.joining(","));
        return (millis.isEmpty() ? "{" : "{\"customizedRetryPolicy\":{\"next\":[" + list + "]},")
                + "\"type\":\"CUSTOMIZED\"}";
    }
}
