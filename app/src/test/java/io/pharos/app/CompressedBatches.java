package io.pharos.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.message.InnerBatch;
import java.nio.ByteBuffer;

/** Creates packed batches that compress more than 100 to 1. Each message has a new id. */
final class CompressedBatches {
    private int ids;

    SendMessage next(String topic, int queueId, int messages, int bodyBytes) {
        ByteBuffer batch = ByteBuffer.allocate(messages * (bodyBytes + 50));
        for (int i = 0; i < messages; i++) {
            byte[] properties = ("UNIQ_KEY\u0001" + ids++ + "\u0002").getBytes(UTF_8);
            batch.putInt(22 + bodyBytes + properties.length)
                    .putLong(0)
                    .putInt(0)
                    .putInt(bodyBytes);
            batch.position(batch.position() + bodyBytes)
                    .putShort((short) properties.length)
                    .put(properties);
        }
        batch.flip();
        return new SendMessage(
                SendMessage.Form.BATCH,
                "p",
                topic,
                "TBW102",
                1,
                queueId,
                InnerBatch.FLAGS | BodyCodec.ZSTD,
                1,
                0,
                InnerBatch.describe(messages, batch.remaining()),
                0,
                false,
                null,
                true,
                BodyCodec.compress(BodyCodec.ZSTD, batch));
    }
}
