package io.pharos.client.consumer;

import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A {@link ReceivedMessage} that decodes its stored record on demand. */
final class PulledMessage implements ReceivedMessage {
    /** Heap taken by the objects around the record's bytes. */
    private static final int OVERHEAD_BYTES = 160;

    /** Its own record, or the fields that the members of its batch share. */
    private final MessageRecord record;

    private final @Nullable BatchMembers batch;
    private final int index;
    private final String topic;
    private final MessageQueue queue;
    private final int localRetries;
    private final boolean hasOwnPhysicalOffset;

    /** Kept here, because reading it from the record is a cache miss for the thread that polls. */
    private final int heapBytes;

    /** The local retries that do not count toward the limit. Guarded by the consumer's guard. */
    int outageRetries;

    PulledMessage(MessageRecord record, String topic, MessageQueue queue, int localRetries) {
        this(record, topic, queue, localRetries, true);
    }

    private PulledMessage(
            MessageRecord record, String topic, MessageQueue queue, int localRetries, boolean hasOwnPhysicalOffset) {
        this.record = record;
        this.hasOwnPhysicalOffset = hasOwnPhysicalOffset;
        batch = null;
        index = 0;
        this.topic = topic;
        this.queue = queue;
        this.localRetries = localRetries;
        heapBytes = record.size() + OVERHEAD_BYTES;
    }

    /** A member of a batch record. */
    PulledMessage(BatchMembers batch, int index, MessageQueue queue, boolean hasOwnPhysicalOffset) {
        record = batch.shared();
        this.hasOwnPhysicalOffset = hasOwnPhysicalOffset;
        this.batch = batch;
        this.index = index;
        topic = queue.topic();
        this.queue = queue;
        localRetries = 0;
        heapBytes = batch.maxRecordBytes(index) + OVERHEAD_BYTES;
    }

    /** The copy keeps a message that is retried for long from retaining its whole pull response. */
    PulledMessage retried() {
        MessageRecord own = batch == null ? record.copy() : batch.record(index);
        PulledMessage next = new PulledMessage(own, topic, queue, localRetries + 1, hasOwnPhysicalOffset);
        next.outageRetries = outageRetries;
        return next;
    }

    /** The message as a record of its own, also if it is stored in a batch. */
    MessageRecord ownRecord() {
        return batch == null ? record : batch.record(index);
    }

    /** Whether its broker finds it by {@link #physicalOffset}. Apache RocketMQ finds only a whole batch. */
    boolean hasOwnPhysicalOffset() {
        return hasOwnPhysicalOffset;
    }

    long physicalOffset() {
        return record.physicalOffset() + index;
    }

    int heapBytes() {
        return heapBytes;
    }

    private String propertiesText() {
        return batch == null ? record.properties() : batch.properties(index);
    }

    @Override
    public String topic() {
        return topic;
    }

    @Override
    public MessageQueue queue() {
        return queue;
    }

    @Override
    public long queueOffset() {
        return record.queueOffset() + index;
    }

    @Override
    public String messageId() {
        return property(MessageProperties.UNIQUE_KEY)
                .or(() -> property(MessageProperties.ORIGIN_ID))
                .orElseGet(() -> MessageId.text(record.storeHost(), physicalOffset()));
    }

    @Override
    public byte[] body() {
        if (batch != null) {
            return batch.copyOfBody(index);
        }
        ByteBuffer view = record.body();
        byte[] stored = new byte[view.remaining()];
        view.get(stored);
        try {
            return (record.sysFlag() & SysFlag.COMPRESSED) == 0
                    ? stored
                    : BodyCodec.decompress(record.sysFlag(), stored);
        } catch (IOException corrupt) {
            throw new CorruptMessageException(
                    "the body of " + this + " cannot be decompressed: " + corrupt.getMessage()
                            + "; check its producer. storedBody() has the raw bytes",
                    corrupt);
        }
    }

    @Override
    public ByteBuffer storedBody() {
        return (batch == null ? record.body() : batch.body(index)).asReadOnlyBuffer();
    }

    @Override
    public Optional<String> property(String name) {
        return Optional.ofNullable(MessageProperties.get(propertiesText(), name));
    }

    @Override
    public Map<String, String> allProperties() {
        return Collections.unmodifiableMap(MessageProperties.parse(propertiesText()));
    }

    @Override
    public int retries() {
        return record.reconsumeTimes() + localRetries;
    }

    @Override
    public Instant bornTime() {
        return Instant.ofEpochMilli(record.bornMillis());
    }

    @Override
    public Instant storeTime() {
        return Instant.ofEpochMilli(record.storeMillis());
    }

    @Override
    public String toString() {
        return "message " + Quoted.bounded(messageId()) + " at " + queue.topic() + "/"
                + Quoted.bounded(queue.brokerName()) + "/" + queue.queueId() + "/" + queueOffset();
    }
}
