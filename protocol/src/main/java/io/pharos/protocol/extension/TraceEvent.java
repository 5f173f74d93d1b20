package io.pharos.protocol.extension;

import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One step in the life of a message, or its present state for a consumer group.
 *
 * @param messageId empty for a remark on the whole trace
 * @param millis since 1970; -1 for a present state, and if the time is unknown
 * @param group empty unless it concerns a consumer group
 * @param detail for people. It may contain text of clients
 * @param waitsFor the id of a message that the group must finish first; null if there is none
 */
public record TraceEvent(
        String messageId,
        Kind kind,
        @Field("timestamp") long millis,
        String group,
        String detail,
        @Nullable String waitsFor) {
    public static final long NOW = -1;

    private static final JsonMapper JSON = JsonMapper.STRICT.with(
            Kind.class,
            json -> Kind.parse(String.valueOf(Json.text(json))),
            (kind, json) -> json.writeString(kind.text()));

    /** An event that names no other message. */
    public TraceEvent(String messageId, Kind kind, long millis, String group, String detail) {
        this(messageId, kind, millis, group, detail, null);
    }

    /** What happened. A reader treats a name that it does not know as {@link #UNKNOWN}. */
    public enum Kind {
        SENT,
        /** In its queue. */
        STORED,
        /** Stored as a delayed, timed or half message, or still waiting as one. */
        WAITING,
        COMMITTED,
        ROLLED_BACK,
        /** No producer decided its transaction in time. */
        DISCARDED,
        /** Recalled, or moved by a drain. */
        REMOVED,
        PENDING,
        FILTERED_OUT,
        HELD,
        CONSUMED,
        /** The group's offset is after it, and it is unknown whether a consumer has received it. */
        PASSED,
        RETRIED,
        DEAD,
        /** A client's trace record. */
        REPORTED,
        /** A trace record that cannot be read. */
        MALFORMED,
        UNKNOWN,
        /** Its time to live has passed, so the group does not receive it. */
        EXPIRED;

        /** Its name on the wire and in output. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Kind parse(String text) {
            return Stream.of(values())
                    .filter(kind -> kind.text().equals(text))
                    .findFirst()
                    .orElse(UNKNOWN);
        }
    }

    /** Encodes a JSON array. */
    public static byte[] encode(List<TraceEvent> events) {
        return JSON.encode(events);
    }

    /**
     * Decodes a JSON array.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if it is malformed
     */
    public static List<TraceEvent> decode(ByteBuffer body) {
        return JSON.decodeList("trace events", body, TraceEvent.class);
    }
}
