package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's membership in a consumer group, as reported in heartbeats. Immutable. Source: Apache RocketMQ's
 * {@code ConsumerData}. Enum values are read by ordinal (C++) or by name in any case (Go); unknown ones are kept
 * unchanged.
 *
 * @param group its name, not empty
 * @param consumeType {@code CONSUME_PASSIVELY} (push), {@code CONSUME_ACTIVELY} (pull), {@code CONSUME_POP}; null if
 *     absent
 * @param messageModel {@code CLUSTERING}, {@code BROADCASTING}, {@code LITE_SELECTIVE}; null if absent
 * @param consumeFromWhere where a group without offsets starts; null if absent
 * @param unitMode Apache RocketMQ's unit mode flag
 * @param subscriptions by topic
 */
public record Membership(
        String group,
        @Nullable String consumeType,
        @Nullable String messageModel,
        @Nullable String consumeFromWhere,
        boolean unitMode,
        SortedMap<String, Subscription> subscriptions) {
    static final String WHAT = "HEART_BEAT";

    // In the order of Apache RocketMQ's ordinals.
    private static final List<String> CONSUME_TYPES = List.of("CONSUME_ACTIVELY", "CONSUME_PASSIVELY", "CONSUME_POP");
    private static final List<String> MESSAGE_MODELS = List.of("BROADCASTING", "CLUSTERING", "LITE_SELECTIVE");
    private static final List<String> START_POSITIONS = List.of(
            "CONSUME_FROM_LAST_OFFSET",
            "CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST",
            "CONSUME_FROM_MIN_OFFSET",
            "CONSUME_FROM_MAX_OFFSET",
            "CONSUME_FROM_FIRST_OFFSET",
            "CONSUME_FROM_TIMESTAMP");

    private static final int MAX_TOPICS = 10_000;

    /**
     * The limit for all subscriptions of a client. Each tag uses a few hundred bytes of heap, and a body could hold
     * millions.
     */
    private static final int MAX_TAGS = 100_000;

    public Membership {
        subscriptions = Collections.unmodifiableSortedMap(new TreeMap<>(subscriptions));
    }

    /** Whether each member gets every message. */
    public boolean isBroadcasting() {
        return "BROADCASTING".equals(messageModel);
    }

    /** Whether the client is a push consumer. */
    public boolean isPushed() {
        return "CONSUME_PASSIVELY".equals(consumeType);
    }

    /** Returns a copy with other subscriptions. */
    public Membership with(SortedMap<String, Subscription> others) {
        return new Membership(group, consumeType, messageModel, consumeFromWhere, unitMode, others);
    }

    /** The number of tags in all subscriptions. */
    int tags() {
        return subscriptions.values().stream().mapToInt(Membership::tagsOf).sum();
    }

    /** Tags may come without their codes, and codes without tags. */
    private static int tagsOf(Subscription subscription) {
        return Math.max(subscription.tags().size(), subscription.tagCodes().size());
    }

    /** Rejects a client whose subscriptions have too many tags. */
    static void checkTagCount(int tags) {
        if (tags > MAX_TAGS) {
            throw Json.refused(
                    WHAT,
                    "a client may subscribe to " + MAX_TAGS
                            + " tags in all; use fewer, or *, or spread the topics over several clients");
        }
    }

    void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        optional(json, "consumeFromWhere", consumeFromWhere);
        optional(json, "consumeType", consumeType);
        optional(json, "groupName", group);
        optional(json, "messageModel", messageModel);
        json.writeArrayFieldStart("subscriptionDataSet");
        for (Subscription subscription : subscriptions.values()) {
            subscription.write(json);
        }
        json.writeEndArray();
        json.writeBooleanField("unitMode", unitMode);
        json.writeEndObject();
    }

    private static void optional(JsonGenerator json, String name, @Nullable String value) throws IOException {
        if (value != null) {
            json.writeStringField(name, value);
        }
    }

    static Membership read(JsonParser json, Consumer<RequestFailed> skipped) throws IOException {
        String[] texts = new String[4];
        boolean[] unit = new boolean[1];
        int[] tags = new int[1];
        SortedMap<String, Subscription> subscriptions = new TreeMap<>();
        Json.object(WHAT, json, (name, value) -> {
            switch (name) {
                case "groupName" -> texts[0] = BoundedText.name(WHAT, "groupName", value);
                case "consumeType" -> texts[1] = enumName(CONSUME_TYPES, name, value);
                case "messageModel" -> texts[2] = enumName(MESSAGE_MODELS, name, value);
                case "consumeFromWhere" -> texts[3] = enumName(START_POSITIONS, name, value);
                case "unitMode" -> unit[0] = Json.flag(value);
                case "subscriptionDataSet" ->
                    Json.list(WHAT, value, element -> {
                        Subscription subscription = FaultyEntries.read(element, Subscription::read, skipped);
                        if (subscription == null) {
                            return;
                        }
                        subscriptions.put(subscription.topic(), subscription);
                        tags[0] += tagsOf(subscription);
                        checkTagCount(tags[0]);
                        if (subscriptions.size() > MAX_TOPICS) {
                            throw Json.refused(
                                    WHAT, "a group may subscribe to " + MAX_TOPICS + " topics; use several groups");
                        }
                    });
                default -> value.skipChildren();
            }
        });
        if (texts[0] == null || texts[0].isBlank()) {
            throw Json.refused(WHAT, "a consumer group must have a groupName");
        }
        return new Membership(texts[0], texts[1], texts[2], texts[3], unit[0], subscriptions);
    }

    private static @Nullable String enumName(List<String> names, String member, JsonParser json) throws IOException {
        String text = BoundedText.name(WHAT, member, json);
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).equalsIgnoreCase(text) || Integer.toString(i).equals(text)) {
                return names.get(i);
            }
        }
        return text;
    }
}
