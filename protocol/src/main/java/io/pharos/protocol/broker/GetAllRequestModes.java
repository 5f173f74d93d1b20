package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * GET_ALL_MESSAGE_REQUEST_MODE (402): lists the request modes.
 *
 * <p>Responses: 0 with the table, which is also the content of {@code messageRequestMode.json}. Source: Apache
 * RocketMQ's {@code MessageRequestModeManager}.
 */
public record GetAllRequestModes() implements Request {
    public static final RequestSpec<GetAllRequestModes> SPEC =
            new RequestSpec<>(402, "GET_ALL_MESSAGE_REQUEST_MODE", command -> new GetAllRequestModes());

    private static final String WHAT = "request modes";
    private static final String TABLE = "messageRequestModeMap";

    public static byte[] encodeTable(Collection<SetRequestMode> modes) {
        SortedMap<String, SortedMap<String, SetRequestMode>> byTopic = new TreeMap<>();
        modes.forEach(mode ->
                byTopic.computeIfAbsent(mode.topic(), topic -> new TreeMap<>()).put(mode.group(), mode));
        return ApacheJson.MAPPER
                .with(SetRequestMode.class, SetRequestMode::read, SetRequestMode::write)
                .encode(Map.of(TABLE, byTopic));
    }

    public static List<SetRequestMode> decodeTable(ByteBuffer body) {
        List<SetRequestMode> modes = new ArrayList<>();
        Json.Member groups =
                (topic, value) -> Json.object(WHAT, value, (group, mode) -> modes.add(SetRequestMode.read(mode)));
        return Json.read(WHAT, body, json -> {
            Json.object(WHAT, json, (name, value) -> {
                if (name.equals(TABLE)) {
                    Json.object(WHAT, value, groups);
                } else {
                    value.skipChildren();
                }
            });
            return modes;
        });
    }

    @Override
    public RequestSpec<GetAllRequestModes> spec() {
        return SPEC;
    }
}
