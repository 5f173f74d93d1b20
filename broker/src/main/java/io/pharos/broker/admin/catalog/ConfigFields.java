package io.pharos.broker.admin.catalog;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicConfigCodec;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Converts topics and consumer groups to fields and back. A field is a member of their JSON form, or an attribute. */
final class ConfigFields {
    private static final String WHAT = "catalog entry";
    private static final Set<String> NO_FIELDS = Set.of("attributes", "groupName", "topicName");

    private ConfigFields() {}

    static Map<String, String> of(TopicConfig topic) {
        return of(Json.write(json -> TopicConfigCodec.write(json, topic, Map.of())), topic.attributes(), Map.of());
    }

    static Map<String, String> of(GroupConfig group) {
        return of(group.encode(), group.attributes(), Map.of());
    }

    /** The fields that a request to create or change a topic or group asks for. */
    static Map<String, String> requested(Request request, Map<String, String> before) {
        if (request instanceof CreateTopic create) {
            return of(
                    Json.write(json -> TopicConfigCodec.write(json, create.topic(), Map.of())),
                    create.topic().attributes(),
                    before);
        }
        GroupConfig group = ((CreateGroup) request).group();
        return of(group.encode(), group.attributes(), before);
    }

    private static Map<String, String> of(
            byte[] config, Map<String, String> attributeEdits, Map<String, String> before) {
        Map<String, String> fields = Json.read(WHAT, ByteBuffer.wrap(config), json -> {
            Map<String, String> members = new TreeMap<>(before);
            Json.object(WHAT, json, (name, value) -> members.put(name, Json.raw(value)));
            return members;
        });
        fields.keySet().removeAll(NO_FIELDS);
        attributeEdits.forEach((edit, value) ->
                fields.compute(ChangeTag.fieldOfAttribute(edit), (name, old) -> edit.startsWith("-") ? null : value));
        return fields;
    }

    /** The request that takes a topic or group from some fields to others. */
    static Request request(Key key, Map<String, String> before, Map<String, String> after) {
        Map<String, String> edits = new TreeMap<>(after);
        edits.keySet().removeIf(name -> !name.startsWith(ChangeTag.ATTRIBUTE));
        before.keySet().stream()
                .filter(name -> name.startsWith(ChangeTag.ATTRIBUTE) && !after.containsKey(name))
                .forEach(name -> edits.put("-" + name.substring(1), ""));
        boolean isGroup = key.kind() == CatalogKind.GROUP;
        ByteBuffer config = ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            json.writeStringField(isGroup ? "groupName" : "topicName", key.name());
            for (Map.Entry<String, String> field : after.entrySet()) {
                if (!edits.containsKey(field.getKey())) {
                    json.writeFieldName(field.getKey());
                    json.writeRawValue(field.getValue());
                }
            }
            json.writeEndObject();
        }));
        if (isGroup) {
            return new CreateGroup(GroupConfig.decode(config).withAttributes(edits));
        }
        TopicConfig topic = Json.read(
                WHAT, config, json -> TopicConfigCodec.read(key.name(), json, (member, value) -> value.skipChildren()));
        return new CreateTopic(topic.withAttributes(edits), "TBW102", null);
    }

    /** For a change whose operator has not agreed to hide this broker's queues. */
    static void keepReadQueues(Map<String, String> local, Map<String, String> wanted) {
        wanted.computeIfPresent(
                ChangeTag.READ_QUEUES,
                (name, count) -> Integer.toString(
                        Math.max(Integer.parseInt(count), Integer.parseInt(local.getOrDefault(name, count)))));
    }
}
