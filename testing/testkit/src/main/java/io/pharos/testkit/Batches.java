package io.pharos.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.MessageProperties;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** Creates batch requests, so that a test decides which messages share a record of a batch topic. */
public final class Batches {
    private static final int FIXED_BYTES = 22;

    private Batches() {}

    /** A batch for queue 0. A message with the body "a" has the id "id-a" and the key "key-a". */
    public static SendMessage of(String topic, List<String> bodies) {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        bodies.forEach(body -> batch.writeBytes(member(body)));
        return new SendMessage(
                SendMessage.Form.BATCH,
                "producers",
                topic,
                "TBW102",
                1,
                0,
                0,
                1,
                0,
                "",
                0,
                false,
                null,
                true,
                ByteBuffer.wrap(batch.toByteArray()));
    }

    private static byte[] member(String text) {
        byte[] body = text.getBytes(UTF_8);
        byte[] properties = MessageProperties.format(Map.of("UNIQ_KEY", "id-" + text, "KEYS", "key-" + text))
                .getBytes(UTF_8);
        int size = FIXED_BYTES + body.length + properties.length;
        return ByteBuffer.allocate(size)
                .putInt(size)
                .putLong(0)
                .putInt(0)
                .putInt(body.length)
                .put(body)
                .putShort((short) properties.length)
                .put(properties)
                .array();
    }
}
