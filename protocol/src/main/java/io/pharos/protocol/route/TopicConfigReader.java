package io.pharos.protocol.route;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads one entry of a topic table. Missing members have Apache RocketMQ's defaults. */
final class TopicConfigReader {
    static final int DEFAULT_QUEUES = 16;
    static final int DEFAULT_PERMISSION = Permission.READ | Permission.WRITE;
    static final String DEFAULT_FILTER = "SINGLE_TAG";

    private @Nullable String name;
    private int readQueues = DEFAULT_QUEUES;
    private int writeQueues = DEFAULT_QUEUES;
    private int permission = DEFAULT_PERMISSION;
    private int sysFlag;
    private boolean order;
    private String filterType = DEFAULT_FILTER;
    private Map<String, String> attributes = Map.of();

    private final String what;
    private final Json.Member others;

    private TopicConfigReader(String what, Json.Member others) {
        this.what = what;
        this.others = others;
    }

    static TopicConfig read(String what, String key, JsonParser json) throws IOException {
        return read(what, key, json, (member, value) -> value.skipChildren());
    }

    /**
     * Reads an entry.
     *
     * @param what names the body in error messages
     * @param key the entry's key in the table; null if it has none
     * @param others receives the fields that {@link TopicConfig} lacks
     */
    static TopicConfig read(String what, @Nullable String key, JsonParser json, Json.Member others) throws IOException {
        String shown = key == null ? "" : Quoted.bounded(key);
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw Json.refused(what, "topic[" + shown + "] is no object");
        }
        TopicConfigReader topic = new TopicConfigReader(what, others);
        for (String member = json.nextFieldName(); member != null; member = json.nextFieldName()) {
            json.nextToken();
            topic.member(member, json);
        }
        String name = topic.name;
        if (name == null || name.isEmpty()) {
            throw Json.refused(what, "topic[" + shown + "] has no topicName");
        }
        if (key != null && !name.equals(key)) {
            throw Json.refused(
                    what, "topic[" + shown + "] has topicName[" + Quoted.bounded(name) + "]; they must agree");
        }
        return new TopicConfig(
                name,
                topic.readQueues,
                topic.writeQueues,
                topic.permission,
                topic.sysFlag,
                topic.order,
                topic.filterType,
                topic.attributes);
    }

    private void member(String member, JsonParser json) throws IOException {
        switch (member) {
            case "topicName" -> name = Json.text(json);
            case "readQueueNums" -> readQueues = Json.integer(what, json);
            case "writeQueueNums" -> writeQueues = Json.integer(what, json);
            case "perm" -> permission = Json.integer(what, json);
            case "topicSysFlag" -> sysFlag = Json.integer(what, json);
            case "order" -> order = Json.flag(json);
            case "topicFilterType" -> {
                String text = Json.text(json);
                filterType = text == null || text.equals(DEFAULT_FILTER) ? DEFAULT_FILTER : text;
            }
            case "attributes" -> attributes = attributes(what, json);
            default -> others.read(member, json);
        }
    }

    static Map<String, String> attributes(String what, JsonParser json) throws IOException {
        Map<String, String> read = new HashMap<>();
        Json.object(what, json, (key, value) -> {
            String text = Json.text(value);
            if (text != null) {
                read.put(key, text);
                PartCount.checkAttributeCount(what, read.size());
            }
        });
        return read.isEmpty() ? Map.of() : read;
    }
}
