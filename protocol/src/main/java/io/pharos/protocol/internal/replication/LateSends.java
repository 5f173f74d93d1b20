package io.pharos.protocol.internal.replication;

import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The value of {@link RuntimeKeys#LATE_SENDS}: the topics to which producers have sent since the broker became read-only. */
public record LateSends(List<Topic> topics) {
    /**
     * The sends to one topic.
     *
     * @param idleMillis since the last one
     * @param maxGapMillis the longest pause between two; 0 after a single send
     */
    public record Topic(String name, long refused, long idleMillis, long maxGapMillis) {}

    public String encode() {
        return new String(JsonMapper.STRICT.encode(this), StandardCharsets.UTF_8);
    }

    public static LateSends decode(String text) {
        return JsonMapper.STRICT.decode("late sends", StandardCharsets.UTF_8.encode(text), LateSends.class);
    }
}
