package io.pharos.protocol.internal.declaration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The values that applications have declared for a topic. Several applications may declare one topic differently, so it keeps the
 * values of all. It is a member of the topic's JSON form, which Apache RocketMQ drops. Immutable.
 *
 * @param values each as {@code FIELD=VALUE}, the oldest first
 */
public record TopicRecord(List<String> values) {
    public static final String MEMBER = "pharosDeclared";
    public static final TopicRecord EMPTY = new TopicRecord(List.of());

    /** Beyond this many characters, the oldest values are dropped. */
    static final int MAX_LENGTH = 1024;

    public TopicRecord {
        values = List.copyOf(values);
    }

    /** Reads it from a topic's raw members. Empty if there is none, or if an edit of the broker's file has made it unreadable. */
    public static TopicRecord of(Map<String, String> members) {
        try {
            return JsonMapper.LENIENT.decode(
                    MEMBER, UTF_8.encode(members.getOrDefault(MEMBER, "{}")), TopicRecord.class);
        } catch (RequestFailed malformed) {
            return EMPTY;
        }
    }

    public boolean covers(TopicRecord other) {
        return values.containsAll(other.values);
    }

    /** This record with the values of another as its newest. */
    public TopicRecord plus(TopicRecord other) {
        List<String> all = new ArrayList<>(values);
        all.removeAll(other.values);
        all.addAll(other.values);
        int first = all.size();
        int length = 0;
        while (first > 0 && (length += all.get(first - 1).length() + 1) <= MAX_LENGTH) {
            first--;
        }
        return new TopicRecord(all.subList(first, all.size()));
    }

    /** The raw members of a topic that has this record. */
    public Map<String, String> toMembers() {
        return values.isEmpty() ? Map.of() : Map.of(MEMBER, new String(JsonMapper.LENIENT.encode(this), UTF_8));
    }
}
