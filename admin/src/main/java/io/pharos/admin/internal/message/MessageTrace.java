package io.pharos.admin.internal.message;

import io.pharos.protocol.extension.TraceEvent;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The timeline of one message.
 *
 * @param id empty for remarks on the whole search
 * @param steps the past in order, then the present states
 */
public record MessageTrace(String id, List<Step> steps) {

    /**
     * One line of a timeline.
     *
     * @param time null for a present state, and if it is unknown
     * @param event a {@link TraceEvent.Kind#text}
     * @param group null unless it concerns a consumer group
     * @param broker that knows it
     * @param waitsFor the id of a message that the group must finish first
     */
    public record Step(
            @Nullable Instant time,
            String event,
            @Nullable String group,
            String broker,
            String detail,
            @Nullable String waitsFor) {}
}
