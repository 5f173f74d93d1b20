package io.pharos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Checks requests and responses against {@code openapi.json}. A field that the file does not name is an error. */
final class Description {
    static final ObjectMapper JSON = new ObjectMapper();
    static final JsonNode FILE = read();

    private static final Map<JsonNode, Schema> SCHEMAS = new ConcurrentHashMap<>();

    private Description() {}

    private static JsonNode read() {
        try (InputStream file = HttpApi.class.getResourceAsStream("openapi.json")) {
            return JSON.readTree(file);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static JsonNode of(Operation operation) {
        return FILE.get("paths").get(operation.path()).get(operation.method().toLowerCase(Locale.ROOT));
    }

    static void checkResponse(Operation operation, int status, String contentType, JsonNode body) {
        JsonNode response = status < 400
                ? of(operation).get("responses").get(Integer.toString(status))
                : FILE.at(of(operation).at("/responses/default/$ref").asText().substring(1));
        assertThat(response).as("status %d of %s", status, operation).isNotNull();
        if (response.has("content")) {
            check(response.get("content").required(contentType).get("schema"), body);
        }
    }

    private static void check(JsonNode schema, JsonNode value) {
        assertThat(SCHEMAS.computeIfAbsent(schema, Description::compile).validate(value.toString(), InputFormat.JSON))
                .as("%s", value)
                .isEmpty();
    }

    private static Schema compile(JsonNode schema) {
        ObjectNode all = JSON.createObjectNode();
        all.putArray("allOf").add(schema);
        JsonNode components = FILE.get("components").deepCopy();
        for (JsonNode type : components.get("schemas")) {
            if (type.has("properties")) {
                ((ObjectNode) type).put("additionalProperties", false);
            }
        }
        return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_4)
                .getSchema(all.set("components", components).toString(), InputFormat.JSON);
    }
}
