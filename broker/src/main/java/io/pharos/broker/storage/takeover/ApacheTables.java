package io.pharos.broker.storage.takeover;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the files of a store's {@code config} directory as Apache RocketMQ does, without repairing any. */
final class ApacheTables {
    private static final String MAPPINGS = "topicQueueMapping.json";

    private final Path directory;

    ApacheTables(Path directory) {
        this.directory = directory;
    }

    void findUnsupportedTopics(Findings findings) throws IOException {
        ByteBuffer mappings = read(MAPPINGS);
        if (mappings.hasRemaining()) {
            Json.read(MAPPINGS, mappings, ApacheTables::mappedTopics)
                    .forEach(topic -> findings.add(Findings.Kind.STATIC_TOPIC, topic));
        }
        ByteBuffer topics = read("topics.json");
        // Most tables lack the attribute, and a large one is slow to decode.
        String text = new String(Json.bytes(topics), StandardCharsets.ISO_8859_1);
        if (text.contains("COMPACTION")) {
            TopicTable.decode(topics).topics().forEach((name, topic) -> {
                if ("COMPACTION".equals(topic.attributes().get("cleanup.policy"))) {
                    findings.add(Findings.Kind.COMPACTED_TOPIC, name);
                }
            });
        }
    }

    List<String> liteParents() throws IOException {
        ByteBuffer topics = read("topics.json");
        return new String(Json.bytes(topics), StandardCharsets.ISO_8859_1).contains(LiteTopics.TYPE)
                ? TopicTable.decode(topics).topics().values().stream()
                        .filter(LiteTopics::isParent)
                        .map(TopicConfig::name)
                        .toList()
                : List.of();
    }

    private static List<String> mappedTopics(JsonParser json) throws IOException {
        List<String> topics = new ArrayList<>();
        Json.object(MAPPINGS, json, (member, value) -> {
            if (member.equals("topicQueueMappingInfoMap")) {
                Json.object(MAPPINGS, value, (topic, mapping) -> {
                    topics.add(topic);
                    mapping.skipChildren();
                });
            } else {
                value.skipChildren();
            }
        });
        return topics;
    }

    /** A group's consumer offsets in a topic, by queue id. */
    Map<Integer, Long> offsets(String topic, String group) throws IOException {
        ByteBuffer table = read("consumerOffset.json");
        return table.hasRemaining()
                ? ConsumerOffsets.decode(table).offsets().getOrDefault(topic + "@" + group, new TreeMap<>())
                : Map.of();
    }

    /** A file, or its backup when it is missing or empty; no bytes when there is neither. */
    ByteBuffer read(String name) throws IOException {
        for (Path file : List.of(directory.resolve(name), directory.resolve(name + ".bak"))) {
            if (Files.isRegularFile(file) && Files.size(file) > 0) {
                return ByteBuffer.wrap(Files.readAllBytes(file));
            }
        }
        return ByteBuffer.allocate(0);
    }
}
