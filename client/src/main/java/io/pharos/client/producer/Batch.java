package io.pharos.client.producer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.quota.UrgentSend;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The messages of one send request. */
final class Batch {
    /** The topic whose settings brokers copy when a send creates a topic. */
    static final String TEMPLATE_TOPIC = "TBW102";

    static final int NEW_TOPIC_QUEUES = 4;

    /** A broker's quotas are set for producers that wait at least this long. */
    private static final long ASSUMED_TIMEOUT_MILLIS = 3_000;

    /** The time for storing a send and responding to it. */
    private static final long RESPONSE_MILLIS = 300;

    private static final String BATCH_PROPERTIES = MessageProperties.format(Map.of(MessageProperties.WAIT, "true"));

    /** The buffer of an earlier batch. A new one has to be zeroed, and is not in the CPU's cache. */
    private static final AtomicReference<@Nullable ByteBuffer> SPARE = new AtomicReference<>();

    final List<PendingSend> sends;
    final Lane lane;
    final MessageQueue queue;
    final BrokerWindow broker;
    final long startNanos;
    final boolean hasSynchronous;

    /** The size of its messages, or of the request's body once that is compressed. */
    int bytes;

    /** Set by {@link #toRequest}. */
    boolean isCompressed;

    /** How many of its messages have failed while the request was in flight. */
    int expired;

    private final boolean isForBatchTopic;

    /** The request's body, if a later batch may use it. */
    private @Nullable ByteBuffer ownBody;

    Batch(List<PendingSend> sends, Lane lane, MessageQueue queue, BrokerWindow broker, long startNanos) {
        this.sends = sends;
        this.lane = lane;
        this.queue = queue;
        this.broker = broker;
        this.startNanos = startNanos;
        isForBatchTopic = broker.hasBatchTopic;
        int total = 0;
        boolean synchronous = false;
        for (PendingSend send : sends) {
            total += send.wireBytes;
            synchronous |= send.synchronous;
        }
        bytes = total;
        hasSynchronous = synchronous;
    }

    /** Needs no lock. */
    SendMessage toRequest(ProducerSettings settings) {
        EncodedMessage first = sends.get(0).message;
        boolean single = sends.size() == 1;
        // A topic that is its own template cannot be created.
        String template = settings.autoCreateTopics() ? TEMPLATE_TOPIC : queue.topic();
        String properties = single ? first.properties() : BATCH_PROPERTIES;
        int sysFlag = first.sysFlag();
        // The members of a packed batch have no compression flags of their own.
        boolean isPacked = !single && isForBatchTopic && sysFlag == 0;
        int compression = isPacked ? settings.batchCompression() : 0;
        ByteBuffer body = single ? first.body() : body(SPARE.getAndSet(null));
        if (isPacked) {
            properties += InnerBatch.describe(sends.size(), body.remaining());
            sysFlag = InnerBatch.FLAGS;
        }
        ByteBuffer compressed = compression == 0 ? body : broker.compressor.compress(compression, body);
        if (compressed.remaining() < body.remaining()) {
            SPARE.set(body);
            sysFlag |= compression;
            body = compressed;
            isCompressed = true;
        } else if (!single) {
            ownBody = body;
        }
        return new SendMessage(
                single ? SendMessage.Form.SHORT : SendMessage.Form.BATCH,
                settings.group(),
                queue.topic(),
                template,
                NEW_TOPIC_QUEUES,
                queue.queueId(),
                sysFlag,
                first.bornMillis(),
                single || sends.get(0).observed != null ? 0 : SendMessage.FIRST_ID_ONLY,
                properties,
                0,
                false,
                null,
                !single,
                body);
    }

    /** Fails a send whose timer name the broker has taken for an ordinary property. */
    Command checkTimerName(Command success) {
        String problem = sends.get(0).message.named() ? TimerNames.problemIn(success.ext(), queue.brokerName()) : null;
        if (problem != null) {
            throw new BrokerException(broker.address, ResponseCode.MESSAGE_ILLEGAL, problem);
        }
        return success;
    }

    /** The broker has responded, so the request's body is no longer read. */
    void recycleBody() {
        if (ownBody != null) {
            SPARE.set(ownBody);
        }
    }

    /** Tells the broker if a message has little time left, so that a quota does not delay it beyond its deadline. */
    Request withDeadline(SendMessage request, Duration requestTimeout, Duration sendTimeout) {

        // Retries are put back at the front of their lane, so the first message is the oldest or nearly so.
        long leftNanos =
                Math.min(requestTimeout.toNanos(), sendTimeout.toNanos() - (startNanos - sends.get(0).startNanos));
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(leftNanos);
        return leftMillis >= ASSUMED_TIMEOUT_MILLIS
                ? request
                : new UrgentSend(request, Math.max(0, leftMillis - RESPONSE_MILLIS));
    }

    private ByteBuffer body(@Nullable ByteBuffer spare) {
        // Short loops of their own let the cache misses of many messages overlap.
        byte[][] entries = new byte[sends.size()][];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = sends.get(i).message.entry();
        }
        int length = 0;
        for (byte[] entry : entries) {
            length += entry.length;
        }
        ByteBuffer body = spare != null && spare.capacity() >= length ? spare.clear() : ByteBuffer.allocate(length);
        for (byte[] entry : entries) {
            body.put(entry);
        }
        return body.flip();
    }

    private static SendMessage.Answer withOffsetId(SendMessage.Answer all, String offsetId) {
        return new SendMessage.Answer(
                offsetId,
                all.queueId(),
                all.queueOffset(),
                all.transactionId(),
                all.region(),
                all.traceOn(),
                all.recallHandle());
    }

    /**
     * Gives a receipt to each message of a range that has not expired meanwhile, and returns those messages. It needs no lock once the
     * request has ended, because only this batch still refers to them.
     */
    List<PendingSend> acknowledge(String topic, Acknowledgement acknowledgement, int from, int to) {
        SendMessage.Answer response = acknowledgement.answer();
        int queueId = sends.get(0).message.prioritized() ? response.queueId() : queue.queueId();
        MessageQueue stored = new MessageQueue(topic, queue.brokerName(), queueId);

        List<String> offsetIds = acknowledgement.offsetIds();
        int unfinished = 0;
        for (int i = from; i < to; i++) {
            unfinished += sends.get(i).finished ? 0 : 1;
        }
        boolean delayed = sends.get(0).message.delayed();
        List<PendingSend> acknowledged = new ArrayList<>(unfinished);
        for (int i = from; i < to; i++) {
            PendingSend send = sends.get(i);
            if (!send.finished) {
                String id = MessageIds.text(send.idPrefix, send.idCounter);
                send.receipt = acknowledgement.receipts().isEmpty()
                        ? new SendReceipt(
                                id, stored, delayed ? -1 : response.queueOffset() + i, response.recallHandle())
                        : acknowledgement.firstReceipt(i, id, stored);
                send.response = offsetIds.size() == sends.size() ? withOffsetId(response, offsetIds.get(i)) : response;
                send.storedAt = broker.address;
                send.replacedTimer = acknowledgement.replacedTimer();
                acknowledged.add(send);
            }
        }
        return acknowledged;
    }
}
