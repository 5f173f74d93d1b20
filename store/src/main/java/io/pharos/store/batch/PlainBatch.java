package io.pharos.store.batch;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.index.BatchKeys;
import io.pharos.store.index.RecordKeys;
import io.pharos.store.log.RecordEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A {@code BatchBody} whose messages are copied into the log as they were sent. They share one record header and need no
 * decoding, which is most of the cost of a small message. Every other batch, and so every invalid one, is stored message by
 * message; both ways write the same bytes. Not thread-safe.
 */
public final class PlainBatch implements KeyedRecords {
    // The layout of one message of a batch.
    private static final int CRC_AT = 8;
    private static final int FLAG_AT = 12;
    private static final int BODY_LENGTH_AT = 16;
    private static final int BODY_AT = 20;
    private static final int FIXED_BYTES = BODY_AT + Short.BYTES;
    private static final int MAX_MESSAGES = 65_536;

    private final Message shared;
    private final ByteBuffer batch;

    /** Encodes the shared fields, as a record without body and properties. */
    private final RecordEncoder empty;

    /** The properties that follow those of each message. */
    private final byte[] added;

    private final int[] sizes;
    private final int[] checksums;
    private final int[] tagsCodes;

    /** For each message, the number of its own hashes and of those before it. */
    private final int[] hashEnds;

    private final PropertyScanner scanner;

    /** Whether the messages become members of one record. */
    private final boolean isPacked;

    private PlainBatch(Message shared, RecordEncoder empty, int count, List<String> specialNames, boolean isPacked) {
        this.isPacked = isPacked;
        this.shared = shared;
        this.empty = empty;
        batch = shared.body().slice();
        added = shared.properties().getBytes(StandardCharsets.UTF_8);
        sizes = new int[count];
        checksums = new int[count];
        tagsCodes = new int[count];
        hashEnds = new int[count];
        scanner = new PropertyScanner(batch, shared.topic(), specialNames, count, isPacked);
    }

    /**
     * Checks a batch and computes its checksums and hashes.
     *
     * @param shared has the fields that all messages share, and the batch as its body. Its flag is ignored. Its
     *     properties are added to each message's, and must have no key or tag
     * @param specialNames a property whose name starts with one of these needs more than storing
     * @return null unless the batch is valid and plain, and each message has a body and a unique key
     */
    public static @Nullable PlainBatch of(Message shared, Host storeHost, List<String> specialNames) {
        return of(shared, storeHost, specialNames, false);
    }

    /**
     * As {@link #of}, for one record of a batch topic. Returns null for a batch of one message too, and for one that is too large for one record.
     *
     * @param asSent the body as its producer has packed it; null to compress it here
     */
    public static @Nullable KeyedRecords packed(
            Message shared, @Nullable StoredBody asSent, Host storeHost, List<String> specialNames) {
        PlainBatch plain = (shared.sysFlag() & InnerBatch.BODY_FLAGS) == 0
                        && shared.body().remaining() <= BatchPacker.MAX_WHOLE_BYTES
                ? of(shared, storeHost, specialNames, true)
                : null;
        if (plain == null || plain.count() == 1 || plain.count() > InnerBatch.MAX_MESSAGES) {
            return null;
        }
        int recordBytes = 0;
        boolean isUniform = plain.tagsCodes[0] != 0;
        for (int i = 0; i < plain.count(); i++) {
            recordBytes += plain.sizes[i];
            isUniform &= plain.tagsCodes[i] == plain.tagsCodes[0];
        }
        String tag = isUniform ? plain.firstTag() : null;
        return new PackedBatch(
                BatchPacker.record(shared, asSent, plain.count(), tag, recordBytes, storeHost),
                RecordKeys.distinct(plain.scanner.hashes(), plain.scanner.count()));
    }

    private @Nullable String firstTag() {
        BatchBody.Part first = BatchBody.parts(batch.slice(0, batch.getInt(0))).get(0);
        return MessageProperties.get(first.properties(), MessageProperties.TAGS);
    }

    private static @Nullable PlainBatch of(
            Message shared, Host storeHost, List<String> specialNames, boolean isPacked) {
        int count = countOf(shared.body());
        RecordEncoder empty = RecordEncoder.of(
                new Message(
                        shared.topic(),
                        shared.queueId(),
                        0,
                        shared.sysFlag(),
                        shared.bornMillis(),
                        shared.bornHost(),
                        shared.reconsumeTimes(),
                        shared.preparedOffset(),
                        "",
                        ByteBuffer.allocate(0)),
                storeHost,
                DelayLevels.DEFAULT);
        if (count == 0
                || shared.properties().indexOf(0) >= 0
                || empty.problem(Integer.MAX_VALUE) != null
                || (shared.sysFlag() & SysFlag.TRANSACTION) != 0
                || shared.topic().equals(DelayLevels.TOPIC)) {
            return null;
        }
        PlainBatch plain = new PlainBatch(shared, empty, count, specialNames, isPacked);
        return plain.scan() ? plain : null;
    }

    /** Returns 0 if the sizes of the messages do not add up. */
    private static int countOf(ByteBuffer batch) {
        int count = 0;
        int at = batch.position();
        while (at < batch.limit()) {
            int left = batch.limit() - at;
            int size = left < FIXED_BYTES ? 0 : batch.getInt(at);
            if (size < FIXED_BYTES || size > left || count == MAX_MESSAGES) {
                return 0;
            }
            at += size;
            count++;
        }
        return count;
    }

    private boolean scan() {
        CRC32 crc = new CRC32();
        ByteBuffer body = batch.duplicate();
        int at = 0;
        for (int i = 0; i < sizes.length; i++) {
            int contentBytes = batch.getInt(at) - FIXED_BYTES;
            int bodyBytes = batch.getInt(at + BODY_LENGTH_AT);
            int bodyEnd = at + BODY_AT + bodyBytes;
            int end = at + FIXED_BYTES + contentBytes;
            if (bodyBytes <= 0
                    || bodyBytes > contentBytes
                    || batch.getShort(bodyEnd) != contentBytes - bodyBytes
                    || !scanner.scan(bodyEnd + Short.BYTES, end)) {
                return false;
            }
            // Some clients leave out the last separator.
            int addedBytes = added.length + (batch.get(end - 1) == MessageProperties.END ? 0 : 1);
            if (contentBytes - bodyBytes + addedBytes > MessageProperties.MAX_BYTES) {
                return false;
            }
            int sent = batch.getInt(at + CRC_AT);
            if (sent != 0 || !isPacked) {
                crc.reset();
                crc.update(body.limit(bodyEnd).position(at + BODY_AT));
                checksums[i] = (int) crc.getValue() & Integer.MAX_VALUE;
            }
            if (sent != 0 && (sent & Integer.MAX_VALUE) != checksums[i]) {
                return false;
            }
            sizes[i] = empty.size() + contentBytes + addedBytes;
            tagsCodes[i] = scanner.tagsCode();
            hashEnds[i] = scanner.count();
            at = end;
        }
        return true;
    }

    @Override
    public BatchKeys keysAt(long physicalOffset, long storeMillis) {
        return new BatchKeys(physicalOffset, storeMillis, sizes, hashEnds, scanner.hashes());
    }

    @Override
    public String topic() {
        return shared.topic();
    }

    @Override
    public int queueId() {
        return shared.queueId();
    }

    @Override
    public int count() {
        return sizes.length;
    }

    @Override
    public int size(int record) {
        return sizes[record];
    }

    @Override
    public boolean isOfBatchTopic() {
        return false;
    }

    @Override
    public boolean isQueued(int record) {
        return true;
    }

    @Override
    public long queueCode(int record, long storeMillis) {
        return tagsCodes[record];
    }

    @Override
    public void write(ByteBuffer target, int at, long queueOffset, long physicalOffset, long storeMillis) {
        byte[] template = new byte[empty.size()];
        empty.write(ByteBuffer.wrap(template), 0, 0, 0, storeMillis);
        int headerBytes = empty.bodyLengthAt();
        int topicAt = headerBytes + Integer.BYTES;
        int topicBytes = template.length - topicAt - Short.BYTES;
        int from = 0;
        int to = at;
        for (int i = 0; i < sizes.length; i++) {
            target.put(to, template, 0, headerBytes);
            target.putInt(to, sizes[i]);
            target.putInt(to + RecordFormat.CRC_AT, checksums[i]);
            target.putInt(to + RecordFormat.FLAG_AT, batch.getInt(from + FLAG_AT));
            target.putLong(to + RecordFormat.QUEUE_OFFSET_AT, queueOffset + i);
            target.putLong(to + RecordFormat.PHYSICAL_OFFSET_AT, physicalOffset + to - at);
            // Body and properties follow their lengths in both formats. The topic goes between them.
            int body = Integer.BYTES + batch.getInt(from + BODY_LENGTH_AT);
            int sent = batch.getShort(from + BODY_LENGTH_AT + body);
            int lengthAt = to + headerBytes + body + topicBytes;
            int propertiesAt = lengthAt + Short.BYTES;
            int end = to + sizes[i];
            target.put(to + headerBytes, batch, from + BODY_LENGTH_AT, body);
            target.put(to + headerBytes + body, template, topicAt, topicBytes);
            target.putShort(lengthAt, (short) (end - propertiesAt));
            target.put(propertiesAt, batch, from + BODY_LENGTH_AT + body + Short.BYTES, sent);
            target.put(end - added.length - 1, (byte) MessageProperties.END);
            target.put(end - added.length, added);
            from += BODY_LENGTH_AT + body + Short.BYTES + sent;
            to += sizes[i];
        }
    }
}
