package io.pharos.client.consumer;

import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.Quoted;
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

/** A {@link ReceivedMessage} that decodes its stored record on demand. */
final class PulledMessage implements ReceivedMessage {
    /** Heap taken by the objects around the record's bytes. */
    private static final int OVERHEAD_BYTES = 160;

    private final MessageRecord record;
    private final String topic;
    private final MessageQueue queue;
    private final int localRetries;

    PulledMessage(MessageRecord record, String topic, MessageQueue queue, int localRetries) {
        this.record = record;
        this.topic = topic;
        this.queue = queue;
        this.localRetries = localRetries;
    }

    /** The copy keeps a message that is retried for long from retaining its whole pull response. */
    PulledMessage retried() {
        return new PulledMessage(record.copy(), topic, queue, localRetries + 1);
    }

    long physicalOffset() {
        return record.physicalOffset();
    }

    int heapBytes() {
        return record.size() + OVERHEAD_BYTES;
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
        return record.queueOffset();
    }

    @Override
    public String messageId() {
        return property(MessageProperties.UNIQUE_KEY)
                .or(() -> property(MessageProperties.ORIGIN_ID))
                .orElseGet(() -> MessageId.text(record.storeHost(), record.physicalOffset()));
    }

    @Override
    public byte[] body() {
        if ((record.sysFlag() & SysFlag.NEED_UNWRAP) != 0) {
            throw new CorruptMessageException(
                    this + " is a packed batch of a BatchCQ topic; consume this topic with Apache's client", null);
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
        return record.body().asReadOnlyBuffer();
    }

    @Override
    public Optional<String> property(String name) {
        return Optional.ofNullable(MessageProperties.get(record.properties(), name));
    }

    @Override
    public Map<String, String> allProperties() {
        return Collections.unmodifiableMap(MessageProperties.parse(record.properties()));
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
