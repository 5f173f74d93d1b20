package io.pharos.client.producer;

import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/** A message without a position in a queue: a reply that a broker has pushed, or a half message in its own producer. */
final class UnqueuedMessage implements ReceivedMessage {
    private final MessageQueue queue;
    private final Map<String, String> properties;
    private final byte[] stored;
    private final int sysFlag;
    private final long bornMillis;
    private final long storeMillis;

    /** Copies the body, which may be a view of a network buffer. */
    private UnqueuedMessage(
            MessageQueue queue, String properties, ByteBuffer body, int sysFlag, long bornMillis, long storeMillis) {
        this.queue = queue;
        this.properties = Collections.unmodifiableMap(MessageProperties.parse(properties));
        stored = new byte[body.remaining()];
        body.duplicate().get(stored);
        this.sysFlag = sysFlag;
        this.bornMillis = bornMillis;
        this.storeMillis = storeMillis;
    }

    static UnqueuedMessage reply(PushReply push) {
        SendMessage reply = push.reply();
        return new UnqueuedMessage(
                new MessageQueue(reply.topic(), push.storeHost(), reply.queueId()),
                reply.properties(),
                reply.body(),
                reply.sysFlag(),
                reply.bornMillis(),
                push.storeMillis());
    }

    /** A producer does not know the store time, so it is the time of the send. */
    static UnqueuedMessage half(EncodedMessage sent, MessageQueue queue) {
        return new UnqueuedMessage(
                queue, sent.properties(), sent.body(), sent.sysFlag(), sent.bornMillis(), sent.bornMillis());
    }

    @Override
    public String topic() {
        return queue.topic();
    }

    @Override
    public MessageQueue queue() {
        return queue;
    }

    @Override
    public long queueOffset() {
        return -1;
    }

    @Override
    public String messageId() {
        return properties.getOrDefault(MessageProperties.UNIQUE_KEY, "");
    }

    @Override
    public byte[] body() {
        try {
            return (sysFlag & SysFlag.COMPRESSED) == 0 ? stored.clone() : BodyCodec.decompress(sysFlag, stored);
        } catch (IOException corrupt) {
            throw new CorruptMessageException(
                    "the body cannot be decompressed: " + corrupt.getMessage()
                            + "; check its sender. storedBody() has the raw bytes",
                    corrupt);
        }
    }

    @Override
    public ByteBuffer storedBody() {
        return ByteBuffer.wrap(stored).asReadOnlyBuffer();
    }

    @Override
    public Optional<String> property(String name) {
        return Optional.ofNullable(properties.get(name));
    }

    @Override
    public Map<String, String> allProperties() {
        return properties;
    }

    @Override
    public int retries() {
        return 0;
    }

    @Override
    public Instant bornTime() {
        return Instant.ofEpochMilli(bornMillis);
    }

    @Override
    public Instant storeTime() {
        return Instant.ofEpochMilli(storeMillis);
    }
}
