package io.pharos.broker.admin.quota;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ToIntFunction;

/** Counts the messages of a send or of a response. A batch record counts as its members would on an ordinary topic. */
final class MessageCount {
    private MessageCount() {}

    static int of(SendMessage send) {
        if (InnerBatch.isPacked(send)) {
            return Math.max(1, Math.min(InnerBatch.count(send.properties()), InnerBatch.MAX_MESSAGES));
        }
        return send.batch() ? Math.max(1, sum(List.of(send.body()), 1, record -> 1)) : 1;
    }

    /** The messages in the parts of a response. */
    static int of(List<ByteBuffer> parts) {
        return sum(parts, 1, InnerBatch::messages);
    }

    /** How many more bytes a response would have with its batch records unpacked. */
    static int savedBytes(List<ByteBuffer> parts) {
        return sum(parts, 0, record -> InnerBatch.unpackedBytes(record) - record.size());
    }

    /**
     * Each message starts with its size. It may span several parts, but its size and a batch record do not. Counting
     * stops at an invalid size.
     */
    private static int sum(List<ByteBuffer> parts, int perMessage, ToIntFunction<MessageRecord> perBatch) {
        int sum = 0;
        long skip = 0;
        for (ByteBuffer part : parts) {
            long at = part.position() + skip;
            while (at + Integer.BYTES <= part.limit()) {
                int size = part.getInt((int) at);
                if (size < Integer.BYTES) {
                    return sum;
                }
                boolean isBatch = at + RecordFormat.SMALLEST <= part.limit()
                        && InnerBatch.isBatch(part.getInt((int) at + RecordFormat.SYS_FLAG_AT));
                MessageRecord batch = isBatch ? MessageRecord.at(part, (int) at, part.limit()) : null;
                sum += batch == null ? perMessage : perBatch.applyAsInt(batch);
                at += size;
            }
            skip = Math.max(0, at - part.limit());
        }
        return sum;
    }
}
