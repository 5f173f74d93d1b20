package io.pharos.store.batch;

import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.log.RecordEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes the records of a batch topic that hold several messages. */
public final class BatchPacker {
    private static final int MEMBER_FIXED_BYTES = 22;

    /** A record ends before the message that would take its ordinary records beyond this. */
    private static final int MAX_RUN_BYTES = 1 << 20;

    /** A larger batch becomes several records, because a reader unpacks a whole record for any of its messages. */
    static final int MAX_WHOLE_BYTES = 4 << 20;

    private static final int MAX_COMMON_TAG_CHARS = 1_024;

    private BatchPacker() {}

    /**
     * Packs the neighbors that share a header, among valid records of one queue.
     *
     * @param sent is stored as it is if it has exactly these messages; otherwise only its compression method is kept
     */
    public static List<RecordEncoder> pack(List<RecordEncoder> singles, @Nullable SentBatch sent, Host storeHost) {
        if (sent != null && canKeep(sent, singles)) {
            Message first = singles.get(0).message();
            Message shared = with(first, first.sysFlag(), sent.addedProperties(), sent.members());
            int bytes = singles.stream().mapToInt(RecordEncoder::size).sum();
            return List.of(record(shared, sent.asSent(), singles.size(), commonTag(singles), bytes, storeHost));
        }
        int compression = sent == null ? BodyCodec.LZ4 : sent.asSent().compression();
        List<RecordEncoder> records = new ArrayList<>();
        int from = 0;
        while (from < singles.size()) {
            int to = from + 1;
            int bytes = singles.get(from).size();
            while (to < singles.size()
                    && to - from < InnerBatch.MAX_MESSAGES
                    && bytes + singles.get(to).size() <= MAX_RUN_BYTES
                    && canShare(singles.get(from).message(), singles.get(to).message())) {
                bytes += singles.get(to++).size();
            }
            records.add(
                    to - from == 1
                            ? singles.get(from)
                            : packRun(singles.subList(from, to), bytes, compression, storeHost));
            from = to;
        }
        return records;
    }

    private static boolean canKeep(SentBatch sent, List<RecordEncoder> singles) {
        List<Message> messages = singles.stream().map(RecordEncoder::message).toList();
        return sent.members().remaining() <= MAX_WHOLE_BYTES
                && messages.size() <= InnerBatch.MAX_MESSAGES
                && messages.stream().allMatch(message -> canShare(messages.get(0), message))
                && sent.holds(messages);
    }

    private static @Nullable String commonTag(List<RecordEncoder> run) {
        RecordEncoder first = run.get(0);
        return run.stream().allMatch(member -> member.queueCode().equals(first.queueCode()))
                ? MessageProperties.get(first.message().properties(), MessageProperties.TAGS)
                : null;
    }

    /** A member has no compression flag of its own. */
    private static boolean canShare(Message first, Message other) {
        return (first.sysFlag() & (InnerBatch.BODY_FLAGS | SysFlag.TRANSACTION)) == 0
                && first.sysFlag() == other.sysFlag()
                && first.bornMillis() == other.bornMillis()
                && first.bornHost().equals(other.bornHost())
                && first.reconsumeTimes() == other.reconsumeTimes()
                && first.preparedOffset() == other.preparedOffset();
    }

    private static RecordEncoder packRun(List<RecordEncoder> run, int recordBytes, int compression, Host storeHost) {
        Message first = run.get(0).message();
        ByteBuffer batch = ByteBuffer.allocate(recordBytes);
        for (RecordEncoder member : run) {
            Message message = member.message();
            byte[] properties = message.properties().getBytes(StandardCharsets.UTF_8);
            int bodyBytes = message.body().remaining();
            batch.putInt(MEMBER_FIXED_BYTES + bodyBytes + properties.length)
                    .putLong(0)
                    .putInt(message.flag());
            batch.putInt(bodyBytes).put(message.body().duplicate());
            batch.putShort((short) properties.length).put(properties);
        }
        Message shared = with(first, first.sysFlag(), "", batch.flip());
        return record(shared, StoredBody.of(batch, compression), run.size(), commonTag(run), recordBytes, storeHost);
    }

    /**
     * Makes one record.
     *
     * @param shared has the members' header, the properties that follow their own, and the uncompressed batch
     * @param packed the body as it is to be stored; null to compress it here
     * @param commonTag has the tags code of all members; null if there is none
     * @param recordBytes the size of the members as ordinary records
     */
    static RecordEncoder record(
            Message shared,
            @Nullable StoredBody packed,
            int count,
            @Nullable String commonTag,
            int recordBytes,
            Host storeHost) {
        StringBuilder properties = new StringBuilder(shared.properties());
        if (commonTag != null && commonTag.length() <= MAX_COMMON_TAG_CHARS) {
            MessageProperties.append(properties, MessageProperties.TAGS, commonTag);
        }
        properties.append(InnerBatch.describe(count, shared.body().remaining()));
        StoredBody body = Objects.requireNonNullElseGet(packed, () -> StoredBody.of(shared.body(), BodyCodec.LZ4));
        // A member's id is the record's offset plus its index, which must lie within the record.
        body = body.bytes().remaining() < count ? new StoredBody(0, shared.body()) : body;
        int sysFlag = shared.sysFlag() | InnerBatch.FLAGS | body.compression();
        return RecordEncoder.ofBatch(
                with(shared, sysFlag, properties.toString(), body.bytes()), storeHost, count, recordBytes);
    }

    private static Message with(Message header, int sysFlag, String properties, ByteBuffer body) {
        return new Message(
                header.topic(),
                header.queueId(),
                0,
                sysFlag,
                header.bornMillis(),
                header.bornHost(),
                header.reconsumeTimes(),
                header.preparedOffset(),
                properties,
                body);
    }
}
