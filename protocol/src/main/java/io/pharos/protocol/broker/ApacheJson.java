package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/** Maps records to JSON as Apache RocketMQ writes it: members in alphabetical order, and {@link JsonObjectKeys}. */
final class ApacheJson {
    static final JsonMapper MAPPER = JsonMapper.SORTED
            .withObjectKeys(ApacheJson::writeObjectKeys)
            .with(MessageQueue.class, MessageQueue::read, MessageQueue::write)
            .with(Subscription.class, Subscription::read, Subscription::write)
            .with(GroupConfig.class, GroupConfig::read, GroupConfig::write);

    private ApacheJson() {}

    private static void writeObjectKeys(Map<?, ?> map, JsonGenerator json) throws IOException {
        JsonObjectKeys.Part<Object> part = (text, value) -> MAPPER.write(value, text);
        JsonObjectKeys.write(json, map, part, part);
    }

    /** Decodes a body that may have maps with queues for keys. {@code what} names it in an error. */
    static <T> T decodeWithQueueKeys(String what, ByteBuffer body, Class<T> type) {
        return JsonObjectKeys.read(what, body, json -> MAPPER.read(what, json, type));
    }
}
