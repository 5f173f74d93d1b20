package io.pharos.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.message.ReservedProperties;
import io.pharos.broker.frontend.message.StoredMessages;
import io.pharos.broker.frontend.receive.PoppedBatch;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The response to a receive. One thread at a time uses it. */
final class ReceivedMessages implements PoppedBatch.Response<ReceivedMessages.Inflated> {
    private static final JsonFactory JSON = new JsonFactory();

    /** The end of the year 9999. A producer can store any time, and RFC 3339 has no form for a later one. */
    private static final long MAX_TIME_MILLIS = 253_402_300_799_999L;

    /** A parser with a fixed pattern would otherwise fail on one message in a thousand. */
    private static final DateTimeFormatter WITH_MILLIS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final RequestMemory memory;
    private final ByteBuf output = Unpooled.buffer(4_096);
    private final JsonGenerator json;

    /** A record with its plain body. */
    record Inflated(MessageRecord record, ByteBuffer body) {}

    ReceivedMessages(RequestMemory memory) {
        this.memory = memory;
        try {
            json = JSON.createGenerator((OutputStream) new ByteBufOutputStream(output));
            json.writeStartObject();
            json.writeArrayFieldStart("messages");
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory", impossible);
        }
    }

    @Override
    public long room() {
        return memory.room();
    }

    @Override
    public Inflated convert(MessageRecord record) {
        byte[] stored = Json.bytes(record.body());
        try {
            return new Inflated(
                    record,
                    ByteBuffer.wrap(
                            StoredMessages.isCompressed(record)
                                    ? BodyCodec.decompress(record.sysFlag(), stored)
                                    : stored));
        } catch (IOException corrupt) {
            throw ProblemCode.INTERNAL_ERROR.because(
                    "the body of message " + Quoted.bounded(StoredMessages.idOf(record))
                            + " cannot be decompressed, which uses one of its attempts: " + corrupt.getMessage());
        }
    }

    @Override
    public int bodyBytes(Inflated message) {
        return message.body.remaining();
    }

    @Override
    public long add(Inflated message, Handles.Receipt receipt, boolean counts) {
        int start = output.writerIndex();
        MessageRecord record = message.record;
        String id = StoredMessages.idOf(record);
        ByteBuffer body = message.body;
        try {
            json.writeStartObject();
            json.writeStringField("id", id);
            if (isText(body.array(), body.arrayOffset(), body.remaining())) {
                json.writeFieldName("text");
                json.writeUTF8String(body.array(), body.arrayOffset(), body.remaining());
            } else {
                json.writeFieldName("base64");
                json.writeBinary(body.array(), body.arrayOffset(), body.remaining());
            }
            if (record.topic().startsWith(Names.DEAD_LETTERS)) {
                writeIfPresent(
                        "originalTopic", MessageProperties.get(record.properties(), MessageProperties.RETRY_TOPIC));
            }
            writeProperties(MessageProperties.parse(record.properties()));
            json.writeStringField("sentAt", WITH_MILLIS.format(time(record.bornMillis())));
            json.writeNumberField("attempt", StoredMessages.attemptOf(record));
            json.writeStringField("receipt", ReceiptText.of(id, receipt));
            json.writeEndObject();
            json.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory", impossible);
        }
        return (long) output.writerIndex() - start;
    }

    /** Control characters are rare in text, and JSON needs six bytes for each. */
    private static boolean isText(byte[] bytes, int offset, int length) {
        boolean isAscii = true;
        for (int i = offset; i < offset + length; i++) {
            byte unit = bytes[i];
            if (unit < 0) {
                isAscii = false;
            } else if (unit < ' ' && unit != '\t' && unit != '\n' && unit != '\r') {
                return false;
            }
        }
        return isAscii || ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes, offset, length), UTF_8);
    }

    private void writeProperties(Map<String, String> stored) throws IOException {
        writeIfPresent("key", stored.get(ReservedProperties.MESSAGE_GROUP));
        writeIfPresent("tag", stored.get(MessageProperties.TAGS));
        writeIfPresent("idempotencyKey", stored.remove(Deduplication.IDEMPOTENCY_KEY));
        writeIfPresent("timerName", stored.remove(TimerNames.FORMER_NAME));
        String lookupKeys = stored.get(MessageProperties.KEYS);
        if (lookupKeys != null && !lookupKeys.equals(stored.get(ReservedProperties.MESSAGE_GROUP))) {
            String[] keys = lookupKeys.strip().split(" +", -1);
            json.writeFieldName("lookupKeys");
            json.writeArray(keys, 0, keys.length);
        }
        int priority = Priorities.parse(stored.get(Priorities.PROPERTY));
        if (priority != Priorities.NONE) {
            json.writeNumberField("priority", priority);
        }
        String chosen = stored.get(MessageProperties.TIMER_DELIVER_MILLIS);
        String due = chosen != null ? chosen : stored.get(MessageProperties.TIMER_DUE);
        if (due != null && due.matches("\\d{1,18}")) {
            // A time that the producer has chosen at a whole second keeps that form.
            Instant time = time(Long.parseLong(due));
            json.writeStringField("deliverAt", chosen != null ? time.toString() : WITH_MILLIS.format(time));
        }
        // gRPC producers have a field of their own for it.
        String traceParent = stored.get(ReservedProperties.TRACE_CONTEXT);
        if (traceParent != null) {
            stored.putIfAbsent("traceparent", traceParent);
        }
        json.writeObjectFieldStart("properties");
        for (Map.Entry<String, String> property : stored.entrySet()) {
            if (!ReservedProperties.isHidden(property.getKey())) {
                json.writeStringField(property.getKey(), property.getValue());
            }
        }
        json.writeEndObject();
    }

    private void writeIfPresent(String field, @Nullable String value) throws IOException {
        if (value != null) {
            json.writeStringField(field, value);
        }
    }

    private static Instant time(long anyMillis) {
        return Instant.ofEpochMilli(Math.max(0, Math.min(anyMillis, MAX_TIME_MILLIS)));
    }

    /** The response to a receive that has found nothing. {@code quota} describes one that has held messages back. */
    static Response none(@Nullable String quota) {
        return Response.ok(json -> {
            json.writeArrayFieldStart("messages");
            json.writeEndArray();
            if (quota != null) {
                json.writeStringField("throttled", quota);
            }
        });
    }

    /** Nothing can be added afterwards. */
    Response finish() {
        try {
            json.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory", impossible);
        }
        return new Response(null, output.writeByte('\n'));
    }
}
