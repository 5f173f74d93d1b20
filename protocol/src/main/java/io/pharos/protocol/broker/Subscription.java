package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's subscription to a topic, as reported in heartbeats. Immutable. Source: Apache RocketMQ's
 * {@code SubscriptionData}.
 *
 * @param topic its name, not empty
 * @param expression {@code *} for all messages, tags separated by {@code ||}, or an expression of
 *     {@code expressionType}
 * @param tags the expression's tags; empty for everything
 * @param tagCodes the {@link String#hashCode} of each tag, as stored in the consume queue
 * @param version grows with each change; milliseconds since 1970 by the client's clock
 * @param expressionType {@code TAG}, {@code SQL92}, or the name of a newer type
 * @param classFilter whether Apache RocketMQ's filter servers do the filtering; always false in current clients
 */
public record Subscription(
        String topic,
        String expression,
        SortedSet<String> tags,
        List<Integer> tagCodes,
        long version,
        String expressionType,
        boolean classFilter) {
    /** Selects by tags. */
    public static final String TAG = "TAG";

    /** Selects by an expression over message properties. */
    public static final String SQL92 = "SQL92";

    private static final String WHAT = "subscription";
    private static final int MAX_TAGS = 32_768;

    public Subscription {
        tags = tags.isEmpty() ? Collections.emptySortedSet() : Collections.unmodifiableSortedSet(new TreeSet<>(tags));
        tagCodes = List.copyOf(tagCodes);
    }

    /** Parses a tag expression in the same way as Apache RocketMQ's clients. */
    public static Subscription toTags(String topic, String expression, long version) {
        SortedSet<String> tags = new TreeSet<>();
        if (!expression.isBlank() && !expression.equals("*")) {
            for (String tag : expression.split("\\|\\|", -1)) {
                if (!tag.isBlank()) {
                    tags.add(tag.trim());
                }
            }
        }
        return new Subscription(topic, tags.isEmpty() ? "*" : expression, tags, hashesOf(tags), version, TAG, false);
    }

    private static List<Integer> hashesOf(SortedSet<String> tags) {
        return tags.stream().map(String::hashCode).sorted().toList();
    }

    /** A subscription by an SQL92 expression. */
    public static Subscription toSql(String topic, String expression, long version) {
        return new Subscription(topic, expression, new TreeSet<>(), List.of(), version, SQL92, false);
    }

    /** Whether the subscription filters by tags. */
    public boolean isByTags() {
        return expressionType.isEmpty() || expressionType.equals(TAG);
    }

    /** Whether both select the same messages of the same topic, whatever their versions. */
    public boolean selectsAs(Subscription other) {
        boolean bothByTags = isByTags() && other.isByTags();
        return topic.equals(other.topic)
                && (bothByTags
                        ? tags.equals(other.tags)
                        : expressionType.equals(other.expressionType) && expression.equals(other.expression));
    }

    /** Writes this object as a nested JSON value. */
    public void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeBooleanField("classFilterMode", classFilter);
        json.writeArrayFieldStart("codeSet");
        for (int code : tagCodes) {
            json.writeNumber(code);
        }
        json.writeEndArray();
        json.writeStringField("expressionType", expressionType);
        json.writeStringField("subString", expression);
        json.writeNumberField("subVersion", version);
        json.writeArrayFieldStart("tagsSet");
        for (String tag : tags) {
            json.writeString(tag);
        }
        json.writeEndArray();
        json.writeStringField("topic", topic);
        json.writeEndObject();
    }

    /** Reads a nested JSON value. Rejects it if it has no topic, or more than 32,768 tags. */
    public static Subscription read(JsonParser json) throws IOException {
        Parts parts = new Parts();
        Json.object(WHAT, json, parts::readField);
        return parts.build();
    }

    private static final class Parts {
        private String topic = "";
        private String expression = "*";
        private final SortedSet<String> tags = new TreeSet<>();
        private final List<Integer> codes = new ArrayList<>();
        private long version;
        private String type = TAG;
        private boolean classFilter;

        void readField(String name, JsonParser value) throws IOException {
            switch (name) {
                case "topic" -> topic = orElse(BoundedText.name(WHAT, "topic", value), "");
                case "subString" -> expression = orElse(BoundedText.of(WHAT, "subString", value), "*");
                case "tagsSet" ->
                    Json.list(WHAT, value, element -> {
                        String tag = BoundedText.of(WHAT, "tag", element);
                        if (tag != null) {
                            tags.add(tag);
                        }
                        checkTagCount(tags.size());
                    });
                case "codeSet" ->
                    Json.list(WHAT, value, element -> {
                        codes.add(Json.integer(WHAT, element));
                        checkTagCount(codes.size());
                    });
                case "subVersion" -> version = Json.number(WHAT, value);
                case "expressionType" -> type = orElse(BoundedText.name(WHAT, "expressionType", value), TAG);
                case "classFilterMode" -> classFilter = Json.flag(value);
                default -> value.skipChildren();
            }
        }

        Subscription build() {
            if (topic.isBlank()) {
                throw Json.refused(WHAT, "it must have a topic");
            }
            Collections.sort(codes);
            // A client's own hashes may match nothing in the consume queue: Go hashes UTF-8 bytes, and C++ sends
            // atoi(tag).
            List<Integer> hashes = tags.isEmpty() ? codes : hashesOf(tags);
            return new Subscription(topic, expression, tags, hashes, version, type, classFilter);
        }

        private static void checkTagCount(int size) {
            if (size > MAX_TAGS) {
                throw Json.refused(WHAT, "it has more than " + MAX_TAGS + " tags; use fewer, or *");
            }
        }

        private static String orElse(@Nullable String text, String otherwise) {
            return text == null ? otherwise : text;
        }
    }
}
