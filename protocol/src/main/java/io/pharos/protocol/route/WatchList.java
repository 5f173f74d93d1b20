package io.pharos.protocol.route;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The body of WATCH_ROUTES and UNWATCH_ROUTES: {@code {"topics":{"Orders":"r1-17","Bills":null}}}. Deeply immutable.
 *
 * @param topics name to the revision that the sender holds, if any, in wire order. If a name is repeated, the last
 *     value wins
 */
public record WatchList(Map<String, Optional<String>> topics) {
    private static final String WHAT = "watch list";

    /** The maximum length of a revision. No name server creates a longer one, so it is not stored. */
    private static final int MAX_REVISION_CHARS = 64;

    public WatchList {
        topics = Collections.unmodifiableMap(new LinkedHashMap<>(topics));
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeObjectFieldStart("topics");
            for (Map.Entry<String, Optional<String>> topic : topics.entrySet()) {
                json.writeStringField(topic.getKey(), topic.getValue().orElse(null));
            }
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    /**
     * Decodes a body. A revision of more than 64 characters counts as none.
     *
     * @param max the maximum number of topics
     * @param tooMany supplies the exception to throw as soon as there are more
     * @throws RequestFailed if the body is invalid
     */
    public static WatchList decode(ByteBuffer body, int max, Supplier<RequestFailed> tooMany) {
        return Json.read(WHAT, body, json -> {
            Map<String, Optional<String>> topics = new LinkedHashMap<>();
            Json.object(WHAT, json, (name, value) -> {
                if (!name.equals("topics")) {
                    value.skipChildren();
                    return;
                }
                Json.object(WHAT, value, (topic, revision) -> {
                    topics.put(
                            topic,
                            Optional.ofNullable(Json.text(revision))
                                    .filter(text -> text.length() <= MAX_REVISION_CHARS));
                    if (topics.size() > max) {
                        throw tooMany.get();
                    }
                });
            });
            return new WatchList(topics);
        });
    }
}
