package io.pharos.protocol.internal.lite;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * LIST_LITE_TOPICS (31191): the totals of a parent's lite topics, and those with the most unconsumed messages. An
 * extension.
 *
 * <p>Responses: 0 with the JSON of a {@link Listing}; 17; 29.
 *
 * @param prefix of the names that are listed; it does not affect the totals
 * @param limit the most names that are listed
 */
public record ListLiteTopics(String topic, String prefix, int limit) implements Request {
    public static final RequestSpec<ListLiteTopics> SPEC =
            new RequestSpec<>(31_191, "LIST_LITE_TOPICS", ListLiteTopics::decode);
    public static final int MAX_LIMIT = 1_000;

    private static final String WHAT = "lite topics";

    /**
     * A lite topic.
     *
     * @param maxOffset the offset after its last message
     * @param unconsumed by the slowest group that reads it; all its messages if none does
     */
    public record Name(String name, long maxOffset, long unconsumed, long subscribers, long lastStoreMillis) {}

    /** A group that is bound to the parent. Its lag counts the names that it has read or subscribed to. */
    public record Group(String group, long lag, long unacknowledged, long clients, long subscriptions) {}

    /**
     * The lite topics of a parent on one broker.
     *
     * @param unread the messages of the names that no group has read or subscribed to
     * @param indexed the stored messages of the parent that were sent to a name, even if that has expired
     */
    public record Listing(long total, long unread, long indexed, List<Group> groups, List<Name> names) {
        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                json.writeNumberField("total", total);
                json.writeNumberField("unread", unread);
                json.writeNumberField("indexed", indexed);
                json.writeArrayFieldStart("groups");
                for (Group group : groups) {
                    json.writeStartObject();
                    json.writeStringField("group", group.group);
                    json.writeNumberField("lag", group.lag);
                    json.writeNumberField("unacknowledged", group.unacknowledged);
                    json.writeNumberField("clients", group.clients);
                    json.writeNumberField("subscriptions", group.subscriptions);
                    json.writeEndObject();
                }
                json.writeEndArray();
                json.writeArrayFieldStart("names");
                for (Name name : names) {
                    json.writeStartObject();
                    json.writeStringField("name", name.name);
                    json.writeNumberField("maxOffset", name.maxOffset);
                    json.writeNumberField("unconsumed", name.unconsumed);
                    json.writeNumberField("subscribers", name.subscribers);
                    json.writeNumberField("lastStoreTimestamp", name.lastStoreMillis);
                    json.writeEndObject();
                }
                json.writeEndArray();
                json.writeEndObject();
            });
        }

        /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
        public static Listing decode(ByteBuffer body) {
            return Json.read(WHAT, body, json -> {
                Members totals = new Members(new HashMap<>());
                List<Group> groups = new ArrayList<>();
                List<Name> names = new ArrayList<>();
                Json.object(WHAT, json, (member, value) -> {
                    switch (member) {
                        case "groups" ->
                            Json.list(
                                    WHAT,
                                    value,
                                    element -> groups.add(Members.read(element).toGroup()));
                        case "names" ->
                            Json.list(
                                    WHAT,
                                    value,
                                    element -> names.add(Members.read(element).toName()));
                        default -> totals.put(member, value);
                    }
                });
                return new Listing(
                        totals.number("total"), totals.number("unread"), totals.number("indexed"), groups, names);
            });
        }
    }

    private record Members(Map<String, String> values) {
        static Members read(JsonParser json) throws IOException {
            Members members = new Members(new HashMap<>());
            Json.object(WHAT, json, members::put);
            return members;
        }

        void put(String name, JsonParser value) throws IOException {
            values.put(name, value.getValueAsString(""));
            value.skipChildren();
        }

        long number(String name) {
            return Json.parse(WHAT, values.getOrDefault(name, ""));
        }

        Group toGroup() {
            return new Group(
                    values.getOrDefault("group", ""),
                    number("lag"),
                    number("unacknowledged"),
                    number("clients"),
                    number("subscriptions"));
        }

        Name toName() {
            return new Name(
                    values.getOrDefault("name", ""),
                    number("maxOffset"),
                    number("unconsumed"),
                    number("subscribers"),
                    number("lastStoreTimestamp"));
        }
    }

    private static ListLiteTopics decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new ListLiteTopics(
                fields.text("topic"),
                Objects.requireNonNullElse(fields.optionalText("prefix", LiteTopics.MAX_NAME_CHARS), ""),
                fields.has("limit") ? (int) fields.number("limit", 0, MAX_LIMIT) : 0);
    }

    @Override
    public RequestSpec<ListLiteTopics> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("prefix", prefix)
                .put("limit", limit)
                .build();
    }
}
