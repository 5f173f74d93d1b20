package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to a broker, as administrators see it. Source: Apache RocketMQ's {@code Connection}.
 *
 * @param clientId the id that the client reported
 * @param address {@code ip:port}
 * @param language name of one of {@link io.pharos.protocol.frame.Language}
 * @param version the ordinal of the client's release in Apache RocketMQ's version list
 */
public record ClientConnection(
        @Nullable String clientId,
        @Nullable String address,
        @Nullable String language,
        int version) {
    private static final String WHAT = "client connection";

    static void writeAll(JsonGenerator json, Collection<ClientConnection> connections) throws IOException {
        json.writeArrayFieldStart("connectionSet");
        for (ClientConnection connection : connections) {
            json.writeStartObject();
            Membership.optional(json, "clientAddr", connection.address);
            Membership.optional(json, "clientId", connection.clientId);
            Membership.optional(json, "language", connection.language);
            json.writeNumberField("version", connection.version);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    static List<ClientConnection> readAll(JsonParser json) throws IOException {
        List<ClientConnection> connections = new ArrayList<>();
        Json.list(WHAT, json, element -> connections.add(read(element)));
        return connections;
    }

    private static ClientConnection read(JsonParser json) throws IOException {
        String[] texts = new String[3];
        int[] version = new int[1];
        Json.object(WHAT, json, (name, value) -> {
            switch (name) {
                case "clientId" -> texts[0] = Json.text(value);
                case "clientAddr" -> texts[1] = Json.text(value);
                case "language" -> texts[2] = Json.text(value);
                case "version" -> version[0] = Json.integer(WHAT, value);
                default -> value.skipChildren();
            }
        });
        return new ClientConnection(texts[0], texts[1], texts[2], version[0]);
    }
}
