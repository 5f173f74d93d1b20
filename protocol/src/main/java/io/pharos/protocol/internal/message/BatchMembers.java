package io.pharos.protocol.internal.message;

import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The messages of an {@link InnerBatch} record. As an ordinary record, a member has the batch's header and the broker's
 * properties. Its index is added to the batch's queue offset and to its log offset, which gives it an id of its own.
 * Immutable.
 */
public final class BatchMembers {
    /** The bytes of a member besides its body and properties. */
    static final int FIXED_BYTES = 22;

    private static final int FLAG_AT = 12;
    private static final int BODY_LENGTH_AT = 16;
    private static final int BODY_AT = 20;
    private static final int OVERHEAD_BYTES = 256;
    private static final List<String> SHARED =
            List.of(MessageProperties.REGION, MessageProperties.TRACE, MessageProperties.CLUSTER);

    private final ByteBuffer batch;

    /** The start of each member, and then the end of the last. */
    private final int[] starts;

    private final int count;

    /** A record without body and properties, with the fields that the members share. */
    private final byte[] template;

    /** The bytes of the template before its body's length. */
    private final int headerBytes;

    private final MessageRecord shared;
    private final byte[] added;

    private BatchMembers(MessageRecord record, String properties, ByteBuffer batch, int[] starts, int count) {
        this.batch = batch;
        this.starts = starts;
        this.count = count;
        added = sharedProperties(properties);
        int bodyBytes = record.body().remaining();
        int hostBytes = record.bornHost().length() + record.storeHost().length();
        headerBytes = RecordFormat.BORN_HOST_AT + hostBytes + Long.BYTES + Integer.BYTES + Long.BYTES;
        template = new byte[record.size() - bodyBytes - record.propertiesBytes()];
        int topicAt = headerBytes + Integer.BYTES;
        record.bytes()
                .get(0, template, 0, headerBytes)
                .get(topicAt + bodyBytes, template, topicAt, template.length - topicAt - Short.BYTES);
        ByteBuffer view = ByteBuffer.wrap(template)
                .putInt(0, template.length)
                .putInt(RecordFormat.SYS_FLAG_AT, record.sysFlag() & ~(InnerBatch.FLAGS | InnerBatch.BODY_FLAGS));
        shared = Objects.requireNonNull(MessageRecord.at(view, 0, template.length));
    }

    /**
     * Decompresses and splits a batch record. An uncompressed body is not copied, and must not change afterwards.
     *
     * @throws IOException if the body cannot be decompressed, or its lengths are inconsistent
     */
    public static BatchMembers of(MessageRecord record) throws IOException {
        String properties = record.properties();
        ByteBuffer batch = (record.sysFlag() & SysFlag.COMPRESSED) == 0
                ? record.body()
                : BodyCodec.inflate(
                        record.sysFlag(), record.body(), InnerBatch.size(properties), BodyCodec.MAX_INFLATED_BYTES);
        int[] starts = new int[Math.max(1, Math.min(InnerBatch.count(properties), InnerBatch.MAX_MESSAGES)) + 1];
        int count = 0;
        do {
            if (count == InnerBatch.MAX_MESSAGES || !isConsistent(batch, starts[count])) {
                throw new IOException("message " + (count + 1) + " of the batch has inconsistent lengths");
            }
            starts = count + 1 < starts.length ? starts : Arrays.copyOf(starts, starts.length * 2);
            starts[count + 1] = starts[count] + batch.getInt(starts[count]);
            count++;
        } while (starts[count] < batch.limit());
        return new BatchMembers(record, properties, batch, starts, count);
    }

    private BatchMembers(BatchMembers whole, int from, int to) {
        count = to - from;
        int start = whole.starts[from];
        batch = ByteBuffer.allocate(whole.starts[to] - start).put(0, whole.batch, start, whole.starts[to] - start);
        starts = Arrays.copyOfRange(whole.starts, from, to + 1);
        Arrays.setAll(starts, index -> starts[index] - start);
        added = whole.added;
        headerBytes = whole.headerBytes;
        template = whole.template.clone();
        ByteBuffer view = ByteBuffer.wrap(template)
                .putLong(RecordFormat.QUEUE_OFFSET_AT, whole.shared.queueOffset() + from)
                .putLong(RecordFormat.PHYSICAL_OFFSET_AT, whole.shared.physicalOffset() + from);
        shared = Objects.requireNonNull(MessageRecord.at(view, 0, template.length));
    }

    /** A copy of the members from an index on, as many as fit a size and at least one. They keep their offsets. */
    public BatchMembers part(int from, int maxBytes) {
        int to = from + 1;
        while (to < count && starts[to + 1] - starts[from] <= maxBytes) {
            to++;
        }
        return new BatchMembers(this, from, to);
    }

    /** Whether a member has this queue offset. */
    public boolean contains(long queueOffset) {
        return queueOffset >= shared.queueOffset() && queueOffset < shared.queueOffset() + count;
    }

    private static boolean isConsistent(ByteBuffer batch, int at) {
        int left = batch.limit() - at;
        int size = left < FIXED_BYTES ? 0 : batch.getInt(at);
        if (size < FIXED_BYTES || size > left) {
            return false;
        }
        int bodyBytes = batch.getInt(at + BODY_LENGTH_AT);
        return bodyBytes >= 0
                && bodyBytes <= size - FIXED_BYTES
                && batch.getShort(at + BODY_AT + bodyBytes) == size - FIXED_BYTES - bodyBytes;
    }

    /** Those properties of a batch record that belong to each member. */
    static byte[] sharedProperties(String properties) {
        StringBuilder text = new StringBuilder(64);
        for (String name : SHARED) {
            String value = MessageProperties.get(properties, name);
            if (value != null) {
                MessageProperties.append(text, name, value);
            }
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    public int count() {
        return count;
    }

    /** A record without body and properties. It has the fields that the members share, and the first one's offsets. */
    public MessageRecord shared() {
        return shared;
    }

    /** The estimated heap of this object. */
    public int heapBytes() {
        return batch.capacity() + starts.length * Integer.BYTES + template.length + added.length + OVERHEAD_BYTES;
    }

    /** A view of a member's body. */
    public ByteBuffer body(int index) {
        return batch.slice(starts[index] + BODY_AT, bodyBytes(index));
    }

    /** A copy of a member's body, which is never compressed by itself. */
    public byte[] copyOfBody(int index) {
        int from = starts[index] + BODY_AT;
        int length = bodyBytes(index);
        if (batch.hasArray()) {
            return Arrays.copyOfRange(batch.array(), batch.arrayOffset() + from, batch.arrayOffset() + from + length);
        }
        byte[] body = new byte[length];
        batch.get(from, body);
        return body;
    }

    /** A member's properties, with those that the broker has added. */
    public String properties(int index) {
        ByteBuffer text = ByteBuffer.allocate(propertiesBytes(index));
        putProperties(index, text, 0);
        return new String(text.array(), StandardCharsets.UTF_8);
    }

    /** Copies a member's own properties into an array of {@link Short#MAX_VALUE} bytes, and returns their length. */
    public int copySentProperties(int index, byte[] target) {
        int sent = sentBytes(index);
        batch.get(starts[index + 1] - sent, target, 0, sent);
        return sent;
    }

    /** The size of a member as an ordinary record. */
    public int recordBytes(int index) {
        return template.length + bodyBytes(index) + propertiesBytes(index);
    }

    /** An upper bound of {@link #recordBytes} that does not read the member. */
    public int maxRecordBytes(int index) {
        return template.length + starts[index + 1] - starts[index] - FIXED_BYTES + 1 + added.length;
    }

    /** A member as an ordinary record that owns its memory. */
    public MessageRecord record(int index) {
        ByteBuffer bytes = ByteBuffer.allocate(recordBytes(index));
        putRecord(index, bytes);
        return Objects.requireNonNull(MessageRecord.at(bytes, 0, bytes.capacity()));
    }

    /** Writes a member as an ordinary record at the target's position, which advances. */
    public void putRecord(int index, ByteBuffer target) {
        int at = target.position();
        int size = recordBytes(index);
        int bodyBytes = bodyBytes(index);
        int topicAt = headerBytes + Integer.BYTES;
        int propertiesAt = at + template.length + bodyBytes;
        target.put(at, template, 0, headerBytes)
                .putInt(at, size)
                .putInt(at + RecordFormat.CRC_AT, BodyCrc.of(body(index)))
                .putInt(at + RecordFormat.FLAG_AT, batch.getInt(starts[index] + FLAG_AT))
                .putLong(at + RecordFormat.QUEUE_OFFSET_AT, shared.queueOffset() + index)
                .putLong(at + RecordFormat.PHYSICAL_OFFSET_AT, shared.physicalOffset() + index)
                .put(at + headerBytes, batch, starts[index] + BODY_LENGTH_AT, Integer.BYTES + bodyBytes)
                .put(at + topicAt + bodyBytes, template, topicAt, template.length - topicAt)
                .putShort(propertiesAt - Short.BYTES, (short) (at + size - propertiesAt));
        putProperties(index, target, propertiesAt);
        target.position(at + size);
    }

    private int bodyBytes(int index) {
        return batch.getInt(starts[index] + BODY_LENGTH_AT);
    }

    private int sentBytes(int index) {
        return starts[index + 1] - starts[index] - FIXED_BYTES - bodyBytes(index);
    }

    /** Some clients leave out the last separator. The broker's properties are left out if they do not fit. */
    private int propertiesBytes(int index) {
        int sent = sentBytes(index);
        boolean isOpen = sent > 0 && batch.get(starts[index + 1] - 1) != MessageProperties.END;
        int all = sent + (isOpen ? 1 : 0) + added.length;
        return added.length == 0 || all > MessageProperties.MAX_BYTES ? sent : all;
    }

    private void putProperties(int index, ByteBuffer target, int at) {
        int sent = sentBytes(index);
        int all = propertiesBytes(index);
        target.put(at, batch, starts[index + 1] - sent, sent);
        if (all > sent) {
            target.put(at + sent, (byte) MessageProperties.END).put(at + all - added.length, added);
        }
    }
}
