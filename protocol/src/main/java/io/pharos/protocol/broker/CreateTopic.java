package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.TopicConfig;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * UPDATE_AND_CREATE_TOPIC (17): creates a topic or changes its settings.
 *
 * <p>Responses: 0; 29 naming the invalid setting. Source: Apache RocketMQ's {@code CreateTopicRequestHeader}.
 *
 * @param topic its attributes are changes: {@code +name} or {@code name} sets one, {@code -name} removes it
 * @param defaultTopic may be empty; no server uses it
 * @param force null if absent; no server uses it
 */
public record CreateTopic(
        TopicConfig topic, String defaultTopic, @Nullable Boolean force) implements Request {
    public static final RequestSpec<CreateTopic> SPEC =
            new RequestSpec<>(17, "UPDATE_AND_CREATE_TOPIC", CreateTopic::decode);

    private static CreateTopic decode(Command command) {
        FieldReader fields = new FieldReader("UPDATE_AND_CREATE_TOPIC", command.ext());
        TopicConfig topic = new TopicConfig(
                fields.text("topic"),
                number(fields, "readQueueNums"),
                number(fields, "writeQueueNums"),
                number(fields, "perm"),
                fields.intOr("topicSysFlag", 0),
                fields.flag("order"),
                fields.text("topicFilterType"),
                attributes(fields.optionalText("attributes")));
        String defaultTopic = fields.optionalText("defaultTopic");
        return new CreateTopic(topic, defaultTopic == null ? "" : defaultTopic, fields.optionalFlag("force"));
    }

    private static int number(FieldReader fields, String name) {
        return (int) fields.number(name, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** Reads {@code +name=value,-name}. */
    private static Map<String, String> attributes(@Nullable String text) {
        Map<String, String> attributes = new TreeMap<>();
        if (text == null || text.isBlank()) {
            return attributes;
        }
        for (String change : text.split(",", -1)) {
            int equals = change.indexOf('=');
            String name = equals < 0 ? change : change.substring(0, equals);
            if (equals < 0 && !name.startsWith("-")) {
                throw Json.refused(
                        SPEC.name(),
                        "attributes has [" + Quoted.bounded(change)
                                + "]; write +name=value to set one, -name to remove it,"
                                + " and commas between them");
            }
            if (attributes.put(name, equals < 0 ? "" : change.substring(equals + 1)) != null) {
                throw Json.refused(SPEC.name(), "attributes names [" + Quoted.bounded(name) + "] twice");
            }
        }
        return attributes;
    }

    @Override
    public RequestSpec<CreateTopic> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        String attributes = new TreeMap<>(topic.attributes())
                .entrySet().stream()
                        .map(change -> change.getKey().startsWith("-")
                                ? change.getKey()
                                : change.getKey() + "=" + change.getValue())
                        .collect(Collectors.joining(","));
        return ExtFields.builder()
                .put("topic", topic.name())
                .put("defaultTopic", defaultTopic)
                .put("readQueueNums", topic.readQueues())
                .put("writeQueueNums", topic.writeQueues())
                .put("perm", topic.permission())
                .put("topicFilterType", topic.filterType())
                .put("topicSysFlag", topic.sysFlag())
                .put("order", topic.order())
                .put("attributes", attributes)
                .put("force", force)
                .build();
    }
}
