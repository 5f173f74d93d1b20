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
 * What a consumer wants of a topic, as it says in heartbeats. Immutable. Source: the original's {@code SubscriptionData}.
 *
 * @param topic its name, not empty
 * @param expression {@code *} for everything, else tags with {@code ||} between, or what {@code expressionType} says
 * @param tags the expression's tags; empty for everything
 * @param tagCodes hash of each tag, {@link String#hashCode}, as the index holds it
 * @param version grows with each change; milliseconds since 1970 by the client's clock
 * @param expressionType {@code TAG}, {@code SQL92}, or a newer one's name
 * @param classFilter whether the original's filter servers select; always false nowadays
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
    private static final int MOST_TAGS = 32_768;

    /** Copies the collections. */
    public Subscription {
        tags = tags.isEmpty() ? Collections.emptySortedSet() : Collections.unmodifiableSortedSet(new TreeSet<>(tags));
        tagCodes = List.copyOf(tagCodes);
    }

    /** A subscription by tags, as the original's clients make it of an expression. */
    public static Subscription toTags(String topic, String expression, long version) {
        SortedSet<String> tags = new TreeSet<>();
        if (!expression.isBlank() && !expression.equals("*")) {
            for (String tag : expression.split("\\|\\|", -1)) {
                if (!tag.isBlank()) {
                    tags.add(tag.trim());
                }
            }
        }
        List<Integer> codes = tags.stream().map(String::hashCode).sorted().toList();
        return new Subscription(topic, tags.isEmpty() ? "*" : expression, tags, codes, version, TAG, false);
    }

    /** A subscription by an SQL92 expression. */
    public static Subscription toSql(String topic, String expression, long version) {
        return new Subscription(topic, expression, new TreeSet<>(), List.of(), version, SQL92, false);
    }

    /** Whether tags select. */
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

    /** Writes it as a value within a document. */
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

    /** Reads it as a value within a document; refused when it has no topic, or more than 32,768 tags. */
    public static Subscription read(JsonParser json) throws IOException {
        Parts parts = new Parts();
        Json.object(WHAT, json, parts::take);
        return parts.whole();
    }

    private static final class Parts {
        private String topic = "";
        private String expression = "*";
        private final SortedSet<String> tags = new TreeSet<>();
        private final List<Integer> codes = new ArrayList<>();
        private long version;
        private String type = TAG;
        private boolean classFilter;

        void take(String name, JsonParser value) throws IOException {
            switch (name) {
                case "topic" -> topic = orElse(BoundedText.name(WHAT, "topic", value), "");
                case "subString" -> expression = orElse(BoundedText.of(WHAT, "subString", value), "*");
                case "tagsSet" ->
                    Json.list(WHAT, value, element -> {
                        String tag = BoundedText.of(WHAT, "tag", element);
                        if (tag != null) {
                            tags.add(tag);
                        }
                        bound(tags.size());
                    });
                case "codeSet" ->
                    Json.list(WHAT, value, element -> {
                        codes.add(Json.integer(WHAT, element));
                        bound(codes.size());
                    });
                case "subVersion" -> version = Json.number(WHAT, value);
                case "expressionType" -> type = orElse(BoundedText.name(WHAT, "expressionType", value), TAG);
                case "classFilterMode" -> classFilter = Json.flag(value);
                default -> value.skipChildren();
            }
        }

        Subscription whole() {
            if (topic.isBlank()) {
                throw Json.refused(WHAT, "it must have a topic");
            }
            Collections.sort(codes);
            return new Subscription(topic, expression, tags, codes, version, type, classFilter);
        }

        private static void bound(int size) {
            if (size > MOST_TAGS) {
                throw Json.refused(WHAT, "it has more than " + MOST_TAGS + " tags; use fewer, or *");
            }
        }

        private static String orElse(@Nullable String text, String otherwise) {
            return text == null ? otherwise : text;
        }
    }
}
