package io.pharos.broker.send.producer;

import static io.pharos.broker.core.message.SendChecks.illegal;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.batch.StoredBody;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A batch that its producer has packed as a batch topic stores it.
 *
 * @param plain the same batch as an ordinary request, to which all checks apply
 */
record PackedSend(SendMessage received, SendMessage plain, StoredBody asSent) {
    /** The size that a request's header states. Refuses it if there is none, or if it exceeds the limit. */
    static int statedSize(SendMessage request, int maxBytes) {
        int size = InnerBatch.size(request.properties());
        if (size < 0 || InnerBatch.count(request.properties()) < 1) {
            throw illegal("a packed batch needs the properties " + InnerBatch.COUNT + " and " + InnerBatch.SIZE);
        } else if (size > maxBytes) {
            throw illegal("the batch has " + size + " bytes uncompressed, maxMessageSize is " + maxBytes);
        }
        return size;
    }

    /** Decompresses a request, and refuses it unless its header states its count and size correctly. */
    static PackedSend of(SendMessage request, int size, InflatedSends limits) {
        int count = InnerBatch.count(request.properties());
        int compression = (request.sysFlag() & SysFlag.COMPRESSED) == 0 ? 0 : request.sysFlag() & InnerBatch.BODY_FLAGS;
        ByteBuffer body = request.body();
        try {
            body = compression == 0 ? body : BodyCodec.inflate(compression, body, size, size);
        } catch (IOException corrupt) {
            throw illegal("the batch cannot be decompressed: " + corrupt.getMessage());
        }
        if (body.remaining() != size) {
            throw illegal("the batch has " + body.remaining() + " bytes, and its header says " + size);
        }
        int members = countOf(body, limits);
        if (members >= 0 && members != count) {
            throw illegal("the batch has " + members + " messages, and its header says " + count);
        }
        return new PackedSend(request, plain(request, body), new StoredBody(compression, request.body()));
    }

    /** Negative if the sizes do not add up, which the check of the ordinary request explains. */
    private static int countOf(ByteBuffer batch, InflatedSends limits) {
        int count = 0;
        for (int at = batch.position(); at < batch.limit(); count++) {
            int size = batch.limit() - at < Integer.BYTES ? 0 : batch.getInt(at);
            if (size <= 0 || size > batch.limit() - at) {
                return -1;
            }
            limits.checkMember(size);
            at += size;
        }
        return count;
    }

    private static SendMessage plain(SendMessage packed, ByteBuffer body) {
        return new SendMessage(
                packed.form(),
                packed.producerGroup(),
                packed.topic(),
                packed.defaultTopic(),
                packed.defaultTopicQueues(),
                packed.queueId(),
                packed.sysFlag() & ~(InnerBatch.FLAGS | InnerBatch.BODY_FLAGS),
                packed.bornMillis(),
                packed.flag(),
                packed.properties(),
                packed.reconsumeTimes(),
                packed.unitMode(),
                packed.maxReconsumeTimes(),
                true,
                body);
    }
}
