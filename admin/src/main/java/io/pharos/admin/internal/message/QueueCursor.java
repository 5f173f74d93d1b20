package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.UnreadResponses;
import io.pharos.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads part of a queue in batches, without committing offsets. Not thread-safe. */
public final class QueueCursor {
    private static final int BATCH = 32;

    private final BrokerClient broker;
    private final String topic;
    private final int queueId;
    private final long end;
    private long offset;

    /** Reads from {@code start} up to, but not including, {@code end}. */
    public QueueCursor(BrokerClient broker, String topic, int queueId, long start, long end) {
        this.broker = broker;
        this.topic = topic;
        this.queueId = queueId;
        this.offset = start;
        this.end = end;
    }

    public boolean hasNext() {
        return offset < end;
    }

    /** The offset after the batches read so far. */
    public long offset() {
        return offset;
    }

    /** The next batch; empty if its messages have expired. Throws if the broker makes no progress. */
    public List<MessageRecord> next() {
        PullMessage pull = new PullMessage(
                false,
                ResourceNames.TOOLS_GROUP,
                topic,
                queueId,
                offset,
                (int) Math.min(BATCH, end - offset),
                PullMessage.SUBSCRIPTION,
                0,
                0,
                "*",
                0,
                Subscription.TAG,
                Integer.MAX_VALUE);
        Command response;
        do {
            // Other requests may share the connection.
            response = broker.call(pull, ResponseCode.PULL_OFFSET_MOVED, ResponseCode.PULL_RETRY_IMMEDIATELY);
        } while (UnreadResponses.REMARK.equals(response.remark()));
        long next = AdminClient.decode(broker.name(), response.ext(), PullMessage.Answer::from)
                .nextOffset();
        if (next <= offset) {
            throw AdminException.rejected(
                    broker + " cannot read queue " + queueId + " of " + topic + " at offset " + offset);
        }
        List<MessageRecord> batch = AdminClient.decode(broker.name(), response.body(), QueueCursor::records);
        offset = Math.min(next, end);
        return batch.stream().filter(record -> record.queueOffset() < end).toList();
    }

    static List<MessageRecord> records(ByteBuffer body) {
        ByteBuffer bytes = body.slice();
        List<MessageRecord> records = new ArrayList<>();
        int position = 0;
        while (position < bytes.limit()) {
            MessageRecord record = MessageRecord.at(bytes, position, bytes.limit());
            if (record == null) {
                throw new IllegalArgumentException("corrupt message at byte " + position);
            }
            records.add(record);
            position += record.size();
        }
        return records;
    }
}
